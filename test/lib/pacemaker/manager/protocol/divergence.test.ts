/** Members compare their copies, and repeat the round after a difference (lib/SAFETY.md "Safety rules" 18). */
import { expect, test } from "bun:test";
import { emptyCib } from "../../../../../lib/pacemaker/cib/empty.ts";
import { Divergence } from "../../../../../lib/pacemaker/manager/protocol/divergence.ts";
import { DB, Member } from "../member.ts";

function open(nodeName: string, lines: string) {
  const member = new Member(lines, { nodeName }).meet("ab");
  const state = { doc: member.context.doc, privateDoc: emptyCib({ epoch: 0 }) };
  const divergence = new Divergence(member.context, member.membership, state);
  divergence.roundEnded();
  return { member, divergence };
}

test.each([
  [DB, []],
  [`${DB} params fake=1`, [{ diverged: true }]],
  [`${DB}; run db c`, [{ diverged: true }]],
])("b has %p, and asks for the rounds %j", (lines, expected) => {
  const [a, b] = [open("a", DB), open("b", lines)];
  a.member.wait(30_000);
  for (const at of [0, 1])
    for (const { divergence } of [a, b]) divergence.onAudit(1, a.member.sent("audit")[at]);
  expect(b.member.wait(0).sent("anew")).toMatchObject(expected);
});

test.each([
  ["a", 29_999, 0],
  ["a", 60_000, 2],
  ["b", 60_000, 0],
])("%s has after %i ms begun %i comparisons", (name, ms, count) => {
  expect(open(name, DB).member.wait(ms).sent("audit")).toHaveLength(count);
});
