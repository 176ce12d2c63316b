/** `report` at the top level: crm_report with the options of crmsh. */

import type { Command } from "./shell.ts";
import { showAnswer } from "./tool-answer.ts";

/** Options of crmsh that have no effect here or a different meaning in crm_report. */
const WITHOUT_EFFECT = new Set(["-D", "-A", "-V", "-v", "-s", "-Q"]);

export const report: Command = {
  name: "report",
  summary: "collect logs, configuration and status in one archive",
  usage: "[-f <time>] [-t <time>] [-l <log>]... [-E <file>]... [-p <secret>]... [-MSZd] [<name>]",
  min: 0,
  max: Number.POSITIVE_INFINITY,
  help: `
Collects information for analyzing a problem. Passwords are replaced by asterisks.
"crm_report --help" explains all options.

    report -f 13:00 -t 13:30 outage`,
  async run(shell, words) {
    shell.ignore(words.filter((w) => WITHOUT_EFFECT.has(w)));
    const args = words.filter((w) => !WITHOUT_EFFECT.has(w));
    return showAnswer(shell, await shell.ports.tools.run("crm_report", args));
  },
};
