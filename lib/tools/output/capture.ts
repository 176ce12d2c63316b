/** Captures the output of one of our tools inside another one. */

import { CrmError } from "../../base/error.ts";
import { parseOptions, passThrough, withCommonOptions } from "../../cli/options.ts";
import type { Session, Tool, ToolResult } from "../../cli/tool.ts";
import type { ToolAnswer } from "../../crm/ports.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import { type ToolOutput, withOutput } from "./tool-output.ts";

function optionsOf(tool: Tool, args: readonly string[]) {
  if (tool.parsing === "pass") return passThrough(args);
  const style = tool.parsing === "getopt" ? "getopt" : "goption";
  return parseOptions(withCommonOptions(tool.options), args, style);
}

async function captured(
  session: Session,
  name: string,
  run: (own: Session) => Promise<ToolResult>,
): Promise<ToolAnswer> {
  const printed = { out: "", err: "" };
  const capturing: Session = {
    ...session,
    program: name,
    print: (text) => {
      printed.out += text;
    },
    warn: (text) => {
      printed.err += text;
    },
  };
  try {
    const { exit, out = "", err = "" } = await run(capturing);
    return { tool: name, exit, out: printed.out + out, err: printed.err + err };
  } catch (error) {
    const isExpected = error instanceof CrmError || error instanceof IpcError;
    if (!isExpected) throw error;
    return {
      tool: name,
      exit: error.exit,
      out: printed.out,
      err: `${printed.err}${error.message}\n`,
    };
  }
}

/** Calls a function of the tool `name`, with text as the format. Expected errors are returned as an exit code and a message. */
export function callTool(
  session: Session,
  name: string,
  call: (own: Session, output: ToolOutput) => Promise<ToolResult>,
): Promise<ToolAnswer> {
  return captured(session, name, (own) =>
    withOutput((_options, _session, output) => call(own, output))(passThrough([]), own),
  );
}

/** Runs a command line. This is only for commands that users see or type; test/structure.test.ts lists the callers. */
export async function runTool(
  session: Session,
  name: string,
  args: readonly string[],
): Promise<ToolAnswer> {
  const tool = await session.tools.load(name);
  return await captured(session, name, (own) => tool.run(optionsOf(tool, args), own));
}
