/**
 * Tells a stop of the cluster that resources may be running on this host, also when their manager has died (lib/SAFETY.md "Safety
 * rules" 9). A boot ends the mark, together with the resources.
 */
import { RESOURCES_MARK, UNSTOPPED_NOTE } from "../base/manager-environment.ts";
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

/** A manager has ended in order, so another could do no more. @param unstopped the resources that it has failed to stop */
export function unmarkResources(unstopped: readonly string[]): void {
  if (unstopped.length > 0) makeMark(UNSTOPPED_NOTE, unstopped.join(" "));
  else removeFile(UNSTOPPED_NOTE);
  removeFile(RESOURCES_MARK);
}

/** Returns what the last manager has failed to stop, and what to do; undefined if there is nothing. */
export function unstoppedText(): string | undefined {
  if (!fileExists(UNSTOPPED_NOTE)) return undefined;
  const names = kernelText(UNSTOPPED_NOTE) || "a resource";
  return `${names} could not be stopped, and may still be running on this host. Start the cluster again, or stop that by hand and remove ${UNSTOPPED_NOTE}`;
}

export function mayRunResources(): boolean {
  return fileExists(RESOURCES_MARK);
}
