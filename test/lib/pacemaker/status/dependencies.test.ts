/** What the others assume a lost node to keep is what the scheduler leaves running there. Less would be a second copy, and more an outage. */
import { expect, test } from "bun:test";
import {
  attr,
  element,
  mapElements,
  withAppended,
  withAttrs,
} from "../../../../lib/base/xml/node.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { loadText } from "../../../../lib/crm/load.ts";
import { cibDoc, withSection } from "../../../../lib/pacemaker/cib/document.ts";
import { emptyCib } from "../../../../lib/pacemaker/cib/empty.ts";
import { atRest } from "../../../../lib/pacemaker/simulate/settle.ts";
import { withHeldUp } from "../../../../lib/pacemaker/status/dependencies.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import fc from "../../../property.ts";

const NAMES = [..."abcde"];
const ONLINE = `<status><node_state id="1" uname="n" in_ccm="true" crmd="online" join="member" expected="member"/></status>`;
const FAILED = {
  on_node: "n",
  "last-rc-change": "1000",
  "call-id": "999",
  "rc-code": "1",
  "op-status": "0",
  "transition-key": "1:1:0:x",
  "transition-magic": "0:1;1:1:0:x",
};

const failure = (id, operation, interval) =>
  element("lrm_rsc_op", {
    id: `${id}_last_failure_0`,
    operation_key: `${id}_${operation}_${interval}`,
    operation,
    interval,
    ...FAILED,
  });
const load = (root, lines) => loadText(root, lines.join("\n"), () => ["pacemaker"], true).root;
const primitive = (name) => `primitive ${name} ocf:pacemaker:Dummy`;
const rested = (root, quorum) =>
  atRest(readStatus(cibDoc(withAttrs(root, { "have-quorum": quorum })), 1000));
const runningIn = ({ nodes }) =>
  nodes[0].running
    .map(({ name }) => name)
    .sort()
    .join("");

/** Returns what stays on a node that loses quorum, by the scheduler and by the rule. */
function kept(
  lines: string,
  unmanaged: readonly string[],
  blocked: readonly string[],
  failed = [],
) {
  const all = ["node 1: n", "property stonith-enabled=false", ...NAMES.map(primitive)];
  const cold = load(emptyCib().root, [...all, ...lines.split("; ")]);
  const up = rested(
    withSection(cold, "status", () => parseXml(ONLINE)),
    "1",
  );
  expect(runningIn(up)).toBe(NAMES.join(""));
  const withFailure = (one) => {
    const id = one.name === "lrm_resource" ? attr(one, "id") : undefined;
    if (blocked.includes(id)) return withAppended(one, failure(id, "stop", "0"));
    return failed.includes(id) ? withAppended(one, failure(id, "monitor", "10000")) : one;
  };
  const root = load(
    mapElements(up.cib.doc.root, withFailure),
    unmanaged.map((name) => `${primitive(name)} meta is-managed=false`),
  );
  const byRule = withHeldUp(readStatus(cibDoc(root), 1000), unmanaged, blocked);
  return { byScheduler: runningIn(rested(root, "0")), byRule: [...byRule].sort().join("") };
}

const ORDER = "order o Mandatory:";

test.each([
  [`${ORDER} a b c`, "c", "", "c"],
  [`${ORDER} a b c`, "", "c", "abc"],
  [`${ORDER} a b c`, "c", "c", "abc"],
  ["order o Optional: a b", "", "b", "b"],
  [`${ORDER} b:stop a:stop symmetrical=false`, "b", "", "ab"],
  [`${ORDER} b:stop a:stop`, "b", "", "b"],
  [`clone k a; ${ORDER} k b; order p Mandatory: c:stop b:stop symmetrical=false`, "bc", "", "abc"],
  [`group g b c; ${ORDER} a g`, "bc", "", "bc"],
  ["group g a b c", "b", "", "ab"],
  ["group g a b c meta ordered=false", "b", "", "b"],
  [`group g b c; ${ORDER} a g`, "b", "", "b"],
  [`group g b c; ${ORDER} a g`, "c", "", "abc"],
  [`group g b c; ${ORDER} a c`, "c", "", "abc"],
  [`group g b c; ${ORDER} a b`, "b", "", "b"],
  [`group g b c; clone k g; ${ORDER} d:stop b:stop symmetrical=false`, "d", "", "bcd"],
  [`clone k b; ${ORDER} a k`, "b", "", "b"],
  ["colocation x inf: b a", "b", "", "b"],
])("with %s, %p unmanaged and %p blocked, a node keeps %s", (lines, unmanaged, blocked, stays) => {
  const expected = { byScheduler: stays, byRule: stays };
  expect(kept(lines, [...unmanaged], [...blocked])).toEqual(expected);
});

/** Each has the resources that orders can name, in the order of their start. */
const LAYOUTS = [
  ["", "abcde"],
  ["group g b c", "agde"],
  ["group g a b; group h d e", "gch"],
  ["group g b c d", "age"],
  ["clone k c", "abkde"],
  ["group g b c; clone k g", "akde"],
  ["clone k b meta interleave=true; clone l d meta interleave=true", "akcle"],
  ["group g b c meta ordered=false", "agde"],
  ["group g b c meta ordered=false", "abcde"],
  ["group g b c meta ordered=false; clone k g", "akde"],
  ["group g b c", "abcde"],
  ["group g b c d", "abcde"],
  ["group g a b; group h d e", "abcde"],
  ["group g b c; clone k g", "abcde"],
  ["group g b c; clone k g", "agde"],
  ["clone k c", "abcde"],
  ["colocation x inf: c a; colocation y inf: e b", "abcde"],
  ["group g b c; colocation x inf: e g", "agde"],
];
const ORDERS = [
  (first, then) => `Mandatory: ${first} ${then}`,
  (first, then) => `Mandatory: ${first} ${then}`,
  (first, then) => `Mandatory: [ ${first} ] [ ${then} ]`,
  (first, then) => `Optional: ${first} ${then}`,
  (first, then) => `Mandatory: ${first} ${then} symmetrical=false`,
  (first, then) => `Mandatory: ${then}:stop ${first}:stop`,
  (first, then) => `Mandatory: ${then}:stop ${first}:stop symmetrical=false`,
];

test("the rule never keeps less than the scheduler", () => {
  const some = (maxLength) => fc.subarray(NAMES, { maxLength });
  const orders = fc.array(fc.tuple(fc.constantFrom(...ORDERS), fc.nat(), fc.nat()), {
    maxLength: 4,
  });
  fc.assert(
    fc.property(
      fc.constantFrom(...LAYOUTS),
      orders,
      some(3),
      some(2),
      some(2),
      ([layout, tops], drawn, unmanaged, blocked, failed) => {
        const lines = drawn.map(([text, one, other], at) => {
          const first = one % (tops.length - 1);
          const then = first + 1 + (other % (tops.length - 1 - first));
          return `order o${at} ${text(tops[first], tops[then])}`;
        });
        const { byScheduler, byRule } = kept(
          [layout, ...lines].join("; "),
          unmanaged,
          blocked,
          failed,
        );
        expect([...byScheduler].filter((name) => !byRule.includes(name))).toEqual([]);
      },
    ),
    { numRuns: 300 },
  );
});
