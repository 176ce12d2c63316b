/**
 * `quorate --complete COMMAND WORD ...`: what the last word can be, for the completion of shells. Prints a line for each candidate,
 * with its explanation after a tab. Exit code 1 means that the shell should offer files.
 */
import { basename } from "node:path";
import { Exit } from "../lib/base/exit.ts";
import { type Candidate, completeOptions } from "../lib/cli/complete.ts";
import { passThrough } from "../lib/cli/options.ts";
import type { Session, ToolResult } from "../lib/cli/tool.ts";
import { findCandidates } from "../lib/shell/completion.ts";
import { applets, listedTools } from "./applets.ts";

function found(candidates: readonly Candidate[]): ToolResult {
  const lines = candidates.map(({ word, about = "" }) => `${word}\t${about}\n`);
  return { exit: Exit.ok, out: lines.join("") };
}

/** Completes a command of the crm shell, which has its own completion. */
async function completeShell(session: Session, words: readonly string[]): Promise<ToolResult> {
  const line = ["crm", ...words].join(" ");
  const shell = (await applets["crm"]!.load()).default;
  const given = passThrough(["--compgen", String(line.length), line]);
  const { out = "" } = await shell.run(given, session);
  // It returns only what comes after the last of these characters, where words end in bash.
  const prefix = /^.*[:=]/.exec(words.at(-1) ?? "")?.[0] ?? "";
  const rests = out.split("\n").filter((rest) => rest !== "");
  return found(rests.map((rest) => ({ word: `${prefix}${rest}` })));
}

/** @param typed the command and its words, as typed so far; the last one can be "" */
export async function complete(session: Session, typed: readonly string[]): Promise<ToolResult> {
  const [called = "", ...words] = typed;
  const name = basename(called);
  const last = words.at(-1) ?? "";
  if (name === "quorate") {
    if (words.length > 1) return await complete(session, words);
    const tools = (await listedTools()).map(({ name, summary }) => ({
      word: name,
      about: summary,
    }));
    return found(tools.filter(({ word }) => word.startsWith(last)));
  }
  const applet = applets[name];
  if (applet === undefined) return { exit: Exit.error };
  if (name === "crm" && !last.startsWith("-")) return await completeShell(session, words);
  const expected = completeOptions((await applet.load()).default, words);
  const candidates = await findCandidates(session, expected, last);
  return candidates === "files" ? { exit: Exit.error } : found(candidates);
}
