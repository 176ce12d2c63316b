/** What corosync-qdevice-tool shows. */
import { expect, test } from "bun:test";
import { answerTool } from "../../../../lib/qdevice/client/status.ts";
import { NET, Scene } from "./scene.ts";

const ask = ({ core }, line) => answerTool(core, line, (at) => `at ${at}`);
const rows = (scene, ...titles) =>
  titles.map(
    (title) => new RegExp(`^${title}:\t+(.*)`, "m").exec(ask(scene, "status verbose ").answer)?.[1],
  );

/** Lines with a star need -v. */
const STATUS = `OK
Qdevice information
-------------------
Model:\t\t\tNet
Node ID:\t\t6
*HB interval:\t\t10000ms
*Sync HB interval:\t30000ms
Configured node list:
    0\tNode ID = 6
    1\tNode ID = 7
*Heuristics:\t\tDisabled
*Ring ID:\t\t6.9
Membership node list:\t6, 7
*Quorate:\t\tYes
*Quorum node list:
*    0\tNode ID = 7, State = member
*Last poll call:\t\tat 2500 (cast vote)

Qdevice-net information
----------------------
Cluster name:\t\tlab
QNetd host:\t\tqnetd:5403
*Connect timeout:\t1500ms
*HB interval:\t\t8000ms
*VQ vote timer interval:\t2000ms
*TLS:\t\t\tUnsupported
Algorithm:\t\tFifty-Fifty split
Tie-breaker:\t\tNode with lowest node ID
*KAP Tie-breaker:\tEnabled
*Poll timer running:\tYes (cast vote)
State:\t\t\tConnected
*TLS active:\t\tNo
*Connected since:\tat 0
*Echo reply received:\tat 2000
`;

test.each([
  ["status verbose ", STATUS.replaceAll("*", ""), false],
  ["status ", STATUS.replaceAll(/^\*.*\n/gm, ""), false],
  ["shutdown ", "OK\n", true],
  ["list ", "Error\nUnknown command 'list '\n", false],
])("a node with the vote answers %p", (line, answer, ends) => {
  const scene = new Scene("net {\n host: qnetd\n connect_timeout: 1500\n }").connect();
  scene.pass(2500);
  scene.decide("ack");
  scene.post({ kind: "ring-quorum", quorate: true, nodes: [{ nodeId: 7, state: "member" }] });
  expect(ask(scene, line)).toEqual({ answer, ends });
});

test.each([
  ["algorithm: lms", "KAP Tie-breaker", "Algorithm hard-coded"],
  ["algorithm: lms", "Algorithm", "LMS"],
  ["algorithm: 2nodelms", "KAP Tie-breaker", "Unsupported by algorithm"],
  ["keep_active_partition_tie_breaker: off", "KAP Tie-breaker", "Disabled"],
  ["tie_breaker: 7", "Tie-breaker", "Node with node ID 7"],
  ["force_ip_version: 6", "Force IP version", "6"],
])("with %s, %s is %s", (entry, title, value) => {
  expect(rows(new Scene(`net {\n host: qnetd\n ${entry}\n }`), title)).toEqual([value]);
});

test("neither an undecided node nor one without a server claims a vote or quorum", () => {
  const scene = new Scene().connect();
  const titles = ["State", "Quorate", "Last poll call", "Poll timer running", "Connected since"];
  expect(rows(scene, ...titles)).toEqual(["Connected", "No", "Never", "No", "at 0"]);
  scene.post({ kind: "server-gone", reason: "reset" });
  scene.post({ kind: "ring-quorum", quorate: false, nodes: [] });
  expect(rows(scene, ...titles)).toEqual(["Connect failed", "No", "at 0", "Yes", undefined]);
});

test.each([
  ["yes", false, "Supported", "Yes"],
  ["required", true, "Required", "Yes (client certificate sent)"],
])(
  "TLS %s, with a certificate %p, is active until the session ends",
  (tls, needsClientCertificate, ...shown) => {
    const scene = new Scene(NET, true);
    for (const kind of ["start", "server-connected"]) scene.post({ kind });
    scene.serve({ type: "preinit-reply", seq: 1, tls, needsClientCertificate });
    scene.post({ kind: "server-encrypted" });
    expect(rows(scene, "State", "TLS", "TLS active")).toEqual(["Connecting", ...shown]);
    scene.post({ kind: "server-gone", reason: "reset" });
    expect(rows(scene, "TLS active")).toEqual(["No"]);
  },
);

test("the result of the heuristics is the latest one", () => {
  const scene = new Scene(`${NET}\n heuristics {\n mode: on\n exec_a: /bin/true\n }`).connect();
  expect(rows(scene, "Heuristics")).toEqual(["Enabled"]);
  scene.post({ kind: "heuristics-done", run: 1, result: "pass" });
  scene.pass(30_000);
  scene.post({ kind: "heuristics-done", run: 2, result: "fail" });
  expect(rows(scene, "Heuristics result")).toEqual(["Fail (regular: Fail, membership: Pass)"]);
});
