/**
 * Explanations as `quorate explain --output-as=json` prints them (docs/reference/json.md). This adds
 * what the texts and the web UI do not need: the scores around each rule.
 */

import { commandLine, noteText, type Remedy } from "../../base/suggested-command.ts";
import type { Schedule } from "../../pacemaker/scheduler/schedule.ts";
import { withoutInstance } from "../../pacemaker/status/tree.ts";
import type { Explanation, NodeExplanation, Obstacle } from "./explanation.ts";
import { Inquiry } from "./inquiry.ts";
import { initialReasons } from "./scores.ts";

/** Increases only if the meaning or type of a member changes. */
const FORMAT = 1;

function remedyJson(remedy: Remedy): object {
  return { command: commandLine(remedy), note: noteText(remedy), danger: remedy.danger };
}

function obstacleJson(obstacle: Obstacle): object {
  return {
    ...obstacle,
    ...(obstacle.kind === "needs" && { because: obstacle.because.map(obstacleJson) }),
    remedies: obstacle.remedies.map(remedyJson),
  };
}

function nodeJson(inquiry: Inquiry, whole: Explanation, explained: NodeExplanation): object {
  const leaf = inquiry.resource(whole.resource)!;
  const node = inquiry.status.nodes.find(({ name }) => name === explained.node)!;
  const contributions = inquiry.contributionsTo(leaf.id).filter((c) => c.node === node.name);
  const initial = leaf.allowed.has(node.index) ? leaf.allowed.score(node.index) : 0;
  const reasons = [
    ...initialReasons(inquiry, leaf, node, initial).map((r) => ({
      ...r,
      before: 0,
      after: initial,
    })),
    ...contributions.map(({ cause, change, before, after }) => ({ cause, change, before, after })),
  ];
  return { ...explained, reasons, remedies: explained.remedies.map(remedyJson) };
}

/** Returns the text for programs. The explanations must have been made from this schedule. */
export function explanationsJson(
  schedule: Schedule,
  explanations: readonly Explanation[],
  pastFailures: readonly {
    readonly resource: string;
    readonly node: string;
    readonly text: string;
  }[] = [],
): string {
  const inquiry = new Inquiry(schedule, {});
  const printed = explanations.map((whole) => {
    const { next } = whole;
    const isWaiting = next?.blocked === true && next.reason !== undefined;
    const ordering = isWaiting ? [{ kind: "ordering", reason: next.reason, remedies: [] }] : [];
    const own = pastFailures.filter(({ resource }) => resource === withoutInstance(whole.resource));
    const past = own.map(({ node, text }) => ({ node, text }));
    return {
      format: FORMAT,
      ...whole,
      obstacles: [...whole.obstacles.map(obstacleJson), ...ordering],
      nodes: whole.nodes.map((node) => nodeJson(inquiry, whole, node)),
      ...(past.length > 0 && { pastFailures: past }),
    };
  });
  return `${JSON.stringify(printed, undefined, 2)}\n`;
}
