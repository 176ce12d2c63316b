/** Describes what the route for reports accepts. */
import { count, optional, record } from "../schema.ts";

const MOST_HOURS = 24 * 31;

export const reportRequest = record({
  hours: optional(count(1, MOST_HOURS, "How far back it goes. Default: that of crm_report")),
});
