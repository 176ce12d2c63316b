/** `quorate agent`. Its words belong to the agents, and the manager calls it all day, so it does without citty. */
import { runAgentCommand, USAGE } from "../../agents/command.ts";
import { inputs } from "../../lib/base/input-kinds.ts";
import { defineTool } from "../../lib/cli/tool.ts";

export default defineTool({
  name: "agent",
  summary: "Run a built-in resource agent",
  usage: USAGE,
  parsing: "pass",
  options: [],
  run: ({ positionals }, session) =>
    runAgentCommand(positionals, session.env, async () =>
      new TextDecoder().decode(await session.readStdin(inputs.value)),
    ),
});
