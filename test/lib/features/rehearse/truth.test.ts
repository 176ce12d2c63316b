/** A rehearsed cluster behaves like the real one: the same nodes, times, votes, roles and failures. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { attr, childrenOf, element, withAppended } from "../../../../lib/base/xml/node.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { timersOf } from "../../../../lib/corosync/settings.ts";
import { rehearsedCluster } from "../../../../lib/features/rehearse/cluster.ts";
import { ringConfig } from "../../../../lib/features/rehearse/ring.ts";
import { runTrials } from "../../../../lib/features/rehearse/trial.ts";
import { cibDoc, sectionOf, withSection } from "../../../../lib/pacemaker/cib/document.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { cibOf, secondsWithout, THREE_NODES, trialOf } from "./clusters.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const WEB = "primitive web ocf:heartbeat:Dummy op monitor interval=5s\n";
const LEGACY = `totem {
  version: 2
  token: 2000
  interface {
    ringnumber: 0
    bindnetaddr: 10.0.0.0
    mcastaddr: 239.1.1.1
    mcastport: 5405
  }
}
`;

/** Adds the history of an operation on a node, as a real cluster keeps it. */
function withOperation(text: string, node: string, operation: Readonly<Record<string, string>>) {
  const { root } = cibOf(text);
  const type = { id: "web", type: "Dummy", class: "ocf", provider: "heartbeat" };
  const entry = element("lrm_rsc_op", { "call-id": "5", interval: "0", ...operation });
  const resource = element("lrm_resource", type, [entry]);
  const id = childrenOf(sectionOf(root, "nodes")!, "node").find((n) => attr(n, "uname") === node)!;
  const state = element(
    "node_state",
    { id: attr(id, "id"), uname: node, in_ccm: "true", crmd: "online", join: "member" },
    [element("lrm", { id: attr(id, "id") }, [element("lrm_resources", {}, [resource])])],
  );
  return cibDoc(withSection(root, "status", (known) => withAppended(known!, state)));
}

describe("nodes and timers", () => {
  test("a corosync.conf with multicast has no nodes: they come from the CIB, with the ids that they have there", () => {
    const text = THREE_NODES.replace("node 1:", "node 167772161:").replace(
      "node 2:",
      "node 167772162:",
    );
    const config = ringConfig(LEGACY, "corosync.conf");
    const { nodes, conf } = rehearsedCluster(cibOf(text), { config });
    expect(nodes.map(({ id, name }) => `${id} ${name}`)).toEqual([
      "167772161 alpha",
      "167772162 beta",
      "3 gamma",
    ]);
    expect(timersOf(readConfig(conf, "").config!).tokenMs).toBe(2000);
  });

  test("ids that no ring can have, as in the CIB of the plugin, are replaced", () => {
    const nodes = ["alpha", "beta"].map((id) => element("node", { id, uname: id }));
    const { root } = cibOf("property stonith-enabled=false");
    const doc = cibDoc(withSection(root, "nodes", () => element("nodes", {}, nodes)));
    const cluster = rehearsedCluster(doc);
    expect(cluster.nodes.map(({ id }) => id)).toEqual([1, 2]);
    const shown = sectionOf(parseXml(cluster.cib, "cib"), "nodes")!;
    expect(shown.children.map((node) => attr(node, "id"))).toEqual(["1", "2"]);
  });

  test("votes, timers and names of a nodelist are kept", () => {
    const conf = `totem {\n  version: 2\n  transport: udpu\n  token: 5000\n}\nnodelist {
  node {\n    ring0_addr: 10.0.0.1\n    nodeid: 7\n    name: alpha\n    quorum_votes: 3\n  }
  node {\n    ring0_addr: 10.0.0.2\n    nodeid: 8\n    name: beta\n  }\n}
quorum {\n  provider: corosync_votequorum\n}\n`;
    const config = ringConfig(conf, "corosync.conf");
    const text = "node 7: alpha\nnode 8: beta\nproperty stonith-enabled=false";
    const simulated = readConfig(rehearsedCluster(cibOf(text), { config }).conf, "").config!;
    expect(simulated.nodes.map(({ nodeId, votes }) => [nodeId, votes])).toEqual([
      [7, 3],
      [8, 1],
    ]);
    expect(timersOf(simulated).tokenMs).toBe(5000);
  });

  test("a nodelist without names belongs to the nodes in the same sequence, and files that contradict each other are refused", () => {
    const conf = (rule: string) => `totem {\n  version: 2\n  transport: udpu\n}\nnodelist {
  node {\n    ring0_addr: 10.0.0.1\n    nodeid: 7\n  }\n  node {\n    ring0_addr: 10.0.0.2\n    nodeid: 8\n  }\n}
quorum {\n  provider: corosync_votequorum\n${rule}}\n`;
    const config = ringConfig(conf("  two_node: 1\n"), "corosync.conf");
    const two = "node 1: alpha\nnode 2: beta\nproperty stonith-enabled=false";
    expect(rehearsedCluster(cibOf(two), { config }).nodes).toMatchObject([
      { id: 7, name: "alpha" },
      { id: 8, name: "beta" },
    ]);
    expect(() => rehearsedCluster(cibOf(THREE_NODES), { config })).toThrow("two_node");
  });

  test("an invalid corosync.conf is refused with its line", () => {
    expect(() => ringConfig("totem {\n  token: soon\n}\n", "c.conf")).toThrow("c.conf:2");
  });
});

describe("services", () => {
  test("a promotable service is up only while an instance is promoted", () => {
    const text = `${THREE_NODES}primitive db ocf:pacemaker:Stateful op monitor interval=5s role=Promoted op monitor interval=6s
clone dbs db meta promotable=true
`;
    const doc = cibOf(text);
    const slow = { ...rehearsedCluster(doc), times: { "db promote": 4000 } };
    const primaries = slow.nodes.map(({ name }) =>
      secondsWithout(trialOf(slow, "power", name), "db"),
    );
    // Two of the nodes have only copies, which nobody misses.
    const missing = primaries.filter((seconds) => seconds !== undefined);
    expect(missing).toHaveLength(1);
    expect(missing[0]).toBeGreaterThan(4);
  });

  test("two primaries are one too many only if the configuration allows one", () => {
    const text = (most: number) =>
      `${THREE_NODES}primitive disk ocf:pacemaker:Stateful op monitor interval=5s role=Promoted
clone disks disk meta promotable=true promoted-max=${most}\n`;
    expect(rehearsedCluster(cibOf(text(2))).most).toMatchObject({ disk: 2 });
    const two = rehearsedCluster(cibOf(text(2)));
    expect(trialOf(two, "power", "alpha").doubled).toEqual([]);
    const lie = { ...two, most: { disk: 1 } };
    expect(trialOf(lie, "power", "alpha").doubled).toEqual(["disk"]);
  });

  test("only nodes that were really switched off count as fenced", () => {
    const cluster = rehearsedCluster(cibOf(`${THREE_NODES}${WEB}`));
    expect(trialOf(cluster, "power", "alpha").fenced).toMatchObject([{ node: "alpha" }]);
    expect(trialOf(cluster, "manager", "alpha").fenced).toEqual([]);
  });

  test("a service that has moved is only on its new node", () => {
    const cluster = rehearsedCluster(cibOf(`${THREE_NODES}${WEB}location home web 200: alpha\n`));
    const { winners, outages } = trialOf(cluster, "start", "web");
    expect(outages).toHaveLength(1);
    expect(winners["web"]).toHaveLength(1);
    expect(winners["web"]).not.toContain("alpha");
  });

  test("a clone is up as long as one instance is", () => {
    const cluster = rehearsedCluster(cibOf(`${THREE_NODES}${WEB}clone webs web\n`));
    expect(trialOf(cluster, "power", "alpha").outages).toEqual([]);
  });
});

test("a split cluster without fencing that ignores its quorum runs a service twice", () => {
  const text = `node 1: alpha\nnode 2: beta\n${WEB}property stonith-enabled=false no-quorum-policy=ignore\n`;
  const cluster = rehearsedCluster(cibOf(text));
  const split = ["alpha", "beta"].map((node) => trialOf(cluster, "network", node));
  expect(split.flatMap(({ doubled }) => doubled)).toContain("web");
  expect(trialOf(cluster, "power", "alpha").doubled).toEqual([]);
});

describe("agents", () => {
  const started = { id: "web_last_0", operation: "start", "op-status": "0", "rc-code": "0" };

  test("actions take as long as they did in the real cluster", () => {
    const doc = withOperation(`${THREE_NODES}${WEB}`, "alpha", {
      ...started,
      "exec-time": "12000",
    });
    const cluster = rehearsedCluster(doc);
    expect(cluster.times["web start"]).toBe(12_000);
    const lost = cluster.nodes.flatMap(
      ({ name }) => secondsWithout(trialOf(cluster, "power", name), "web") ?? [],
    );
    expect(lost).toHaveLength(1);
    expect(lost[0]).toBeGreaterThan(12);
  });

  test("an action that takes longer than its timeout is reported as late", () => {
    const cluster = rehearsedCluster(cibOf(`${THREE_NODES}${WEB.trim()} op stop timeout=20s\n`), {
      takes: { "web stop": 60_000 },
    });
    const late = [{ service: "web", action: "stop" }];
    expect(trialOf(cluster, "service", "web").late).toEqual(late);
    // The monitor of a service that hangs times out too, but a longer timeout would not help.
    expect(trialOf(cluster, "hang", "web").late).toEqual(late);
  });

  test("a service that last failed to start on a node does not start there now", () => {
    const failed = {
      id: "web_last_failure_0",
      "op-status": "0",
      "rc-code": "1",
      operation: "start",
    };
    const doc = withOperation(
      `${THREE_NODES}${WEB}location only web resource-discovery=exclusive inf: alpha\n`,
      "alpha",
      failed,
    );
    const cluster = rehearsedCluster(doc);
    expect(cluster.knownFailures).toEqual([{ node: "alpha", resource: "web", action: "start" }]);
    // The real cluster is about to try again, so this proves nothing.
    const { unsimulated, neverStarted } = trialOf(cluster, "power", "beta");
    expect(neverStarted).toEqual([]);
    expect(unsimulated[0]?.reason).toContain("alpha: start failed");
  });

  test("attributes that agents set are there, so that rules work as in the real cluster", () => {
    const ping =
      'primitive p ocf:pacemaker:ping params host_list="a b" multiplier=100 name=net\nclone ps p\n';
    const rule = "location near web rule -inf: not_defined net or net lt 200\n";
    const cluster = rehearsedCluster(cibOf(`${THREE_NODES}${WEB}${ping}${rule}`));
    expect(trialOf(cluster, "service", "web").neverStarted).toEqual([]);
  });

  test("rules see the date and the time zone of the real cluster", () => {
    const rule = "location night web rule -inf: date spec years=2031 hours=0-5\n";
    const reasons = (offset) => {
      const now = { now: Date.parse("2031-03-04T22:00Z") / 1000, offset };
      const cluster = rehearsedCluster(cibOf(`${THREE_NODES}${WEB}${rule}`), { now });
      return trialOf(cluster, "power", "beta").neverStarted.flatMap((one) => one.constraints);
    };
    expect([reasons(0), reasons(3 * 3600)]).toEqual([[], ["night"]]);
  });

  test("a service that never runs is reported with the reason", () => {
    const cluster = rehearsedCluster(
      cibOf(
        `${THREE_NODES}${WEB}location a web -inf: alpha\nlocation b web -inf: beta\nlocation c web -inf: gamma\n`,
      ),
    );
    const [web] = trialOf(cluster, "power", "beta").neverStarted;
    expect(web).toMatchObject({ service: "web", kind: "no-node", constraints: ["a", "b", "c"] });
  });
});

test("a service that hangs is missing until its monitor has timed out and it runs again", () => {
  const cluster = rehearsedCluster(
    cibOf(`${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=5s timeout=30s\n`),
  );
  const seconds = secondsWithout(trialOf(cluster, "hang", "web"), "web");
  expect(seconds).toBeGreaterThan(30);
  expect(seconds).toBeLessThan(37);
});

test("an action that has failed now and then in the real cluster also does so here", () => {
  const tries = new Map([
    ["web start", { tried: 2, failed: 1 }],
    ["web stop", { tried: 9, failed: 0 }],
  ]);
  const cluster = rehearsedCluster(cibOf(THREE_NODES + WEB), { tries });
  expect(cluster.unreliable).toEqual([{ service: "web", action: "start", tried: 2, failed: 1 }]);
  // A start that fails moves it to another node.
  const hosts = [1, 2, 3, 4, 5, 6, 7, 8].flatMap(
    (seed) => trialOf(cluster, "service", "web", seed).winners["web"]?.join() ?? "nowhere",
  );
  expect(new Set(hosts).size).toBeGreaterThan(1);
});

test("a service fails at the worst moment, whatever the seed", () => {
  const text = `${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=30s\n`;
  const cluster = rehearsedCluster(cibOf(text));
  for (const seed of [1, 2, 3]) {
    const trial = trialOf(cluster, "service", "web", seed);
    expect(secondsWithout(trial, "web")).toBeGreaterThan(30);
    expect(trial.unmonitoredMs).toBeGreaterThan(29_000);
  }
});

test("each service meets the loss of its own node, although earlier trials have moved it", () => {
  const lines = [1, 2, 3, 4, 5, 6].map((n) => `primitive r${n} ocf:heartbeat:Dummy\n`);
  const cluster = rehearsedCluster(cibOf(THREE_NODES + lines.join("")));
  const series = cluster.nodes.map(({ name }) => ({ fault: "power", target: name }));
  const trials = runTrials(cluster, { seed: 1, trials: series });
  const isHit = (service) =>
    trials.some(({ outages }) => outages.some((one) => one.service === service && one.from === 0));
  expect(cluster.services.filter((service) => !isHit(service))).toEqual([]);
});
