/** stonith_admin: fences nodes, and shows devices and history. It works with this node's fencer, ours or Pacemaker's. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { table } from "../../base/table.ts";
import type { ToolBody } from "../output/tool-output.ts";
import { metadata, validate } from "./agents.ts";
import {
  deregister,
  deregisterLevel,
  listFor,
  listInstalled,
  listRegistered,
  listTargets,
  query,
  register,
  registerLevel,
} from "./devices.ts";
import type { FencingCommand } from "./job.ts";
import { confirm, fence, history, last, reboot, unfence } from "./operations.ts";

const commands = table<FencingCommand>({
  register,
  deregister,
  "register-level": registerLevel,
  "deregister-level": deregisterLevel,
  "list-installed": listInstalled,
  "list-registered": listRegistered,
  list: listFor,
  "list-targets": listTargets,
  metadata,
  query,
  history,
  last,
  validate,
  fence,
  unfence,
  reboot,
  confirm,
});

export const runFencingCommand: ToolBody = async (given, session, output) => {
  const chosen = given.order.findLast(({ key }) => commands[key] !== undefined);
  const command = commands[chosen?.key ?? ""];
  if (chosen === undefined || command === undefined) {
    throw new CrmError("No command given; see --help", Exit.usage);
  }
  return output.finish(await command({ given, session, output }, chosen.value));
};
