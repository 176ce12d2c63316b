/** When a member whose manager hangs is left out (lib/SAFETY.md "Safety rules" 20). */
import { expect, test } from "bun:test";
import { LEVELS } from "../../../../lib/pacemaker/manager/gates.ts";
import { Silence } from "../../../../lib/pacemaker/manager/silence.ts";
import { Member } from "./member.ts";

/** Returns after how many seconds a asks for a round without b; undefined if not within a minute. */
function leftOutAfter({
  lines = "",
  quorate = true,
  isHeard = false,
  hasPublished = true,
  delivers = true,
}) {
  const member = new Member(lines, { ringTimers: { tokenMs: 6000, consensusMs: 7200 } });
  const { context, membership } = member.meet("ab", {
    says: { a: { lowestLevel: LEVELS.lowest, highestLevel: LEVELS.highest } },
  });
  const silence = new Silence(context, membership);
  if (hasPublished) membership.published.add(2);
  silence.onQuorum(true);
  silence.roundBegins(false);
  silence.scheduleBeat();
  silence.onQuorum(quorate);
  while (context.now < 60_000) {
    member.wait(context.dueAt("beat") - context.now);
    if (isHeard) silence.heard(membership.processesInGroup[1]);
    if (delivers) silence.onBeat();
    else silence.check();
    if (member.sent("anew").some(({ without }) => without.includes(2))) return context.now / 1000;
  }
  return undefined;
}

test.each([
  [{}, 48],
  [{ isHeard: true }, undefined],
  [{ isHeard: true, hasPublished: false }, 48],
  [{ delivers: false }, undefined],
  [{ quorate: false }, 3],
  [{ quorate: false, isHeard: true }, undefined],
  [{ quorate: false, lines: "set no-quorum-policy=freeze" }, 48],
])("%j: %p", (facts, seconds) => {
  expect(leftOutAfter(facts)).toBe(seconds);
});
