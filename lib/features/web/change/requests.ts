/** What the routes for changes accept. */
import { list, type Output, optional, record, text } from "../schema.ts";

/** Larger configurations are edited on a node. */
const MOST_CHARACTERS = 1_000_000;

export const configuration = (description: string) => text(description, MOST_CHARACTERS);
export const names = (description: string) => list(text(), description);

const command = text("As people type it: `crm resource stop db`");

/** POST /api/preview */
export const commandRequest = record({ command });

/** POST /api/run */
export const runRequest = record({
  command,
  plan: optional(text("The id of its preview: refuse it if it would do something else now")),
});

/** POST /api/plan. What is missing is that of the present configuration. */
export const planRequest = record({
  text: optional(configuration("The whole configuration, edited. Default: the present one")),
  baseVersion: optional(
    text(
      "The version that was edited; the edit is applied to the present one, which is the default",
    ),
  ),
  baseText: optional(configuration("The text that was edited, if its version is not the present")),
  commands: optional(names("Commands of crm that edit the text further")),
});
export type PlanRequest = Output<typeof planRequest>;

/** POST /api/commit */
export const commitRequest = record({
  text: configuration("The text of the plan"),
  id: text("The id of the plan"),
});
