/** An in-memory fencer, which records its requests and has the history of a real one (golden/fencing/history.xml). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { attr, type XmlElement } from "../../../lib/base/xml/node.ts";
import { managerService, type Service } from "../client/memory-ipc.ts";

const path = join(import.meta.dir, "../../golden/fencing/history.xml");

/** Returns the fencer's service. `answers` contains attributes and content of replies by operation; all others succeed. */
export function memoryFencer(
  answers: Readonly<Record<string, string>> = {},
  seen: XmlElement[] = [],
): Service {
  const known: Readonly<Record<string, string>> = {
    st_fence_history: `st_rc="0"><st_calldata>${readFileSync(path, "utf8")}</st_calldata>`,
    ...answers,
  };
  return managerService((request) => {
    const op = attr(request, "st_op") ?? "";
    if (op === "register") return { response: '<reply st_clientid="f1"/>' };
    return { response: `<st-reply ${known[op] ?? 'st_rc="0">'}</st-reply>` };
  }, seen);
}
