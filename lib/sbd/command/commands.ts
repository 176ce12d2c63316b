/** The commands of `sbd` that work with the disks themselves, and not through the daemon. */
import { CrmError } from "../../base/error.ts";
import type { ParsedOptions } from "../../cli/tool.ts";
import { nameProblem, type SbdCommand, sbdCommands } from "../disk.ts";
import { newTimeouts } from "../timing.ts";
import type { SbdContext } from "./disks.ts";
import { sendMessage } from "./message.ts";
import { givenTimeouts } from "./options.ts";
import { allocateSlots, createDisks, dumpHeaders, listSlots } from "./slots.ts";

function commandOf(word: string | undefined): SbdCommand {
  const command = sbdCommands.find((one) => one === word);
  if (command !== undefined) return command;
  throw new CrmError(`message needs the name of a node and one of ${sbdCommands.join(", ")}`);
}

/** Runs a command. Returns whether it succeeded; undefined if there is no such command. */
export async function runOnDisks(
  command: string,
  [word = "", second]: readonly string[],
  options: ParsedOptions,
  context: SbdContext,
): Promise<boolean | undefined> {
  switch (command) {
    case "create":
      return await createDisks(context, newTimeouts(givenTimeouts(options)));
    case "dump":
      return await dumpHeaders(context);
    case "list":
      return await listSlots(context);
  }
  // A node can ask for itself without knowing its name.
  const name = word === "LOCAL" ? context.nodeName : word;
  switch (command) {
    case "allocate": {
      const problem = nameProblem(name);
      if (problem !== undefined) throw new CrmError(problem);
      return await allocateSlots(context, name);
    }
    case "message":
      return await sendMessage(context, name, commandOf(second));
    default:
      return undefined;
  }
}
