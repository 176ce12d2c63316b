/** What may run on a remote node is not forgotten (lib/SAFETY.md "Safety rules" 25). */
import { expect, test } from "bun:test";
import { type CibDoc, cibDoc, withEmptyStatus } from "../../../../../lib/pacemaker/cib/document.ts";
import { mayRun } from "../../../../../lib/pacemaker/manager/activity.ts";
import { LEVELS } from "../../../../../lib/pacemaker/manager/gates.ts";
import {
  remotesKnown,
  withRemotesOf,
  withRemotesRestored,
} from "../../../../../lib/pacemaker/manager/remote/memory.ts";
import {
  nodeState,
  withAttrs,
  withNodeState,
} from "../../../../../lib/pacemaker/manager/status-section.ts";
import { DB, Member, node, statement } from "../member.ts";

function docOf(history: string, serial = 5): CibDoc {
  const { context } = new Member(`${DB}; primitive r ocf:pacemaker:remote`)
    .remote("r")
    .history("r", history);
  return withNodeState(context.doc, node("r"), (state) =>
    withAttrs(state, { connection_serial: `${serial}` }),
  );
}

const [RUNS, STOPPED] = ["start=0", "stop=0"];

test.each([
  [STOPPED, RUNS, 5, 5, true],
  [RUNS, STOPPED, 5, 5, true],
  [STOPPED, RUNS, 5, 6, true],
  [RUNS, STOPPED, 5, 6, false],
  [STOPPED, RUNS, 5, 4, false],
  [STOPPED, RUNS, 4, 6, false],
])(
  "the donor has %s from round 5 and event 5, another member %s from %i and %i; it may run: %p",
  (ours, theirs, round, serial, expected) => {
    const merged = withRemotesOf(docOf(ours), [
      statement("", { quorateSeq: 5, remotes: remotesKnown(docOf(ours)) }),
      statement("", { quorateSeq: round, remotes: remotesKnown(docOf(theirs, serial)) }),
    ]);
    expect(mayRun(nodeState(merged, "r"), "db")).toBe(expected);
  },
);

test.each([
  ["deletes the status", cibDoc(withEmptyStatus(docOf(RUNS).root)), false],
  ["pushes an old one", docOf(STOPPED), true],
])("it may still run after a client %s", (_, after, isReplaced) => {
  const doc = withRemotesRestored(docOf(RUNS), after, isReplaced, LEVELS.highest);
  expect(mayRun(nodeState(doc, "r"), "db")).toBe(true);
});
