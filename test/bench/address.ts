/** The only service in the benchmarks of whole clusters: an address, which host has it, and when that host got it. */
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { allOnline } from "../e2e/cluster.ts";
import { type Lab, until } from "../e2e/hosts.ts";

const LIMIT_MS = 120_000;
const ARRIVAL_S = 20;

/** Waits until the first host shows all hosts online and a controller. */
export async function online(lab: Lab): Promise<void> {
  await allOnline(lab, lab.hosts[0]!, lab.hosts, LIMIT_MS);
}

/** Waits until exactly one host has the address, and it is a wanted one. Returns that host. */
export async function holder(
  lab: Lab,
  wanted: (h: string) => boolean = () => true,
): Promise<string> {
  return await until(`${VIRTUAL_ADDRESS} on a host`, LIMIT_MS, async () => {
    const [one, two] = await lab.holders(VIRTUAL_ADDRESS);
    return one !== undefined && two === undefined && wanted(one) ? one : undefined;
  });
}

/**
 * Returns when a host gets the address, in seconds since 1970. The time comes from the kernel, because polling would round it
 * up. Rejects if the address does not arrive within ARRIVAL_S.
 */
export async function arrival(lab: Lab, host: string): Promise<number> {
  // Without its stderr, this shell does not have to wait for the monitor.
  const monitor = `env TZ=UTC timeout ${ARRIVAL_S} ip -ts -o monitor address 2> /dev/null`;
  const line = `exec 3< <(exec ${monitor}); grep -m1 ': .* inet ${VIRTUAL_ADDRESS}/' <&3`;
  const [, stamp] = /^\[(.*?)\]/.exec((await lab.sh(host, line)).stdout) ?? [];
  if (stamp === undefined) throw new Error(`${VIRTUAL_ADDRESS} did not come to ${host}`);
  return Date.parse(`${stamp}Z`) / 1000;
}
