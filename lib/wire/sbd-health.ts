/** The part of a host's answer to the task `sbd-facts` that `quorate check` reads. */
import * as v from "valibot";
import { type Checked, parseJson } from "../base/json.ts";

const sbdHealth = v.object({
  disks: v.array(
    v.object({
      path: v.string(),
      problem: v.optional(v.string()),
      header: v.optional(v.object({})),
    }),
  ),
  watchdog: v.object({ path: v.string(), exists: v.boolean() }),
});

export type SbdHealth = Checked<typeof sbdHealth>;

/** Returns undefined for an answer of another form. */
export function readSbdHealth(text: string): SbdHealth | undefined {
  const answer = parseJson(text);
  return v.is(sbdHealth, answer) ? answer : undefined;
}
