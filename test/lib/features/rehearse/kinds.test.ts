/** Every kind of resource, node and fence device can be rehearsed. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { rehearsedCluster } from "../../../../lib/features/rehearse/cluster.ts";
import { faultNamed, targetsOf } from "../../../../lib/features/rehearse/faults.ts";
import { ringConfig } from "../../../../lib/features/rehearse/ring.ts";
import { Stage } from "../../../../lib/features/rehearse/stage.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { changed, cibOf, runningCib, secondsWithout, THREE_NODES, trialOf } from "./clusters.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const MONITOR = "op monitor interval=5s";
const WEB = `primitive web ocf:heartbeat:Dummy ${MONITOR}\n`;
const ON_ALPHA = `${WEB}location home web 50: alpha\n`;
const DB = `primitive db ocf:pacemaker:Stateful ${MONITOR} role=Promoted\nclone dbs db meta promotable=true\n`;
const ALL_RUN = { neverStarted: [], neverPromoted: [], unsimulated: [] };

const clusterOf = (text: string) => rehearsedCluster(cibOf(THREE_NODES + text));
const assumed = ({ assumptions }: ReturnType<typeof clusterOf>, id: string) =>
  assumptions.find((one) => one.id === id)?.text;

test.each(["systemd", "lsb", "service"])(
  "the monitor of a %s service notices that it died",
  (standard) => {
    const trial = trialOf(
      clusterOf(`primitive web ${standard}:nginx ${MONITOR}\n`),
      "service",
      "web",
    );
    expect(secondsWithout(trial, "web")).toBeLessThan(7);
    expect(trial).toMatchObject({ ...ALL_RUN, doubled: [] });
  },
);

test("a service that hangs is down for all the misses that its monitor forgives", () => {
  const down = (threshold: number) => {
    const text = `primitive web ocf:heartbeat:Dummy op monitor interval=60s timeout=20s miss-threshold=${threshold}\n`;
    return secondsWithout(trialOf(clusterOf(text), "hang", "web"), "web");
  };
  expect(down(4) - down(1)).toBeCloseTo(3 * 80, -1);
});

test("a trial waits until the death of one instance of a clone is noticed", () => {
  const lock = "primitive lock ocf:heartbeat:Dummy op monitor interval=60s on-fail=fence";
  expect(trialOf(clusterOf(`${lock}\nclone locks lock\n`), "service", "lock").fenced).toHaveLength(
    1,
  );
});

test.each([
  ["its monitor has a long timeout", `${WEB.trim()} timeout=120s\n`, "hang", "web", 120],
  [
    "its only node boots after fencing",
    `${WEB}location pin web rule -inf: #uname ne alpha\n`,
    "stop",
    "web",
    60,
  ],
])("a service is not given up while %s", (_, text, fault, target, least) => {
  expect(secondsWithout(trialOf(clusterOf(text), fault, target), "web")).toBeGreaterThan(least);
});

describe("nodes outside the ring", () => {
  test("a remote node is fenced when it loses power, and its services start elsewhere", () => {
    const nodes = THREE_NODES.replace("beta gamma", "beta gamma far");
    const text = `primitive far ocf:pacemaker:remote params server=192.0.2.20 ${MONITOR}
primitive web systemd:nginx ${MONITOR}\nlocation there web 50: far\n`;
    const cluster = rehearsedCluster(cibOf(nodes + text));
    expect(cluster.services).toEqual(["web"]);
    expect(targetsOf(faultNamed("power"), cluster)).toContain("far");
    expect(targetsOf(faultNamed("manager"), cluster)).not.toContain("far");
    const trial = trialOf(cluster, "power", "far");
    expect(trial).toMatchObject({ ...ALL_RUN, fenced: [{ node: "far" }], doubled: [] });
    expect(secondsWithout(trial, "web")).toBeGreaterThan(5);
  });

  const guest = `primitive vm ocf:heartbeat:VirtualDomain meta remote-node=inside ${MONITOR}
location home vm 50: alpha\n${WEB}location there web rule -inf: #uname ne inside\n`;

  test.each([
    ["power", "alpha"],
    ["network", "alpha"],
    ["service", "vm"],
    ["hang", "vm"],
  ])("what runs in a guest is missing with it: %s %s", (fault, target) => {
    const trial = trialOf(clusterOf(guest), fault, target);
    expect(trial).toMatchObject({ ...ALL_RUN, doubled: [], winners: { web: ["inside"] } });
    expect(trial.outages.find(({ service }) => service === "web")?.from).toBe(0);
    expect(secondsWithout(trial, "web")).toBeGreaterThan(secondsWithout(trial, "vm")!);
  });

  test("a guest goes on during a live migration", () => {
    const text = guest.replace("meta", "meta allow-migrate=true").replace("50:", "1000:");
    const trial = trialOf(clusterOf(text), "power", "alpha");
    expect(trial.outages).toHaveLength(2);
    expect(trial.outagesAfter).toEqual([]);
  });

  test("a bundle and the primary in it are services", () => {
    const cluster = clusterOf(`primitive db ocf:pacemaker:Stateful ${MONITOR} role=Promoted
bundle box podman image=db replicas=2 promoted-max=1 network control-port=3122 primitive db
bundle plain podman image=cache\n`);
    expect(cluster.services.toSorted()).toEqual(["box", "db", "plain"]);
    const trial = trialOf(cluster, "service", "db");
    expect(trial).toMatchObject({ ...ALL_RUN, doubled: [], outages: [{ service: "db" }] });
    expect(secondsWithout(trialOf(cluster, "service", "plain"), "plain")).toBeLessThan(62);
  });
});

describe("tickets", () => {
  const text = `${THREE_NODES}${WEB}rsc_ticket needs site: web loss-policy=fence\n`;

  test("without a status the site holds them, also after a power cut", () => {
    const cluster = rehearsedCluster(cibOf(text));
    expect(assumed(cluster, "tickets")).toContain("holds site");
    expect(secondsWithout(trialOf(cluster, "all", ""), "web")).toBeLessThan(60);
  });

  test("otherwise the status decides", () => {
    const idleWith = (tickets: readonly string[]) =>
      new Stage(rehearsedCluster(runningCib(text, { tickets })), 1).idle;
    expect(idleWith(["site"])).toEqual(ALL_RUN);
    expect(idleWith([]).neverStarted).toMatchObject([{ service: "web", kind: "ticket" }]);
  });
});

describe("attributes of agents", () => {
  const guarded = (name: string, limit = "lte 0") =>
    `${WEB}location guard web rule -inf: not_defined ${name} or ${name} ${limit}\n`;

  test.each([
    ["ocf:lustre:healthLNET params host_list=a multiplier=1001", "pingd", "lte 0", "1001"],
    ["ocf:lustre:healthLUSTRE", "lustred", "lte 0", "1"],
    ["ocf:heartbeat:ethmonitor params interface=ib0", "ethmonitor-ib0", "ne 1", "1"],
    ["ocf:pacemaker:SysInfo", "root_free", "lt 500", "500"],
    ["ocf:site:Probe params attribute=link", "link", "ne up", "up"],
  ])("%s sets %s, and the report says so", (agent, name, limit, value) => {
    const cluster = clusterOf(`primitive p ${agent}\nclone ps p\n${guarded(name, limit)}`);
    expect(assumed(cluster, "attributes-assumed")).toContain(`p sets ${name}=${value}`);
    expect(new Stage(cluster, 1).idle).toEqual(ALL_RUN);
  });

  test("an agent sets them only where it runs", () => {
    const ping =
      "primitive p ocf:pacemaker:ping params host_list=a\nlocation only p rule -inf: #uname ne alpha\n";
    const { missing } = trialOf(clusterOf(ping + guarded("pingd")), "power", "alpha");
    expect(missing.map(({ service }) => service)).toEqual(["p", "web"]);
  });

  test("the status counts before any assumption", () => {
    const text = `${THREE_NODES}primitive p ocf:pacemaker:ping params host_list=a\nclone ps p\n${guarded("pingd")}`;
    const attributes = { alpha: { pingd: "1" }, beta: { pingd: "0" } };
    const { missing } = trialOf(
      rehearsedCluster(runningCib(text, { attributes })),
      "power",
      "alpha",
    );
    expect(missing).toMatchObject([{ service: "web", constraints: ["guard"] }]);
  });

  test("some follow the role of their resource", () => {
    const cluster =
      clusterOf(`primitive hana ocf:suse:SAPHana params SID=HA1 ${MONITOR} role=Promoted
clone hanas hana meta promotable=true\n${WEB}location guard web rule -inf: hana_ha1_clone_state ne PROMOTED
location first hanas rule role=Promoted 50: #uname eq alpha\n`);
    const trial = trialOf(cluster, "power", "alpha");
    expect(secondsWithout(trial, "web")).toBeGreaterThan(secondsWithout(trial, "hana")!);
  });

  test("what an unknown agent may set gets no verdict, and what nothing sets is a mistake", () => {
    const idleWith = (agent: string) =>
      new Stage(clusterOf(`primitive p ${agent}\nclone ps p\n${guarded("rack")}`), 1).idle;
    const unknown = idleWith("ocf:site:Probe");
    expect(unknown).toMatchObject({ neverStarted: [], unsimulated: [{ service: "web" }] });
    expect(unknown.unsimulated[0]?.reason).toContain(
      "rack, which no node has, but which p may set",
    );
    expect(idleWith("ocf:heartbeat:Dummy").neverStarted).toMatchObject([{ service: "web" }]);
  });
});

describe("promotion scores", () => {
  test("a copy that is unfit in the real cluster does not take over", () => {
    const attributes = { alpha: { "master-db": "150" }, beta: { "master-db": "-INFINITY" } };
    const cluster = rehearsedCluster(runningCib(THREE_NODES + DB, { attributes }));
    expect(trialOf(cluster, "power", "alpha").missing).toMatchObject([{ service: "db" }]);
  });

  test("permanent scores do not bring the old primary back", () => {
    const nodes = THREE_NODES.replace(/^node (\d).*/gm, "$& attributes master-db=9$1000");
    const trial = trialOf(rehearsedCluster(runningCib(nodes + DB)), "power", "gamma");
    expect(secondsWithout(trial, "db")).toBeLessThan(15);
    expect(trial.outagesAfter).toEqual([]);
  });

  test("a service without a primary is not said to be stopped", () => {
    const { idle } = new Stage(rehearsedCluster(runningCib(THREE_NODES + DB)), 1);
    expect(idle).toMatchObject({ ...ALL_RUN, neverPromoted: [{ service: "db" }] });
  });
});

describe("fence devices", () => {
  const nodes = THREE_NODES.replace(/^primitive power.*\n/m, "");
  const boards = ["alpha", "beta", "gamma"]
    .map((node) => `primitive bmc-${node} stonith:fence_ipmilan params pcmk_host_list=${node}\n`)
    .join("");
  const strip = (more = "") =>
    `primitive strip stonith:fence_apc_snmp params pcmk_host_map="alpha:1;beta:2;gamma:3" ${more}\n`;
  const afterPowerCut = (devices: string, fault = "power") =>
    trialOf(rehearsedCluster(cibOf(nodes + devices + ON_ALPHA)), fault, "alpha");

  test("a board dies with its host, and only then", () => {
    const missing = [{ service: "web", kind: "not-fenced" }];
    expect(afterPowerCut(boards)).toMatchObject({ missing, deadDevices: ["bmc-alpha"] });
    expect(afterPowerCut(boards, "freeze")).toMatchObject({ missing: [], deadDevices: [] });
  });

  test("DLM is of no use while a lost node cannot be fenced", () => {
    const text = `${nodes}${boards}primitive dlm ocf:pacemaker:controld\nclone dlms dlm\n`;
    expect(trialOf(rehearsedCluster(cibOf(text)), "power", "alpha")).toMatchObject({
      outages: [{ service: "dlm", until: undefined }],
      missing: [{ service: "dlm", kind: "not-fenced" }],
    });
  });

  test("nor are a cluster file system and its application, while an address still works", () => {
    const text = `${nodes}${boards}primitive dlm ocf:pacemaker:controld
primitive gfs ocf:heartbeat:Filesystem params device=/dev/disk/by-id/a directory=/srv fstype=gfs2
primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9
primitive app ocf:heartbeat:Dummy
group all dlm gfs ip app
clone alls all\n`;
    const { missing } = trialOf(rehearsedCluster(cibOf(text)), "power", "alpha");
    expect(missing.map(({ service }) => service)).toEqual(["dlm", "gfs", "app"]);
  });

  test("a primary that is lost with its board waits for fencing", () => {
    const text = `${nodes}${boards}primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true\n`;
    const cluster = rehearsedCluster(cibOf(text));
    const missing = ["alpha", "beta"].flatMap((node) => trialOf(cluster, "power", node).missing);
    expect(missing).toMatchObject([{ service: "db", kind: "not-fenced" }]);
  });

  test("a second level helps, once the board has been given up", () => {
    const trial = afterPowerCut(`${boards}${strip()}fencing_topology alpha: bmc-alpha strip\n`);
    expect(secondsWithout(trial, "web")).toBeGreaterThan(20);
  });

  test("the agent's own delay counts", () => {
    const [plain, delayed] = ["", "delay=30"].map((more) =>
      secondsWithout(afterPowerCut(strip(more)), "web"),
    );
    expect(delayed! - plain!).toBeCloseTo(30, -1);
  });

  test("an agent can have its own words for the actions", () => {
    const trial = afterPowerCut(
      strip("pcmk_reboot_action=cycle pcmk_monitor_action=stat"),
      "freeze",
    );
    expect(trial).toMatchObject({ missing: [], doubled: [], fenced: [{ node: "alpha" }] });
  });

  test("of two nodes, the one whose device has the delay survives", () => {
    const text = (late: string) =>
      `node 1: alpha\nnode 2: beta\n${WEB}${["alpha", "beta"]
        .map(
          (node) =>
            `primitive off-${node} stonith:fence_virsh params pcmk_host_list=${node} delay=${node === late ? 15 : 0}\n`,
        )
        .join("")}`;
    const fenced = (late: string) =>
      trialOf(rehearsedCluster(cibOf(text(late))), "network", "alpha").fenced;
    const isBetaFenced = (late: string) => fenced(late).some(({ node }) => node === "beta");
    expect([isBetaFenced("alpha"), isBetaFenced("beta")]).toEqual([true, false]);
  });

  test.each(["fence_kdump", "external/ssh"])("%s cannot fence a host without power", (agent) => {
    const trial = afterPowerCut(
      `primitive weak stonith:${agent} params pcmk_host_list="alpha beta gamma"\n`,
    );
    expect(trial).toMatchObject({ missing: [{ service: "web" }], deadDevices: ["weak"] });
  });

  test("sbd resets a host that has frozen", () => {
    const trial = afterPowerCut("primitive disks stonith:fence_sbd\n", "freeze");
    expect(trial).toMatchObject({ missing: [], doubled: [], fenced: [{ node: "alpha" }] });
    expect(secondsWithout(trial, "web")).toBeGreaterThan(10);
  });
});

test("a quorum device decides against the node that is cut off", () => {
  const listed = [1, 2].map(
    (id) => `  node {\n    ring0_addr: 10.0.0.${id}\n    nodeid: ${id}\n  }\n`,
  );
  const conf = `totem {\n  version: 2\n  cluster_name: c\n  transport: udpu\n}\nnodelist {\n${listed.join("")}}
quorum {\n  provider: corosync_votequorum\n  device {\n    model: net\n    votes: 1\n    net {\n      host: q\n      algorithm: ffsplit\n    }\n  }\n}\n`;
  const text = THREE_NODES.replace("node 3: gamma\n", "") + ON_ALPHA;
  const cluster = rehearsedCluster(cibOf(text), { config: ringConfig(conf, "corosync.conf") });
  expect(trialOf(cluster, "network", "alpha")).toMatchObject({
    fenced: [{ node: "alpha" }],
    missing: [],
  });
});

describe("the start", () => {
  test("services begin where they really run, also if the cluster would not start them", () => {
    const running = runningCib(`${THREE_NODES}${WEB}location home web 50: gamma\n${DB}`, {
      attributes: { beta: { "master-db": "10" } },
    });
    const cluster = rehearsedCluster(changed(running, "property maintenance-mode=true"));
    const trial = trialOf(cluster, "power", "gamma");
    expect(trial).toMatchObject({
      ...ALL_RUN,
      missing: [{ service: "web" }],
      winners: { db: ["alpha", "beta"] },
    });
  });

  test("without a status, nothing is known about what the cluster does not manage", () => {
    const { idle } = new Stage(clusterOf(`${WEB}property maintenance-mode=true\n`), 1);
    expect(idle).toMatchObject({ ...ALL_RUN, unsimulated: [{ service: "web" }] });
  });
});

test("the report names the services whose failure the real cluster notices sooner", () => {
  const units = `primitive db systemd:db ${MONITOR}\nprimitive unwatched systemd:other\n`;
  expect(assumed(clusterOf(WEB + units), "regular-monitors")).toStartWith("A failure of db waits");
  expect(assumed(clusterOf(WEB), "regular-monitors")).toBeUndefined();
});
