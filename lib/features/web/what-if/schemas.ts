/** What the screen "What if" shows: what would happen, and where everything would be afterwards. */
import { timetableSchema } from "../change/schemas.ts";
import { flag, list, type Output, oneOf, optional, record, text } from "../schema.ts";

export type PredictedCell = "started" | "promoted" | "unpromoted" | "none";

const cells = () =>
  list(
    oneOf<PredictedCell>({ started: "", promoted: "", unpromoted: "", none: "" }),
    "In the order of the nodes",
  );

/** Nodes that stay together. */
const predictedSide = record({
  nodes: list(text()),
  isQuorate: flag(),
  text: text("Its votes, and what it does"),
});
export type PredictedSide = Output<typeof predictedSide>;

/** Where a service is afterwards. */
const predictedRow = record({ id: text(), cells: cells(), before: cells() });
export type PredictedRow = Output<typeof predictedRow>;

const predictedLoss = record({ id: text(), reason: text("Why it does not come back") });
export type PredictedLoss = Output<typeof predictedLoss>;

/** What happens if yet another node dies afterwards. */
const predictedNext = record({ node: text(), text: text(), isBad: flag() });
export type PredictedNext = Output<typeof predictedNext>;

export const predictionSchema = record({
  headline: text("What would happen, in one sentence"),
  detail: text(),
  warnings: list(text(), "Dangers, such as a service that would run twice"),
  sides: list(predictedSide, "The parts of a cluster that is split or has lost votes"),
  timetable: timetableSchema,
  nodes: list(record({ name: text(), isUp: flag() })),
  rows: list(predictedRow, "Where each service would be, and where it is now"),
  losses: list(predictedLoss, "Services that would not come back"),
  next: list(predictedNext, "What would happen if yet another node died then"),
  command: optional(text("The same in a shell")),
});
export type Prediction = Output<typeof predictionSchema>;
