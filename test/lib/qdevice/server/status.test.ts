/** What corosync-qnetd-tool shows. */
import { expect, test } from "bun:test";
import { answerTool } from "../../../../lib/qdevice/server/status.ts";
import { Scene } from "./scene.ts";

const ask = ({ server }, line) => answerTool(server, "*:5403", line);
const values = (scene, title, line = "list verbose ") =>
  [...ask(scene, line).answer.matchAll(new RegExp(`${title}:\t+(.*)`, "g"))].map(
    ([, value]) => value,
  );
const RING = { id: { rep: 6, seq: 13 }, members: [6] };

const STATUS =
  "OK\nQNetd address:\t\t\t*:5403\nTLS:\t\t\t\tUnsupported\nConnected clients:\t\t2\nConnected clusters:\t\t1\n";
const LIST = `OK
Cluster "lab":
    Algorithm:\t\tFifty-Fifty split
    Tie-breaker:\tNode with lowest node ID
    Node ID 6:
        Client address:\t\t10.0.0.6:1
        HB interval:\t\t8000ms
        Configured node list:\t6, 7
        Ring ID:\t\t6.d
        Membership node list:\t6
        Heuristics:\t\tUndefined (membership: Undefined, regular: Undefined)
        TLS active:\t\tNo
        Vote:\t\t\tNo change (ACK)
`;

test.each([
  ["status ", STATUS, false],
  ["status verbose ", `${STATUS}Maximum send/receive size:\t32768/500 bytes\n`, false],
  ["list verbose ", LIST, false],
  ['list cluster "lab" ', LIST.replaceAll(/^ +(HB|Ring|Heuristics|TLS).*\n/gm, ""), false],
  ['list cluster "other" ', "OK\n", false],
  ["shutdown ", "OK\n", true],
  ["list all ", "Error\nUnknown command 'list all '\n", false],
])("a server with a node and a new connection answers %p", (line, answer, ends) => {
  const scene = new Scene({ maxRequestBytes: 500 });
  scene.join(6, "ffsplit", [6, 7], RING);
  scene.ask(6, { type: "node-list", listType: "quorum" });
  scene.connect(7);
  expect(ask(scene, line)).toEqual({ answer, ends });
});

test.each([
  ["yes", undefined, "Supported", "Yes"],
  [
    "required",
    "lab",
    "Required (client certificate required)",
    "Yes (client certificate verified)",
  ],
])("TLS %s with the certificate %p", (tls, commonName, ...shown) => {
  const scene = new Scene({ tls, needsClientCertificate: commonName !== undefined });
  scene.connect(6);
  scene.ask(6, { type: "preinit", clusterName: "lab" });
  scene.step({ kind: "client-encrypted", client: 6, commonName });
  scene.init(6);
  expect([...values(scene, "TLS", "status "), ...values(scene, "TLS active")]).toEqual(shown);
});

test.each([
  ["ffsplit", undefined, "Fifty-Fifty split (KAP Tie-breaker)"],
  ["ffsplit", false, "Fifty-Fifty split"],
  ["lms", true, "LMS"],
])(
  "%s, where one node sets keep_active_partition_tie_breaker to %p, is %s",
  (algorithm, keepActivePartition, shown) => {
    const scene = new Scene({ keepActivePartition: true });
    for (const node of [7, 6]) {
      scene.connect(node);
      scene.init(node, { algorithm, tieBreaker: "highest" });
    }
    scene.ask(7, { type: "set-option", keepActivePartition });
    expect(
      ["Algorithm", "Tie-breaker", "address", "Vote"].flatMap((title) => values(scene, title)),
    ).toEqual([
      shown,
      "Node with highest node ID",
      "10.0.0.6:1",
      "10.0.0.7:1",
      "Undefined",
      "Undefined",
    ]);
  },
);

test("the latest result of the heuristics is also shown without -v", () => {
  const scene = new Scene();
  scene.join(6, "lms", [6, 7], RING);
  scene.ask(6, {
    type: "node-list",
    listType: "membership",
    ringId: RING.id,
    nodes: [{ nodeId: 6 }],
    heuristics: "pass",
  });
  scene.ask(6, { type: "heuristics-change", heuristics: "fail" });
  expect(values(scene, "Heuristics")).toEqual(["Fail (membership: Pass, regular: Fail)"]);
  expect(values(scene, "(?:Heuristics|Vote)", "list ")).toEqual(["Fail", "No change (ACK)"]);
  scene.ask(6, { type: "ask-for-vote" });
  expect(values(scene, "Vote")).toEqual(["ACK (ACK)"]);
});
