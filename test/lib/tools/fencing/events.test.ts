/** A failed fencing counts as repaired only by a later success of the same kind. */
import { expect, test } from "bun:test";
import { type FencingRecord, FencingState } from "../../../../lib/client/fencer.ts";
import { fencingEvents } from "../../../../lib/tools/fencing/events.ts";

const record = (more: Partial<FencingRecord>): FencingRecord =>
  ({
    target: "b",
    action: "reboot",
    origin: "a",
    client: "crmd",
    completed: 5,
    state: FencingState.done,
    ...more,
  }) as FencingRecord;
const failure = record({ state: FencingState.failed });

test.each<[string, FencingRecord[], string]>([
  ["a later success", [record({}), failure], "a"],
  ["a later success of a delegate", [record({ delegate: "c" }), failure], "c"],
  ["an earlier success", [failure, record({})], undefined],
  ["a later failure", [{ ...failure }, failure], undefined],
  ["another target", [record({ target: "c" }), failure], undefined],
  ["an unfencing", [record({ action: "on" }), failure], undefined],
])("%s", (_, records, node) => {
  expect(fencingEvents(records)[records.indexOf(failure)].repairedBy).toBe(node);
});
