/** `quorate check --evidence`: does the tasks on its input, for a daemon or a tool of this host. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { parseJson } from "../../../base/json.ts";
import type { Session } from "../../../cli/tool.ts";
import { Collector } from "../../../host/evidence/collector.ts";

export async function performTasks(session: Session): Promise<never> {
  const tasks = parseJson(await session.readStdin(inputs.other));
  if (!Array.isArray(tasks)) throw new CrmError("--evidence is for the daemons", Exit.usage);
  await Bun.write(Bun.stdout, JSON.stringify(await new Collector().perform(tasks)));
  // A read that hangs on its disk would keep the process.
  process.exit(Exit.ok);
}
