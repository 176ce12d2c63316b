/** Attributes with a delay of 5 s (lib/pacemaker/manager/BEHAVIOUR.md "Transient attributes"). */
import { expect, test } from "bun:test";
import { emptyCib } from "../../../../lib/pacemaker/cib/empty.ts";
import { Dampening } from "../../../../lib/pacemaker/manager/dampening.ts";
import { Member, node, statement } from "./member.ts";

const ping = (on: string, value: string) => ({
  kind: "attribute",
  node: on,
  name: "ping",
  value,
  pattern: false,
});
const text = (updates = []) => updates.map((one) => `${one.node}=${one.value}`).join(" ");

test.each([
  ["the same value", "", 5, "a=1", (d) => d.take(ping("a", "1"))],
  ["an increment", "", 7, "a=2", (d) => d.take(ping("a", "value++"))],
  ["a value of another node", "", 7, "a=1 b=3", (d) => d.take(ping("b", "3"))],
  ["another attribute", "a=3", 5, "a=1", (d) => d.take({ ...ping("a", "3"), name: "other" })],
  ["the same delay", "", 5, "a=1", (d) => d.setDelay({ name: "ping", delayMs: 5000 })],
  ["another delay", "a=1", Infinity, "", (d) => d.setDelay({ name: "ping", delayMs: 9000 })],
  ["a round", "", 5, "a=1", (d) => d.adopt([statement("", d.stated)])],
])("2 s after a=1, %s writes %p at once, and at %p s %p", (_, atOnce, second, later, happen) => {
  const member = new Member();
  const dampening = new Dampening(member.context, {
    privateDoc: emptyCib({ epoch: 0 }),
    nodeByUname: node,
  });
  dampening.setDelay({ name: "ping", delayMs: 5000, creates: true });
  expect(dampening.take(ping("a", "1"))).toEqual([]);
  member.wait(2000);
  expect(text(happen(dampening))).toBe(atOnce);
  expect(member.context.dueAt("attribute:ping")).toBe(1000 * second);
  expect([text(dampening.release("ping")), text(dampening.release())]).toEqual([later, ""]);
});
