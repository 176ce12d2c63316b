/**
 * A cluster of two lab hosts that has done a little of everything, and what its tools and its web server answer. The fixtures refer to these
 * lines, so add to them and change nothing.
 */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { allOnline, clusterOf, startNodes } from "../e2e/cluster.ts";
import { Lab, ROOT, until } from "../e2e/hosts.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { Facts } from "./facts.ts";
import { inBothFormats, noteCommand, noteEnd } from "./invocations.ts";
import { noteOutput } from "./shapes.ts";

export const HOST = "server6";
export const DISK = "/run/sbd-disk";
const WAIT_MS = 60_000;

/** Works with hosts on which no daemon runs yet. Everything in this checkout, and so the built release, is at the same path there. */
export async function withLab<T>(hosts: number, work: (lab: Lab) => Promise<T>): Promise<T> {
  const ring = ["--form=nodelist", "--transport=knet", "--secauth"];
  const disk = new SharedDisk();
  let lab: Lab | undefined;
  try {
    // In a worktree, node_modules can be a link out of the checkout.
    const folders = [ROOT, realpathSync(join(ROOT, "node_modules")), disk.folder];
    const binds = folders.map((folder) => `--bind=${folder}`);
    lab = Lab.open(`releases${process.pid}`, String(hosts), ...ring, ...binds);
    await lab.must(HOST, `ln -s ${disk.path} ${DISK}`);
    return await work(lab);
  } finally {
    lab?.down();
    disk.remove();
  }
}

/** Installs a program with its own `install`, in the place of the lab's. */
export async function install(lab: Lab, host: string, program: string): Promise<void> {
  await lab.must(
    host,
    `${shellQuote(program)} install --sysv --prefix /opt/installed &&
    for tool in /opt/quorate/bin/*; do ln -sfn /opt/installed/lib/quorate/quorate $tool; done`,
  );
}

/** Repeats a command until it succeeds. */
export async function succeeds(lab: Lab, line: string): Promise<void> {
  const look = async () => ((await lab.sh(HOST, line)).exit === 0 ? true : undefined);
  await until(line, WAIT_MS, look, () => clusterOf(lab));
}

const CONFIGURATION = `property stonith-enabled=false cluster-name=sample
rsc_defaults resource-stickiness=100
primitive web ocf:pacemaker:Dummy params fake="it's Müller & <Söhne>" op monitor interval=60s
primitive db ocf:pacemaker:Stateful op monitor interval=60s role=Promoted op monitor interval=61s role=Unpromoted
clone dbs db meta promotable=true
primitive off ocf:pacemaker:Dummy meta target-role=Stopped
location web-home web 10: server6
order db-first Optional: dbs:promote web:start
commit`;

/** What administrators do. Each step leaves files behind. */
const STEPS: readonly string[] = [
  "crm node attribute server7 set rack 4",
  "crm_shadow --batch --create spare && CIB_shadow=spare crm_attribute --name cluster-delay --update 77s",
  "printf 'options\\neditor cat\\nsort-elements no\\ncheck-mode relaxed\\nsave\\n' | crm",
  "attrd_updater --name load --update 3",
  "corosync-quorumtool -e 3",
  "crm_resource --fail -r web -N server6",
  "crm_resource --wait",
  "crm configure primitive power stonith:fence_lab op monitor interval=60s",
  "cibsecret set off fake hidden",
  "printf 'history\\ndetail 1\\nexclude noise\\nsession save night\\n' | crm",
  `sbd -d ${DISK} -1 7 create && sbd -d ${DISK} allocate server6`,
  "quorate web token add script --change > /root/token",
];

/** Starts the cluster and works with it. */
export async function live(lab: Lab): Promise<void> {
  for (const host of lab.hosts) {
    await lab.must(
      host,
      "sed -i 's/^quorum {/&\\n\\texpected_votes_tracking: 1/' /etc/corosync/corosync.conf",
    );
  }
  // One after the other: the history has no record of members that have all been there from its beginning.
  await startNodes(lab, [HOST]);
  await succeeds(lab, `crm_mon -1 | grep 'Online:.* ${HOST}'`);
  await startNodes(
    lab,
    lab.hosts.filter((host) => host !== HOST),
  );
  await allOnline(lab, HOST);
  await lab.must(HOST, `crm configure <<'END'\n${CONFIGURATION}\nEND`);
  await succeeds(
    lab,
    "crm_resource --locate -r web | grep server6 && crm_mon -1 | grep -E 'Promoted|Masters'",
  );
  for (const line of STEPS) await lab.must(HOST, line);
  await lab.must(HOST, "crm_resource --wait && crm configure property batch-limit=9");
}

const COMMANDS: readonly string[] = [
  "stonith_admin --confirm gone",
  ...inBothFormats([
    "crm_mon -1 --include=all",
    "crm_node --list",
    "crm_node --name",
    "crm_node --quorum",
    "crm_node --partition",
    "crm_node --cluster-id",
    "crmadmin --nodes",
    "crmadmin --dc_lookup",
    "crmadmin --status server6",
    "crmadmin --pacemakerd",
    "attrd_updater --query --name load",
    "stonith_admin --history '*'",
    "stonith_admin --last gone",
    "stonith_admin --list-registered",
  ]),
  "quorate explain web --output-as=json",
  "quorate check --output-as=json",
  "quorate history --number=10000 --output-as=json",
  "quorate rehearse --faults=power --minutes=1 --max-outage=1s --output-as=json",
  "quorate protocol --output-as=json",
  "corosync-quorumtool -s",
  "corosync-cfgtool -s",
  "corosync-cpgtool",
  "corosync-cmapctl -g totem.cluster_name",
  ...inBothFormats([
    "attrd_updater --query --name nothing",
    "crm_resource --cleanup -r nothing",
    "crm_resource --restart -r off",
    "stonith_admin --query nothing",
  ]),
];

/** GET, or POST with a body. */
const REQUESTS: readonly (readonly [path: string, body?: object])[] = [
  "openapi.json",
  "state",
  "session",
  "configuration",
  "agents",
  "agents/ocf:pacemaker:Dummy",
  "history",
  "history/versions",
  "history/versions/0.2",
  "history/difference?from=0.2",
  "log",
  "why/off",
  "nodes",
  "check",
  "nothing",
]
  .map((name) => [`/api/${name}`])
  .concat([
    ...["/metrics", "/health", "/ready", "/resource/web", "/resource/off"].map((path) => [path]),
    ["/api/plan", { commands: ["crm configure primitive more ocf:pacemaker:Dummy"] }],
    ["/api/preview", { command: "crm resource stop web" }],
    ["/api/what-if", { standby: ["server6"] }],
    ["/api/run", { command: "crm resource stop off" }],
    ["/api/login", { user: 1 }],
    ["/api/logout", {}],
  ]);

/** Calls that fail, with what curl needs besides. Programs tell them apart by their status. */
const FAILING_REQUESTS: readonly (readonly [path: string, options?: string])[] = [
  ["/api/run", `-d '{"command":"crm resource stop nothing"}'`],
  ["/api/run", `-d '{"command":"nothing"}'`],
  ["/api/run", "-d '{'"],
  ["/api/preview", `-d '{"command":"crm resource stop nothing"}'`],
  ["/api/plan", `-d '{"commands":["crm configure nothing"]}'`],
  ["/api/commit", `-d '{"text":"","id":"0.1-x"}'`],
  ["/api/what-if", `-d '{"standby":["nothing"]}'`],
  ["/api/login", `-d '{"user":"nobody","password":"wrong"}'`],
  ["/api/state", "-X DELETE"],
  ["/api/state", "-H 'Origin: null'"],
  ["/api/why/nothing"],
  ["/api/nodes/nothing"],
  ["/api/resources/nothing"],
  ["/api/agents/ocf:pacemaker:nothing"],
  ["/api/history/versions/9.9"],
  ["/resource/nothing"],
  ["/resource/web?role=nothing"],
  ["/resource/web?role=promoted"],
];

export const CURL = 'curl -s -H "Authorization: Bearer $(cat /root/token)"';
export const SITE = "http://127.0.0.1:7630";

/** Starts the web server, with disks to tell about. DRBD needs a module of the kernel, so a stored answer of its tool stands for it. */
export async function startWeb(lab: Lab): Promise<void> {
  await lab.must(
    HOST,
    `mkdir -p /var/programs /etc/default /run/drbd/splitbrain
    touch /run/drbd/splitbrain/drbd-split-brain-detected-r0-0
    echo SBD_DEVICE=${DISK} > /etc/default/sbd
    printf '#!/bin/sh\\ncat "%s"' ${shellQuote(join(ROOT, "test/lib/features/web/metrics/drbd.json"))} > /var/programs/drbdsetup
    chmod +x /var/programs/drbdsetup
    (PATH=/var/programs:$PATH setsid quorate web --without-tls > /var/log/web.log 2>&1 < /dev/null &)`,
  );
  await succeeds(lab, `${CURL} -f ${SITE}/health`);
}

async function noteRequests(facts: Facts, lab: Lab): Promise<void> {
  await startWeb(lab);
  for (const name of ["drbd_resources", "sbd_timeouts"]) {
    await succeeds(lab, `${CURL} ${SITE}/metrics | grep ^ha_cluster_${name}`);
  }
  const note = async (section: string, command: string) => {
    const { stdout, stderr } = await lab.sh(HOST, `${command} -w '%{stderr}%{http_code}'`);
    facts.about(section)("status", stderr);
    noteOutput(facts.about(section), stdout);
  };
  for (const [path, body] of REQUESTS) {
    const data = body === undefined ? "" : `-d '${JSON.stringify(body)}'`;
    await note(
      `${body === undefined ? "GET" : "POST"} ${path}`,
      `${CURL} ${data} '${SITE}${path}'`,
    );
  }
  for (const [path, options = ""] of FAILING_REQUESTS) {
    await note(`failing: ${path} ${options}`.trim(), `${CURL} ${options} '${SITE}${path}'`);
  }
  await note("failing: /api/state without a login", `curl -s ${SITE}/api/state`);
}

const APPLIED = [
  "primitive hook ocf:quorate:Hook params on_start=true",
  "primitive alive ocf:quorate:HealthCheck params script=/bin/true attribute=alive op monitor interval=60s",
  'primitive broken ocf:quorate:HealthCheck params script="/bin/ls /nothing" op start timeout=5s',
].map((line) => `'${line}'`);

/**
 * These commands change the cluster, so they follow all other questions. They leave a service, the cause of
 * a failure, a ticket, the result of `check standby`, a turn of `maintain`, a comment, an alert, the layout of `show` and a cleanup behind.
 */
const CHANGES: readonly string[] = [
  "corosync-quorumtool -e 2",
  "quorate failover",
  "quorate failover never",
  "quorate failover 12s",
  "quorate service add www --address 172.25.12.100 --stateless --accept-split --dry-run",
  "quorate service add www --address 172.25.12.100 --stateless --accept-split",
  "quorate service add web --address 172.25.12.101",
  "quorate service test www",
  "quorate service test nothing",
  "quorate service add brief --address 172.25.12.102 && quorate service remove brief",
  "quorate service remove nothing",
  "quorate service list --output-as=json",
  "quorate service list nothing",
  "quorate service add www --address 172.25.12.100 --stateless --accept-split --if-needed",
  "quorate service add www --address 172.25.12.103 --if-needed",
  "quorate service set www --add --address 172.25.12.103 --dry-run",
  "quorate service set www",
  "quorate service set nothing",
  "quorate service add brief --address 172.25.12.102 --stateless --accept-split && quorate service remove brief",
  "quorate service move www && quorate service restart www",
  "quorate service stop www && quorate service move www",
  "quorate service start www",
  "quorate service start nothing",
  "quorate status --output-as=json",
  "quorate status www --output-as=json",
  "quorate status nothing",
  "quorate export",
  "quorate invite --cancel",
  `crm configure save /root/all.crm && printf '%s\\n' ${APPLIED.join(" ")} >> /root/all.crm`,
  "quorate apply --check --output-as=json /root/all.crm",
  "quorate apply --yes --output-as=json /root/all.crm",
  "quorate apply --check /root/all.crm",
  "crm_ticket --grant --force -t gold && crm_resource --wait",
  "quorate explain broken --output-as=json",
  `${CURL} ${SITE}/api/why/broken`,
  "quorate check standby --output-as=json",
  // Each turn would wait a minute for the monitors of its replicas.
  "crm --wait resource stop dbs",
  "quorate maintain --done nothing",
  "quorate maintain --force --timeout=2min -- true",
  "quorate maintain --force --timeout=2min -- false",
  "quorate maintain --timeout=2min",
  `${CURL} ${SITE}/metrics`,
  `${CURL} ${SITE}/api/check`,
  "quorate maintain --done --timeout=2min",
  "quorate maintain --force --timeout=2min",
  ...inBothFormats(["crm_mon -1 --inactive"]),
  "quorate history --number=20000 --output-as=json",
  "quorate check --takeovers",
  "quorate service set www --force --without-quorum",
  "printf '# Why it is off\\nprimitive noted ocf:pacemaker:Dummy meta target-role=Stopped\\n' | crm configure load update -",
  "crm configure alert chat /usr/share/pacemaker/alerts/alert_webhook.sh.sample attributes webhook_format=slack select fencing",
  "crm options text-layout 4.4.1",
  "corosync-cmapctl -m stats -g stats.quorate.listened_ms",
  "crm resource cleanup web server6",
  // A start fails after the standby check, and expires. It is then a failure of the past.
  "crm resource cleanup broken && crm_resource --wait",
  "crm resource stop broken && crm resource meta broken set failure-timeout 1s && sleep 3 && crm_resource --wait",
  "quorate explain --output-as=json broken",
  // In this copy, the service's own constraint bans it from every node.
  `cibadmin -Q | sed '/<nvpair.* name="www-carrier"/s/value="[^"]*"/value="0"/' > /root/unplugged.xml`,
  "quorate explain www -x /root/unplugged.xml --output-as=json",
  "corosync-quorumtool -e 3",
];

/** Asks a cluster that `live` has started. */
export async function observeCluster(lab: Lab): Promise<Facts> {
  const facts = new Facts();
  for (const line of COMMANDS) noteCommand(facts, line, await lab.sh(HOST, line));
  await noteRequests(facts, lab);
  for (const line of CHANGES) noteEnd(facts, line, await lab.sh(HOST, line));
  return facts;
}
