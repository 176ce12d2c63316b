/** corosync-objctl: the configuration map as corosync 1 has listed it, for the tutorials and scripts of that time. */
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { connectCmap } from "../../client/cmap.ts";
import { valueText } from "./cmap.ts";
import { connectOrFail, isResult } from "./services.ts";

const formerName = (key: string): string =>
  key.replace(/^runtime\.members\./, "runtime.totem.pg.mrp.srp.members.");

export async function runObjctl(options: ParsedOptions, session: Session): Promise<ToolResult> {
  const cmap = await connectOrFail(
    () => connectCmap(session.ipc),
    (name) => `Failed to initialize the objdb API. Error ${name}`,
  );
  if (isResult(cmap)) return cmap;
  const prefixes = options.positionals.length === 0 ? [""] : options.positionals;
  let out = "";
  for (const key of await cmap.keys("")) {
    const name = formerName(key);
    const item = prefixes.some((one) => name.startsWith(one)) ? await cmap.get(key) : undefined;
    const text = item && valueText(item, options.flag("binary"));
    if (text !== undefined) out += `${name}=${text}\n`;
  }
  return { exit: 0, out };
}
