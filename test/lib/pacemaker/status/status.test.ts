/** Reading a status: nodes, histories, failures. */
import { describe, expect, test } from "bun:test";
import { element } from "../../../../lib/base/xml/node.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { leafFailCount } from "../../../../lib/pacemaker/status/failcounts.ts";
import { compareAge, parseOperation } from "../../../../lib/pacemaker/status/history.ts";
import { parseClusterOptions } from "../../../../lib/pacemaker/status/options.ts";
import { Role } from "../../../../lib/pacemaker/status/roles.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { absent, clone, cluster, type Entry, NOW, prim, started } from "../scheduler/support.ts";

const device = prim("fence", { standard: "stonith", agent: "fence_x" });

function nodeNamed(words: Parameters<typeof cluster>[0], name: string) {
  return readStatus(cluster(words), NOW).nodes.find((node) => node.name === name)!;
}

describe("node states with fencing", () => {
  const stateWith = (state: Record<string, string>, transient = {}) => {
    const node = nodeNamed(
      {
        options: { "stonith-enabled": true },
        nodes: { n1: {}, n2: { state, transient } },
        resources: [device],
      },
      "n2",
    );
    return `${node.online ? "online" : "offline"}${node.unclean ? " unclean" : ""}${node.pending ? " pending" : ""}`;
  };
  const rows: readonly (readonly [string, Record<string, string>, string])[] = [
    ["a member", {}, "online"],
    ["lost, expected to be up", { in_ccm: "false", crmd: "offline" }, "offline unclean"],
    [
      "lost, expected to be down",
      { in_ccm: "false", crmd: "offline", expected: "down" },
      "offline",
    ],
    ["its manager died", { crmd: "offline" }, "online unclean"],
    ["banned", { join: "banned" }, "online unclean"],
    ["joining", { join: "pending" }, "online pending"],
    ["with an invalid membership", { in_ccm: "x" }, "offline unclean"],
  ];
  for (const [name, state, answer] of rows) {
    test(name, () => expect(stateWith(state)).toBe(answer));
  }
  test("an administrator has requested its fencing", () => {
    expect(stateWith({}, { terminate: "true" })).toBe("online unclean");
  });
});

test("a node of an unknown type is offline, and the nodes after it are read", () => {
  const member = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const doc = cibDoc(
    parseXml(`<cib validate-with="none"><configuration><crm_config/><nodes>
      <node id="1" uname="a" type="witness"/><node id="2" uname="b" type="Member"/></nodes><resources/><constraints/>
      </configuration><status><node_state id="1" uname="a" ${member}/><node_state id="2" uname="b" ${member}/></status></cib>`),
  );
  const found = readStatus(doc, NOW).nodes.map(({ name, kind, online }) => [name, kind, online]);
  expect(found).toEqual([
    ["a", "ping", false],
    ["b", "member", true],
  ]);
});

describe("histories", () => {
  const roleOf = (history: Parameters<typeof cluster>[0]["nodes"] & object) => {
    const status = readStatus(cluster({ nodes: history, resources: [prim("a")] }), NOW);
    return status.resources[0]!;
  };
  test("a start makes a resource started, a later stop makes it stopped", () => {
    expect(roleOf({ n1: { history: [started("a")] } }).role).toBe(Role.started);
    const stopped = roleOf({ n1: { history: [started("a"), { resource: "a", task: "stop" }] } });
    expect(stopped.role).toBe(Role.stopped);
    expect(stopped.active).toEqual([]);
  });
  test("a probe that finds a resource running counts as a start", () => {
    const found = roleOf({ n1: { history: [{ resource: "a", task: "monitor", expected: 7 }] } });
    expect(found.role).toBe(Role.started);
    expect(found.active.map((n) => n.name)).toEqual(["n1"]);
  });
  test("a pending start is remembered with its node", () => {
    const entry = { resource: "a", task: "start", rc: 193, status: -1 };
    const pending = roleOf({ n1: { history: [entry] } });
    expect(pending.pendingAction).toBe("start");
    expect(pending.pendingNode?.name).toBe("n1");
  });
  test("the operations of a node are sorted by call id, with pending ones as the newest", () => {
    const op = (callId: string, magic = "") =>
      parseOperation(
        element("lrm_rsc_op", {
          id: callId,
          "call-id": callId,
          on_node: "n",
          "transition-magic": magic,
        }),
      );
    expect(compareAge(op("2"), op("10"))).toBeLessThan(0);
    const magic = "0:0;1:1:0:u";
    expect(compareAge(op("-1", magic), op("10", magic))).toBeGreaterThan(0);
  });
  test("anonymous instances are numbered in the order in which the nodes are read", () => {
    const status = readStatus(
      cluster({
        nodes: { n1: { history: [absent("a")] }, n2: { history: [started("a")] } },
        resources: [clone("c", prim("a"))],
      }),
      NOW,
    );
    const instances = status.resources[0]!.children;
    expect(instances.map((i) => i.active.map((n) => n.name))).toEqual([[], ["n2"]].reverse());
  });
});

test("fail counts of all operations are added up, and expire", () => {
  const read = (timeout: string) => {
    const status = readStatus(
      cluster({
        nodes: {
          n1: {
            transient: {
              "fail-count-a#monitor_10000": "2",
              "fail-count-a#start_0": "1",
              "last-failure-a#start_0": String(NOW - 100),
            },
          },
        },
        resources: [prim("a", { meta: { "failure-timeout": timeout } })],
      }),
      NOW,
    );
    return leafFailCount(status, status.nodes[0]!, status.resources[0]!, true).count;
  };
  expect(read("0")).toBe(3);
  expect(read("50s")).toBe(0);
  expect(read("500s")).toBe(3);
});

test("after a failure with on-fail=block, no failure expires", () => {
  const read = (onFail: string) => {
    const failure: Entry = { resource: "a", task: "monitor", interval: 10_000, rc: 1, ago: 100 };
    const monitor = { name: "monitor", interval: "10s", "on-fail": onFail };
    const transient = {
      "fail-count-a#monitor_10000": "1",
      "last-failure-a#monitor_10000": String(NOW - 100),
    };
    const status = readStatus(
      cluster({
        nodes: { n1: { history: [started("a"), failure], transient } },
        resources: [prim("a", { meta: { "failure-timeout": "50s" }, ops: [monitor] })],
      }),
      NOW,
    );
    return leafFailCount(status, status.nodes[0]!, status.resources[0]!, true).count;
  };
  expect(read("restart")).toBe(0);
  expect(read("block")).toBe(1);
});

test("options: aliases, defaults, and invalid values", () => {
  const options = parseClusterOptions(
    new Map([
      ["stonith-enabled", "no"],
      ["no-quorum-policy", "suicide"],
      ["symmetric-cluster", "perhaps"],
    ]),
  );
  expect(options.fencingEnabled).toBe(false);
  expect(options.noQuorumPolicy).toBe("fence");
  expect(options.symmetric).toBe(true);
});

test("reading does not change the document, and gives the same result twice", () => {
  const doc = cluster({ nodes: { n1: { history: [started("a")] } }, resources: [prim("a")] });
  const before = JSON.stringify([...doc.root.children].map((c) => c.name));
  const one = readStatus(doc, NOW);
  const two = readStatus(doc, NOW);
  expect(JSON.stringify([...doc.root.children].map((c) => c.name))).toBe(before);
  expect(two.intents.length).toBe(one.intents.length);
});
