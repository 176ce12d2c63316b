/** corosync-cpgtool: process groups and their members; with the original's output and exit codes. */
import type { Session, ToolResult } from "../../cli/tool.ts";
import { type CfgClient, connectCfg } from "../../client/cfg.ts";
import { type CpgClient, connectCpg } from "../../client/cpg.ts";
import { connectOrFail, isResult } from "./services.ts";

/** The name of a group, with unprintable bytes as \xNN or, if `raw`, decoded as UTF-8. */
function groupText(group: string, raw: boolean): string {
  if (raw) return new TextDecoder().decode(Uint8Array.from(group, (char) => char.charCodeAt(0)));
  return [...group]
    .map((char) => {
      const code = char.charCodeAt(0);
      if (char === "\\") return "\\\\";
      return code >= 0x20 && code < 0x7f ? char : `\\x${code.toString(16).padStart(2, "0")}`;
    })
    .join("");
}

/** The names of all groups, one per line, or on one line with the delimiter after each. */
async function showNames(cpg: CpgClient, raw: boolean, delimiter: string | undefined) {
  const names = (await cpg.groups()).map((name) => groupText(name, raw));
  return delimiter === undefined
    ? names.map((name) => `${name}\n`).join("")
    : `${names.map((name) => `${name}${delimiter}`).join("")}\n`;
}

/** One line per process, without addresses, for scripts. */
async function showRows(cpg: CpgClient, raw: boolean, delimiter: string): Promise<string> {
  const rows = (await cpg.processes()).map(({ group, pid, nodeId }) => [
    groupText(group, raw),
    String(pid),
    String(nodeId),
  ]);
  return [["GRP_NAME", "PID", "NODEID"], ...rows].map((row) => `${row.join(delimiter)}\n`).join("");
}

/** Each group, followed by its processes. */
async function showTable(cpg: CpgClient, cfg: CfgClient, raw: boolean): Promise<string> {
  const cell = (text: string) => text.padStart(10);
  let out = `Group Name\t${cell("PID")}\t${cell("Node ID")}\n`;
  let last: string | undefined;
  for (const { group, nodeId, pid } of await cpg.processes()) {
    if (group !== last) out += `${groupText(group, raw)}\n`;
    last = group;
    const address = (await cfg.nodeAddresses(nodeId)).join(" ");
    out += `\t\t${cell(String(pid))}\t${cell(String(nodeId))} (${address})\n`;
  }
  return out;
}

export async function showGroups(
  session: Session,
  raw: boolean,
  onlyNames = false,
  delimiter?: string,
): Promise<ToolResult> {
  const cpg = await connectOrFail(
    () => connectCpg(session.ipc),
    (_name, code) => `Could not initialize corosync cpg API error ${code}`,
  );
  if (isResult(cpg)) return cpg;
  if (onlyNames) return { exit: 0, out: await showNames(cpg, raw, delimiter) };
  if (delimiter !== undefined) return { exit: 0, out: await showRows(cpg, raw, delimiter) };
  return { exit: 0, out: await showTable(cpg, await connectCfg(session.ipc), raw) };
}
