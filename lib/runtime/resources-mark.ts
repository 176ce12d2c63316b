/**
 * Tells a stop of the cluster that resources may be running on this host, also when their manager has died (lib/SAFETY.md "Safety
 * rules" 9). A boot ends the mark, together with the resources.
 */
import { RESOURCES_MARK } from "../base/manager-environment.ts";
import { removeFile } from "./disk.ts";
import { fileExists, kernelText } from "./ffi/file.ts";
import { makeMark } from "./mark.ts";

export function markResources(nodeName: string): void {
  makeMark(RESOURCES_MARK, nodeName);
}

/** Returns the name under which the resources were started. Without corosync, nothing else tells it. */
export function markedNodeName(): string | undefined {
  return kernelText(RESOURCES_MARK) || undefined;
}

export function unmarkResources(): void {
  removeFile(RESOURCES_MARK);
}

export function mayRunResources(): boolean {
  return fileExists(RESOURCES_MARK);
}
