/** Reads settings for the init scripts and the units. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { CommandArgs } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { environmentFileText } from "../../../runtime/environment-file.ts";
import { readSettings } from "../../../runtime/service-settings.ts";

/** Settings can be passwords for agents. */
const OUTPUT_MODE = 0o600;

/** `quorate settings`. */
export async function showSettings(
  args: CommandArgs<"output">,
  session: Session,
): Promise<ToolResult> {
  if (args._.length === 0) {
    throw new CrmError("name a file, such as /etc/default/pacemaker", Exit.usage);
  }
  const warn = (text: string) => session.warn(`warning: ${text}\n`);
  const out = environmentFileText(readSettings(args._, warn));
  const output = args.output;
  if (output === undefined) return { exit: Exit.ok, out };
  await session.writeFile(output, out, OUTPUT_MODE);
  return { exit: Exit.ok };
}
