/** The utilization that agents set by themselves, as their meta-data describes it. */
import { isTrue } from "../../base/truth.ts";

/** The amounts that NodeUtilization and VirtualDomain set, unless a parameter turns that off. */
export const MEASURED: readonly string[] = ["cpu", "host_memory", "hv_memory"];

/** Returns whether NodeUtilization, with these parameters, sets this capacity of its node. */
export function measuresCapacity(
  name: string,
  parameter: (name: string) => string | undefined,
): boolean {
  return MEASURED.includes(name) && isTrue(parameter(`utilization_${name}`), true);
}
