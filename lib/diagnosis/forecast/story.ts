/** Joins the changes of several plans in a row. What one plan has stopped can start with a later one. */
import type { ChangeStep, Consequence } from "../../pacemaker/simulate/consequences.ts";
import type { Execution } from "../../pacemaker/simulate/fake-executor.ts";
import { withoutInstance } from "../../pacemaker/status/tree.ts";

const LEAVING: ReadonlySet<string> = new Set(["stop", "demote", "migrate_to"]);

function outageOf(steps: readonly ChangeStep[]) {
  const ms = Math.max(...steps.map(({ endMs }) => endMs)) - (steps[0]?.beginMs ?? 0);
  return { ms, isComplete: steps.every(({ isKnown }) => isKnown) };
}

export class Story {
  private readonly found: Consequence[] = [];
  /** What has stopped or was demoted, and is not back yet. */
  private readonly away = new Map<string, Consequence>();
  private endMs = 0;

  /** Times are in milliseconds since the first plan. */
  get changes(): readonly Consequence[] {
    const stopped = [...this.away.values()].filter(({ kind }) => kind === "stop");
    return [...this.found, ...stopped];
  }

  /** Adds a plan that begins when the one before has ended. */
  add(changes: readonly Consequence[], execution: Execution): void {
    const began = this.endMs;
    const done = doneIn(execution);
    for (const change of changes) {
      const steps = change.steps
        .filter(({ task }) => isDone(change, task, done))
        .map((step) => ({
          ...step,
          beginMs: step.beginMs + began,
          endMs: step.endMs + began,
        }));
      this.endMs = Math.max(this.endMs, ...steps.map(({ endMs }) => endMs));
      if (steps.length === change.steps.length) this.finish({ ...change, steps });
      else if (steps.length > 0) this.leave({ ...change, steps });
    }
  }

  private leave(change: Consequence): void {
    const stop = { ...change, kind: "stop", to: undefined, outage: undefined } as const;
    this.away.set(change.resource ?? "", stop);
  }

  private finish(change: Consequence): void {
    const { kind, resource = "", to, steps, outage } = change;
    const before = this.away.get(resource);
    const isBack = kind === "promote" || (kind === "start" && before?.kind === "stop");
    if (before !== undefined && isBack && outage === undefined) {
      this.away.delete(resource);
      const all = [...before.steps, ...steps];
      const moved = before.from === to ? "restart" : "move";
      this.found.push({
        ...change,
        kind: kind === "promote" ? kind : moved,
        from: before.from,
        steps: kind === "promote" ? steps : all,
        outage: outageOf(all),
      });
      return;
    }
    this.found.push(change);
    // A promoted instance that moves is back only when another one is promoted.
    const demoted = steps.filter(({ task }) => task === "demote");
    if (demoted.length > 0 && !steps.some(({ task }) => task === "promote")) {
      this.away.set(resource, { ...change, kind: "demote", steps: demoted });
    }
  }
}

const fencingKey = (node: string | undefined): string => `${node} fenced`;
const operationKey = (resource: string, task: string, node: string | undefined): string =>
  `${node} ${task} ${withoutInstance(resource)}`;

/** Returns the keys of the fencings and operations that were carried out. */
function doneIn({ steps }: Execution): ReadonlySet<string> {
  const done = new Set<string>();
  for (const step of steps) {
    if (step.kind === "fence") done.add(fencingKey(step.node));
    if (step.kind === "resource") done.add(operationKey(step.resource, step.operation, step.node));
  }
  return done;
}

function isDone(
  { resource, from, to }: Consequence,
  task: string,
  done: ReadonlySet<string>,
): boolean {
  if (resource === undefined) return true;
  const node = LEAVING.has(task) ? from : to;
  return (
    (task === "stop" && done.has(fencingKey(node))) || done.has(operationKey(resource, task, node))
  );
}
