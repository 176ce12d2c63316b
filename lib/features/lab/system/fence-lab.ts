/** The fence agent `fence_lab` on a lab host: passes the request to the lab's power switch and returns the answer. */

import { createConnection } from "node:net";
import { hostname } from "node:os";
import { CrmError } from "../../../base/error.ts";
import { inputs } from "../../../base/input-kinds.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import {
  fenceMetadata,
  isPowerAction,
  readFenceCall,
  type SwitchAnswer,
  type SwitchRequest,
} from "../fence-agent.ts";
import { SWITCH_SOCKET } from "../spec.ts";

/** Sends a request to the power switch. @param path the socket of the switch @throws CrmError */
export function askSwitch(
  request: SwitchRequest,
  path: string = SWITCH_SOCKET,
): Promise<SwitchAnswer> {
  const failure = "the lab's power switch does not respond; `quorate lab up` starts it";
  return new Promise((resolve, reject) => {
    let text = "";
    const socket = createConnection({ path });
    socket.on("connect", () => socket.write(`${JSON.stringify(request)}\n`));
    socket.on("data", (bytes) => {
      text += bytes.toString();
    });
    socket.on("error", () => reject(new CrmError(failure)));
    socket.on("close", () => {
      if (text.endsWith("\n")) resolve(JSON.parse(text) as SwitchAnswer);
      else reject(new CrmError(failure));
    });
  });
}

/** Runs the agent with these arguments. */
export async function callFenceLab(
  words: readonly string[],
  session: Session,
): Promise<ToolResult> {
  try {
    const lines =
      words.length > 0 ? "" : new TextDecoder().decode(await session.readStdin(inputs.value));
    const call = readFenceCall(words, lines);
    if (call.action === "metadata") return { exit: 0, out: fenceMetadata() };
    if (call.action === "validate-all") return { exit: 0 };
    if (isPowerAction(call.action)) await Bun.sleep(call.delay * 1000);
    return await askSwitch({ ...call, from: hostname() });
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    return { exit: 1, err: `Failed: ${error.message}\n` };
  }
}
