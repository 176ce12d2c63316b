/** `quorate agent`. Its words belong to the agents, and the manager calls it all day, so it does without citty. */
import { runAgentCommand, USAGE } from "../../agents/command.ts";
import { Exit } from "../../lib/base/exit.ts";
import { inputs } from "../../lib/base/input-kinds.ts";
import { helpText } from "../../lib/cli/help.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";

const tool: Tool = defineTool({
  name: "agent",
  command: "quorate agent",
  summary: "Run a built-in resource agent",
  usage: USAGE,
  parsing: "pass",
  options: [],
  async run({ positionals }, session) {
    if (["--help", "-h"].includes(positionals[0] ?? ""))
      return { exit: Exit.ok, out: helpText(tool) };
    const readInput = async (): Promise<string> =>
      new TextDecoder().decode(await session.readStdin(inputs.value));
    return await runAgentCommand(positionals, session.env, readInput, async (...update) => {
      const { setAgentAttribute } = await import("../../lib/tools/attributes/agent-attribute.ts");
      await setAgentAttribute(session, ...update);
    });
  },
});

export default tool;
