/**
 * `quorate --complete COMMAND WORD ...`: what the last word can be, for the completion of shells. Prints a line for each candidate,
 * with its explanation after a tab. Exit code 1 means that the shell should offer files.
 */

import { Exit } from "../base/exit.ts";
import type { Candidate, Expected } from "../cli/complete.ts";
import { completeOptions } from "../cli/complete.ts";
import type { Session, Tool, ToolResult } from "../cli/tool.ts";
import { openCib } from "../client/cib-source.ts";
import { listObjects, nodeNames } from "../crm/objects.ts";

/** How long a person who has pressed TAB would wait. */
const PATIENCE_MS = 500;

/** Returns the names that the running cluster knows; none if it does not answer in time. */
async function clusterNames(session: Session, kind: "nodes" | "resources") {
  const read = async () => {
    const cib = await openCib(session, { readOnly: true, timeoutMs: PATIENCE_MS });
    const { root } = await cib.document();
    cib.close();
    if (kind === "nodes") return nodeNames(root);
    return listObjects(root)
      .filter((object) => object.kind.section === "resources")
      .map((object) => object.id);
  };
  const late = session.sleep(PATIENCE_MS).then((): readonly string[] => []);
  return await Promise.race([read().catch((): readonly string[] => []), late]);
}

/** Returns the candidates that begin with the typed word, or "files" if the shell should offer files. */
export async function findCandidates(
  session: Session,
  { candidates, names, prefix }: Expected,
  typed: string,
): Promise<readonly Candidate[] | "files"> {
  if (names === "files") return "files";
  const known = names === undefined ? [] : await clusterNames(session, names);
  return [...candidates, ...known.map((name) => ({ word: `${prefix}${name}` }))].filter(
    ({ word }) => word.startsWith(typed),
  );
}

function printed(candidates: readonly Candidate[]): ToolResult {
  const lines = candidates.map(({ word, about = "" }) => `${word}\t${about}\n`);
  return { exit: Exit.ok, out: lines.join("") };
}

/** Completes a command of the crm shell, which has its own completion. */
async function completeShell(session: Session, words: readonly string[]): Promise<ToolResult> {
  const { shellCandidates } = await import("./command-line.ts");
  const { openPorts } = await import("./ports.ts");
  const rests = await shellCandidates(openPorts(session), ["crm", ...words].join(" "));
  // It returns only what comes after the last of these characters, where words end in bash.
  const prefix = /^.*[:=]/.exec(words.at(-1) ?? "")?.[0] ?? "";
  return printed(rests.filter((rest) => rest !== "").map((rest) => ({ word: `${prefix}${rest}` })));
}

/** The table of tools in cmd/. */
interface KnownTools {
  list(): Promise<readonly { readonly name: string; readonly summary: string }[]>;
  find(name: string): Promise<{ readonly default: Tool }> | undefined;
}

/** @param typed the command and its words, as typed so far; the last one can be "" */
export async function complete(
  session: Session,
  typed: readonly string[],
  tools: KnownTools,
): Promise<ToolResult> {
  const [called = "", ...words] = typed;
  const name = called.split("/").at(-1) ?? "";
  const last = words.at(-1) ?? "";
  if (name === "quorate") {
    if (words.length > 1) return await complete(session, words, tools);
    const matching = (await tools.list()).filter((tool) => tool.name.startsWith(last));
    return printed(matching.map(({ name: word, summary: about }) => ({ word, about })));
  }
  if (name === "crm" && !last.startsWith("-")) return await completeShell(session, words);
  const loaded = await tools.find(name);
  if (loaded === undefined) return { exit: Exit.error };
  const candidates = await findCandidates(session, completeOptions(loaded.default, words), last);
  return candidates === "files" ? { exit: Exit.error } : printed(candidates);
}
