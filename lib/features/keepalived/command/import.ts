/** `quorate import keepalived`: reads the hosts' files, and prints the configuration. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { CommandArgs } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { readBlocks } from "../blocks.ts";
import { importedConfiguration } from "../configuration.ts";
import { instancesOf, type VrrpInstance } from "../instances.ts";
import { ImportRemarks } from "../remarks.ts";
import { KeepalivedReader } from "./lines.ts";

function misused(problem: string): never {
  const usage = "usage: quorate import keepalived HOST=FILE ...";
  throw new CrmError(`${problem}\n${usage}`, Exit.usage);
}

export async function importKeepalived(
  {
    _: [kind, ...pairs],
    acceptSplit,
    withoutQuorum,
  }: CommandArgs<never, "acceptSplit" | "withoutQuorum">,
  session: Session,
): Promise<ToolResult> {
  if (kind !== "keepalived") misused("only the files of keepalived can be imported");
  if (pairs.length === 0) misused("name each host with its keepalived.conf");
  if (withoutQuorum && !acceptSplit) misused("--without-quorum needs --accept-split");
  const files = new Map<string, string>();
  for (const pair of pairs) {
    const [, host = "", file] = /^(\w[\w.-]*)=(.+)$/s.exec(pair) ?? [];
    if (file === undefined) misused(`${pair} does not begin with the name of a node and =`);
    if (files.has(host)) misused(`${host} is named twice`);
    files.set(host, file);
  }
  const [hosts, remarks] = [[...files.keys()], new ImportRemarks()];
  const instances: VrrpInstance[] = [];
  for (const [host, file] of files) {
    const reader = new KeepalivedReader(session, host, hosts, remarks);
    await reader.read(file);
    const own = instancesOf(host, readBlocks(reader.lines, remarks), remarks);
    if (own.length === 0)
      remarks.add({ file, line: 1 }, "the file has no usable vrrp_instance", "act");
    instances.push(...own);
  }
  const out = importedConfiguration(
    instances,
    hosts,
    { acceptsSplit: acceptSplit, isWithoutQuorum: withoutQuorum },
    remarks,
  );
  return { exit: out === "" ? Exit.dataError : Exit.ok, out, err: remarks.text() };
}
