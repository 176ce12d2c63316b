/**
 * plan: what the uncommitted changes would cause on the running cluster. commit uses it to show or check a plan, and to warn of an
 * interruption (lib/crm/SHELL.md "Plans").
 */
import { Interrupted } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { table } from "../../base/table.ts";
import { sameXml } from "../../base/xml/diff.ts";
import { rebaseOnManagerChanges } from "../../crm/merge.ts";
import { configurationOf } from "../../crm/objects.ts";
import type { PlanFormat, PlanReport } from "../../crm/ports.ts";
import { isChanged, type WorkingCopy } from "../../crm/working-copy.ts";
import { cibDoc } from "../../pacemaker/cib/document.ts";
import { reportFindings, reviewIn } from "./changes.ts";
import { blockingLines } from "./configure-blocked.ts";
import { LOAD_MODES, type LoadRequest, loadFile, loadRequest } from "./configure-files.ts";
import type { Command, Shell } from "./shell.ts";

/** Plans for the present state of the cluster. Returns undefined if someone else has changed the configuration since it was read. */
export async function planCopy(shell: Shell, copy: WorkingCopy): Promise<PlanReport | undefined> {
  const live = await shell.ports.cib.query();
  const isSame = sameXml(configurationOf(copy.base.root), configurationOf(live.root));
  const root = isSame ? copy.root : rebaseOnManagerChanges(copy.base.root, copy.root, live.root);
  if (root === undefined) return undefined;
  return await shell.ports.cluster.plan(live, cibDoc(root));
}

/** Tells a user at a prompt which running services a commit is going to interrupt. */
export async function announceInterruption(shell: Shell, copy: WorkingCopy): Promise<void> {
  if (!shell.prompts) return;
  try {
    const interruption = (await planCopy(shell, copy))?.interruption;
    if (interruption !== undefined) shell.info(interruption);
  } catch (error) {
    // Without a plan, a commit must still be possible, because it can repair what prevents the plan.
    if (error instanceof Interrupted) throw error;
  }
}

const formats = table<PlanFormat>({
  "--output-as=text": "text",
  "--output-as=xml": "xml",
  "--output-as=json": "json",
});

/** Returns the working copy, with a file loaded into it if there is one; undefined after reporting errors. */
async function copyToPlan(
  shell: Shell,
  request: LoadRequest | undefined,
): Promise<WorkingCopy | undefined> {
  const copy = await shell.workingCopy();
  if (request === undefined) {
    if (!isChanged(copy)) shell.info('there are no uncommitted changes; "plan FILE" plans a file');
    return copy;
  }
  const edit = await loadFile(shell, copy.root, request);
  if (edit === undefined) return undefined;
  const { root, findings } = await reviewIn(
    shell,
    "load",
    { base: cibDoc(copy.root), root: edit.root },
    true,
  );
  shell.report([...edit.messages, ...findings]);
  return { ...copy, root };
}

export const plan: Command = {
  name: "plan",
  summary: "show what the changes would stop, start and move",
  usage: "[--output-as={text|xml|json}] [[xml] [replace|update|push] <file>]",
  min: 0,
  max: 4,
  help: `
Shows what the running cluster would do if you committed now, and for how long services would be
interrupted, judging by earlier operations. With a file, shows what loading and committing it would
cause. Nothing is changed.

In scripts, "plan" also prevents the changes from being committed at the end; only "commit" writes them.
The exit code is 0 if nothing would happen, 1 if something would, and 2 after an error.

The last line is the number of the plan. "commit --check NUMBER" commits only if it still applies.`,
  async run(shell, words) {
    const option = words.find((word) => word.startsWith("--"));
    const format = option === undefined ? "text" : formats[option];
    const rest = words.filter((word) => word !== option);
    const request = loadRequest(rest.length === 1 ? ["update", ...rest] : rest);
    const isWrong = rest.length > 0 && request === undefined;
    shell.hasPlanned = true;
    if (format === undefined || isWrong) return shell.usage(this);
    const copy = await copyToPlan(shell, request);
    if (copy === undefined) return false;
    const change = await reviewIn(shell, "commit", copy);
    reportFindings(shell, change.findings);
    const isBlocked = !shell.switches.force && blockingLines(shell, copy).length > 0;
    if (isBlocked || change.refusedBy.length > 0) {
      shell.error("these changes cannot be committed, so there is no plan");
      return false;
    }
    const report = await planCopy(shell, change);
    if (report === undefined) {
      shell.error("someone else has changed the configuration since it was read");
      shell.info('"commit" can show these changes and apply yours to the new version');
      return false;
    }
    shell.print(report.print(format, ["crm configure plan", ...words].join(" ")));
    shell.exit = report.isEmpty ? Exit.ok : Exit.error;
    return true;
  },
  complete: async (_shell, words) =>
    words.length === 1 ? ["xml", ...LOAD_MODES, ...Object.keys(formats)] : [],
};
