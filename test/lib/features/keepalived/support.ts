/** Imports texts as the files of the nodes n1, n2, … */
import { importKeepalived } from "../../../../lib/features/keepalived/command/import.ts";
import { MemoryHost } from "../../support/memory-session.ts";

export async function imported(
  texts: readonly string[],
  others: Readonly<Record<string, string>> = {},
): Promise<{ readonly exit: number; readonly out: string; readonly err: string }> {
  const host = new MemoryHost();
  for (const [path, text] of Object.entries(others)) host.files.set(path, text);
  const pairs = texts.map((text, at) => {
    host.files.set(`n${at + 1}/k.conf`, text);
    return `n${at + 1}=n${at + 1}/k.conf`;
  });
  const session = host.session("import");
  const listFolder = (path: string) => session.listFolder(path.replace(/\/$/, ""));
  const args = { _: ["keepalived", ...pairs], acceptSplit: false };
  const { exit, out = "", err = "" } = await importKeepalived(args, { ...session, listFolder });
  return { exit, out, err };
}

export const instance = (more = "", address = "192.0.2.9/24", name = "a", id = 1): string =>
  `vrrp_instance ${name} {
interface eth0
virtual_router_id ${id}
virtual_ipaddress {
${address}
}
${more}
}
`;

export const script = (name: string, more = "", command = '"/bin/check"'): string =>
  `vrrp_script ${name} {\nscript ${command}\n${more}\n}\n`;
