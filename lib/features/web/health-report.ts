/** What load balancers and monitoring get beside the status code. */
import { flag, type Output, record, text } from "./schema.ts";

export const healthReport = record({
  ok: flag("True with the status 200"),
  text: text("The reason, as a sentence"),
});
export type HealthReport = Output<typeof healthReport>;
