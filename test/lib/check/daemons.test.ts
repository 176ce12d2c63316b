/** Findings about the daemons beside corosync, and about what a host could not find out. */
import { expect, test } from "bun:test";
import type { Facts } from "../../../lib/findings/facts.ts";
import { findings } from "../../../lib/findings/findings.ts";
import { alertFindings, glanceFindings } from "../../../lib/findings/selections.ts";
import type { NodeWithoutVote } from "../../../lib/pacemaker/status/quorum-device.ts";
import { factsWith, reported } from "./sound-cluster.ts";

function withDevice(client: NodeWithoutVote["client"] | undefined, quorate = true): Facts {
  const { cluster, hosts } = factsWith([], {});
  const withoutVote = client === undefined ? [] : [{ id: 2, name: "b", client }];
  const quorumDevice = { host: "arbiter", port: 5403, withoutVote };
  return { hosts, cluster: { ...cluster!, status: { ...cluster!.status, quorate }, quorumDevice } };
}

const NO_VOTE = "the quorum device at arbiter (TCP port 5403) gives no vote to b";
const STATUS = "b# crm corosync status qdevice";

test.each([
  [undefined, []],
  ["running", [`warning: ${NO_VOTE}`, STATUS]],
  ["silent", [`warning: ${NO_VOTE}`, "b# crm cluster start", STATUS]],
  ["stopped", [`warning: ${NO_VOTE}`, "b# crm cluster start", STATUS]],
] as const)("a node without the device's vote, whose client is %s", (client, expected) => {
  expect(reported(withDevice(client))).toEqual(expected);
});

test("the metrics and the first screen have the missing vote", () => {
  for (const select of [alertFindings, glanceFindings]) {
    expect(select(withDevice("running").cluster!).map(({ what }) => what)).toEqual([NO_VOTE]);
  }
});

test("without quorum, the device comes first, and fewer expected votes are the last resort", () => {
  const facts = withDevice("running", false);
  const { why, remedies } = findings(facts).find(({ id }) => id === "no-quorum")!;
  expect(why).toContain(NO_VOTE);
  expect(why).toContain("may be voting for other nodes");
  expect(reported(facts)[1]).toBe(STATUS);
  expect(remedies.at(-1)?.danger).toContain("the quorum device cannot be repaired");
});
