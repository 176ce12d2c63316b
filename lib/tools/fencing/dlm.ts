/**
 * dlm_stonith: how DLM learns that a lost node is fenced. DLM's own program loads a library of Pacemaker by a name that only some
 * versions have, and without it all locks stay frozen.
 */
import { CrmError } from "../../base/error.ts";
import { resultText } from "../../base/result-code.ts";
import { decodeText } from "../../base/text-bytes.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import { connectFencer, FencerOption, FencingState } from "../../client/fencer.ts";

const TIMEOUT_SECONDS = 300;

interface Failure {
  readonly nodeId: number;
  /** In epoch seconds; undefined if no earlier fencing can count. */
  readonly time: number | undefined;
}

function numberIn(name: string, text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new CrmError(`${name} must be a whole number, not "${text}"`);
}

/** Reads the options or, without any, the lines that dlm_controld writes. */
export async function failureOf(given: ParsedOptions, session: Session): Promise<Failure> {
  const input = given.order.length === 0 ? decodeText(await session.readStdin()) : "";
  const read = (key: string) =>
    given.value(key) ?? new RegExp(`^${key}=(.*)$`, "m").exec(input)?.[1]?.trim();
  const nodeId = numberIn("node", read("node") ?? "0");
  if (nodeId === 0) throw new CrmError("no node is given; use -n ID, or node=ID on standard input");
  return { nodeId, time: numberIn("fail_time", read("fail_time") ?? "0") || undefined };
}

/** Returns when the node has been fenced since its failure. Throws an error if it cannot be fenced. */
export async function ensureFenced({ nodeId, time }: Failure, session: Session): Promise<void> {
  const target = String(nodeId);
  const fencer = await connectFencer(session);
  try {
    if (time !== undefined) {
      const isFenced = (await fencer.history(target, FencerOption.ringNodeId)).some(
        ({ state, action, completed }) =>
          state === FencingState.done && action !== "on" && completed >= time,
      );
      if (isFenced) return;
    }
    const { rc, exitReason } = await fencer.fence({
      target,
      action: "reboot",
      options: FencerOption.ringNodeId | FencerOption.allowSuicide,
      timeoutSeconds: TIMEOUT_SECONDS,
    });
    if (rc !== 0)
      throw new CrmError(`cannot fence node ${target}: ${exitReason ?? resultText(rc)}`);
  } finally {
    fencer.close();
  }
}
