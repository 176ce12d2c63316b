/** The alert agent that appends a line for each event to a file. */
import { isTrue } from "../../lib/base/truth.ts";
import { nodeFs } from "../../lib/runtime/engine/builtin.ts";
import { type Alert, defineAlert, oneLine, sentence, variableLines } from "./alert.ts";

const KNOWN = ["node", "fencing", "resource", "attribute", "service", "takeover"];

/** Agents run in parallel, so with `debug_exec_order` a line also tells the number of its event, and when it was written. */
function heading({ timestamp = "", node_sequence = "" }: Alert, showsOrder: boolean): string {
  if (!showsOrder) return timestamp === "" ? "" : `${timestamp}: `;
  const now = new Date();
  const written = `${now.toTimeString().slice(0, 8)}.${String(now.getMilliseconds()).padStart(3, "0")}000`;
  return `${node_sequence.padStart(4, "0")}.  ${timestamp} (${written}): `;
}

export default defineAlert(
  "the path of a file that hacluster can write",
  (path, alert, { env }) => {
    const line = oneLine(heading(alert, isTrue(env["debug_exec_order"])) + sentence(alert));
    const details = KNOWN.includes(alert["kind"] ?? "") ? "" : variableLines(alert);
    const { openSync, writeFileSync, closeSync, constants } = nodeFs();
    // A pipe that nobody reads must fail instead of blocking.
    const file = openSync(
      path,
      constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK,
    );
    try {
      writeFileSync(file, `${line}\n${details}`);
    } catch (error) {
      // The error of a failed write does not include the path.
      throw Object.assign(error as Error, { path });
    } finally {
      closeSync(file);
    }
  },
);
