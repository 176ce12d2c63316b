/** Describes the answer of the route that explains a resource, for the documentation of the API. */
import { adviceSchema, time } from "../now/snapshot-schema.ts";
import { flag, list, number, oneOf, optional, record, type Schema, text } from "../schema.ts";
import type {
  WhyCompanion,
  WhyFactor,
  WhyMove,
  WhyNode,
  WhyObstacle,
  WhyOption,
  WhyPart,
  WhyView,
} from "./view.ts";

const node = record<WhyNode>({
  name: text(),
  state: oneOf<WhyNode["state"]>({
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
  score: optional(number("The sum of what the factors add. ±1000000 stands for ±INFINITY")),
  isHeld: flag("Nothing speaks against the node itself, but an obstacle holds the resource back"),
  result: text("What follows from that, in a few words"),
});

const factor = record<WhyFactor>({
  title: text(),
  detail: text(),
  changes: list(number(), "What it adds to the score of each node, in the order of the nodes"),
});

const companion = record<WhyCompanion>({
  id: text(),
  text: text(),
  nodes: list(text(), "Where it is running"),
});

export const whyViewSchema: Schema<WhyView> = record<WhyView>({
  resource: text("The primitive or instance that is explained"),
  within: list(text(), "The groups and clones that it is in, the outermost first"),
  parts: list(
    record<WhyPart>({ id: text(), isRunning: flag() }),
    "Everything that the name stands for, if that is more than one",
  ),
  headline: text("Why it is where it is, in one sentence"),
  detail: text(),
  obstacles: list(record<WhyObstacle>({ text: text(), advice: list(adviceSchema) })),
  nodes: list(node),
  factors: list(factor, "The rules that count"),
  promotion: text("Why it is promoted or not"),
  failures: list(text(), "The last failure on each node"),
  options: list(
    record<WhyOption>({
      title: text(),
      text: text("What it costs"),
      advice: list(adviceSchema, "All of it is necessary, in this order"),
    }),
    "What would change that",
  ),
  companions: list(companion, "Resources that go along, in the order in which they start"),
  companionText: text(),
  moves: list(record<WhyMove>({ at: time(), text: text() }), "The newest first"),
  command: text("The same in a shell"),
});
