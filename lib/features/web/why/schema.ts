/** What the screen "Why" shows, and what scripts get from /api/why/RESOURCE. */
import { adviceSchema, time } from "../now/snapshot-schema.ts";
import { flag, list, number, type Output, oneOf, optional, record, text } from "../schema.ts";

/** A column: a node, and what the cluster thinks of it for this resource. */
const node = record({
  name: text(),
  state: oneOf({
    usable: "",
    unclean: "",
    offline: "",
    "not connected": "",
    pending: "",
    "shutting down": "",
    standby: "",
    maintenance: "",
  }),
  isChosen: flag(),
  isCurrent: flag("It is running there now"),
  hasFailed: optional(flag("It is there, but has failed, or the node is lost")),
  score: optional(
    number(
      "The sum of what the factors add; missing if no constraint allows the node. ±1000000 stands for ±INFINITY",
    ),
  ),
  isHeld: flag(
    "Nothing speaks against the node itself, but an obstacle or another resource holds it back",
  ),
  result: text("What follows from that, in a few words"),
});
export type WhyNode = Output<typeof node>;

/** A row: one rule, and what it adds to the score of each node. */
const factor = record({
  title: text(),
  detail: text(),
  changes: list(number(), "What it adds to the score of each node, in the order of the nodes"),
});
export type WhyFactor = Output<typeof factor>;

/** A resource that goes along. */
const companion = record({
  id: text(),
  text: text(),
  nodes: list(text(), "Where it is running"),
});
export type WhyCompanion = Output<typeof companion>;

/** A resource that the same name stands for: a member of the group, or an instance of the clone. */
const whyPart = record({ id: text(), isRunning: flag() });
export type WhyPart = Output<typeof whyPart>;

/** Something that an administrator can do. */
const whyOption = record({
  title: text(),
  text: text("What it costs"),
  advice: list(adviceSchema, "All of it is necessary, in this order"),
});
export type WhyOption = Output<typeof whyOption>;

const whyMove = record({ at: time(), text: text() });
export type WhyMove = Output<typeof whyMove>;

export const whyViewSchema = record({
  resource: text("The primitive or instance that is explained"),
  within: list(text(), "The groups and clones that it is in, the outermost first"),
  parts: list(whyPart, "Everything that the name stands for, if that is more than one"),
  headline: text("Why it is where it is, in one sentence"),
  detail: text(),
  obstacles: list(record({ text: text(), advice: list(adviceSchema) })),
  nodes: list(node),
  factors: list(factor, "The rules that count"),
  promotion: text("Why it is promoted or not; empty if it has no such role"),
  failures: list(text(), "The last failure on each node"),
  causes: list(
    record({ node: text(), lines: list(text()) }),
    "For each of the failures, the errors that the agent or the unit has logged or printed",
  ),
  written: optional(
    list(text(), "What a failing fence agent, or a replica that is not promoted, has written"),
  ),
  options: list(whyOption, "What would change that"),
  companions: list(companion, "Resources that go along, in the order in which they start"),
  companionText: text(),
  moves: list(whyMove, "The newest first"),
  command: text("The same in a shell"),
});
export type WhyView = Output<typeof whyViewSchema>;
