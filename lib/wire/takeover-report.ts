/** What `quorate check --takeovers` tells the manager, which has no code for forecasts itself. */
import * as v from "valibot";
import { type Checked, parseJson } from "../base/json.ts";

const takeoverReport = v.object({
  /** The services whose answer is yes, or a no that somebody has to hear of. */
  services: v.array(v.object({ name: v.string(), obstacles: v.exactOptional(v.string()) })),
  /** For how long the report holds if the CIB and the votes stay as they are; missing: for ever. */
  validMs: v.exactOptional(v.number()),
});
export type TakeoverReport = Checked<typeof takeoverReport>;

export function readTakeoverReport(text: string): TakeoverReport | undefined {
  const report = parseJson(text);
  return v.is(takeoverReport, report) ? report : undefined;
}
