/** Troubles that the status does not show: the history or the hosts reveal them. */
import { expect, test } from "bun:test";
import type { Facts } from "../../../lib/findings/facts.ts";
import { explain } from "../../../lib/pacemaker/explain/explain.ts";
import { fencingLoopsIn } from "../../../lib/pacemaker/history/fencing-loops.ts";
import type { HistoryEntry } from "../../../lib/pacemaker/history/record.ts";
import { scheduleStatus } from "../../../lib/pacemaker/scheduler/schedule.ts";
import { factsWith, reported } from "./sound-cluster.ts";

function fencing(target: string, reason: string, isDone = true): readonly HistoryEntry[] {
  const steps = [`Fence (reboot) ${target} '${reason}'`];
  return [
    { kind: "plan", id: "", at: 0, node: "c", number: 1, cause: "", steps },
    { kind: "fencing", id: "", at: 0, target, action: "reboot", isDone, delegate: "c", client: "" },
  ];
}
const FIRST = fencing("a", "R:0 failed there");
const failedStop = (): Facts => factsWith(["op R_stop_0@a=1"], {});

test("a loop of fencings is ended by maintenance, not by another fencing", () => {
  const fencingLoops = fencingLoopsIn([...FIRST, ...fencing("b", "R:1 failed there")]);
  const lines = reported({ ...failedStop(), fencingLoops });
  expect(lines).toContain("warning: R has caused 2 fencings of a and b in the last 60 minutes");
  expect(lines).toContain("# crm resource maintenance R on");
  expect(lines).not.toContain("# crm node fence a");
});

test("failed attempts and fencings of lost nodes make no loop", () => {
  const others = [...fencing("a", "node is unclean"), ...fencing("b", "R failed there", false)];
  expect(fencingLoopsIn([...FIRST, ...others]).size).toBe(0);
});

test("explain does not offer to confirm an online node as off", () => {
  const plan = scheduleStatus(failedStop().cluster!.status, { traceCauses: true });
  const text = JSON.stringify(explain(plan, "R", {}));
  expect(text).toContain("wait until a has been fenced");
  expect(text).not.toContain("--confirm");
});

test.each([
  [true, ["warning: no link between a and c works"]],
  [false, ["c# crm cluster start"]],
])("a node is absent, and another member reaches it: %p", (isReached, expected) => {
  const host = (isReachable: boolean) => ({
    ring: { notInUse: [], brokenLinks: [], absent: [{ nodeId: 3, isReachable }] },
  });
  const lines = reported(factsWith(["state c offline"], { a: host(false), b: host(isReached) }));
  expect(lines.filter((line) => /link between|cluster start/.test(line))).toEqual(expected);
});

test("an address on an interface that is down is unreachable", () => {
  const host = { cutOff: [{ ip: "10.1.0.9", nic: "e1", reason: "e1 is down", isUp: false }] };
  const address = ["primitive V ocf:heartbeat:IPaddr2 params ip=10.1.0.9", "run V a"];
  const lines = reported(factsWith(address, { a: host, b: host }));
  expect(lines).toContain("warning: V (10.1.0.9) is unreachable on a: e1 is down");
  expect(lines).toContain("a# ip link set dev e1 up");
  expect(lines).toContain("notice: V (10.1.0.9) would be unreachable on b: e1 is down");
});

test("without a majority, no host is blamed for its agent", () => {
  const host = (digest: string) => ({ agents: { "stonith:fence_x": digest } });
  expect(reported(factsWith([], { a: host("1"), b: host("2"), c: host("3") }))).toContain(
    "warning: stonith:fence_x differs between a, b and c",
  );
});
