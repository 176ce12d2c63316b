/** Describes what the route for predictions returns. */
import { timetableSchema } from "../change/schemas.ts";
import { flag, list, oneOf, optional, record, type Schema, text } from "../schema.ts";
import type {
  PredictedCell,
  PredictedLoss,
  PredictedNext,
  PredictedRow,
  PredictedSide,
  Prediction,
} from "./prediction.ts";

const cells = () =>
  list(
    oneOf<PredictedCell>({ started: "", promoted: "", unpromoted: "", none: "" }),
    "In the order of the nodes",
  );

export const predictionSchema: Schema<Prediction> = record<Prediction>({
  headline: text("What would happen, in one sentence"),
  detail: text(),
  warnings: list(text(), "Dangers, such as a service that would run twice"),
  sides: list(
    record<PredictedSide>({ nodes: list(text()), isQuorate: flag(), text: text() }),
    "The parts of a split cluster",
  ),
  timetable: timetableSchema,
  nodes: list(record<Prediction["nodes"][number]>({ name: text(), isUp: flag() })),
  rows: list(
    record<PredictedRow>({ id: text(), cells: cells(), before: cells() }),
    "Where each service would be, and where it is now",
  ),
  losses: list(
    record<PredictedLoss>({ id: text(), reason: text() }),
    "Services that would not come back",
  ),
  next: list(
    record<PredictedNext>({ node: text(), text: text(), isBad: flag() }),
    "What would happen if yet another node died then",
  ),
  command: optional(text("The same in a shell")),
});
