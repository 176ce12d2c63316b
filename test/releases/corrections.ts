/**
 * Where today's program differs from the latest release on purpose (README.md "Differences"). Both lists are emptied after each release.
 * What any release has stored must still open, so nothing here excuses that.
 */

interface Intended {
  /** What users gain, which wrong result was corrected, or why the release's manual does not promise it, as for wording or an inner function. */
  readonly reason: string;
  /** If a program that follows the release's manual breaks: words of its step under "Before you upgrade" in CHANGELOG.md. */
  readonly step?: string;
}

export interface Correction extends Intended {
  /** The release's test file, below test/. */
  readonly file: string;
  /** The whole titles, as the run prints them. Each must fail. */
  readonly tests: readonly string[];
}

export interface CorrectedFact extends Intended {
  /** Matches the line of the failure: `SECTION | KEY | lost: WORDS`. */
  readonly lost: RegExp;
}

const moved = (from: string, to: string, names: string): Record<string, string> =>
  Object.fromEntries(names.split(/\s+/).map((name) => [`${from}/${name}.ts`, `${to}/${name}.ts`]));

const inManager = (folder: string, names: string): Record<string, string> =>
  Object.fromEntries(
    names
      .split(/\s+/)
      .map((name) => [`lib/pacemaker/manager/${name}`, `lib/pacemaker/manager/${folder}/${name}`]),
  );

/** Where source files are today that those tests import. */
export const MOVED_FILES: Readonly<Record<string, string>> = {
  "lib/findings": "lib/diagnosis/findings",
  "lib/pacemaker/explain": "lib/diagnosis/explain",
  "lib/control/forecast": "lib/diagnosis/forecast",
  ...moved("lib/pacemaker/render", "lib/diagnosis/explain/text", "causes explanation hints whole"),
  ...moved("lib/control/command", "lib/host", "conf-file named-nodes status-in"),
  ...moved(
    "lib/control/command",
    "lib/diagnosis/command",
    `absent-nodes cluster-facts live-survival past-failures past-findings ring-knowledge risks
    standby-result start-trouble survival-findings ties why`,
  ),
  ...inManager(
    "values",
    `agent-result.ts api.ts api clock.ts files.ts gates.ts growing-pause.ts identity
    message-codec.ts message-fields.ts messages.ts round-messages.ts settings.ts shared-work.ts
    shutdown-locks.ts start-state.ts status-section.ts timers-file.ts times.ts votes.ts`,
  ),
  ...inManager(
    "members",
    `activity.ts context.ts group-port.ts membership.ts operations parse.ts standings
    timekeeper.ts`,
  ),
  ...inManager(
    "replication",
    `backlog.ts cib claims containment.ts dampening.ts handover.ts isolation.ts protocol
    quorum.ts remote replicated-state.ts ring-client.ts round.ts silence.ts staleness.ts`,
  ),
  ...inManager(
    "node",
    `agent-edits.ts alerts.ts executor fencer recorder.ts service-news.ts takeover-news.ts
    watchdog.ts watching`,
  ),
  ...inManager("decisions", `controller departure.ts doubts parts.ts`),
  ...inManager(
    "wiring",
    `abandoned-stops.ts attribute-handler.ts carrier-edits.ts connections executor-port.ts
    inbox.ts instruction-handler.ts message-handler.ts pacemakerd.ts pair-services.ts replica.ts
    spare-watchdog.ts withdrawal.ts`,
  ),
  "lib/pacemaker/manager/services": "lib/pacemaker/manager/wiring/ipc",
};

/** The tests of the latest release that today's program may fail (`npm run test:hosts -- compat:`). */
export const CORRECTIONS: readonly Correction[] = [
  {
    file: "lib/shell/host-port.test.ts",
    tests: ["comments in Windows-1252 keep their text"],
    reason:
      "A guess at the encoding stored other characters without a word; now there is a warning.",
    step: "A comment in a script is not read as Windows-1252",
  },
  {
    file: "lib/features/join/command/change-lead.test.ts",
    tests: ["the first lead, if the node does not stop"],
    reason:
      "`quorate remove` waits 20 minutes for a stop, since the job of a timer is ended after 15.",
  },
  {
    file: "lib/features/join/command/new-member.test.ts",
    tests: [
      "a host joins, and it is refused in the end",
      "a host joins, and its settings cannot be written",
      "a host joins, and an interrupted join has not",
    ],
    reason:
      "Their stand-in for the host lacks an inner function, with which a failed join removes the secrets.",
  },
  {
    file: "lib/features/join/command/services.test.ts",
    tests: ["the wait for 1 nodes ends after 90 s", "the wait for 2 nodes ends after 90 s"],
    reason: "Their scripted clock also counts the pauses with which the start is now watched.",
  },
  {
    file: "lib/features/service/command/second-day.test.ts",
    tests: [
      "after crm resource maintenance www on, explain, check and the guide all say: crm resource maintenance www off",
      "after crm resource unmanage www, explain, check and the guide all say: crm resource manage www",
      "after crm maintenance on, explain, check and the guide all say: crm maintenance off",
      "after crm resource ban www server6, explain, check and the guide all say: crm resource clear www",
      "after crm node standby server6, explain, check and the guide all say: crm node online server6",
    ],
    reason:
      "They read the field `command` of an inner type, which now has the command's words. The JSON of `explain` still has it.",
  },
  {
    file: "lib/features/web/system/accounts.test.ts",
    tests: [
      'root with the password "right" gets 200',
      'hacluster with the password "right" gets 200',
      'anna with the password "right" gets 200',
      'bela with the password "right" gets 403',
      'cleo with the password "right" gets 403',
      'haclient with the password "right" gets 403',
      'unknown with the password "right" gets 403',
      'root with the password "wrong" gets 401',
      'bela with the password "wrong" gets 401',
      'the token "quorate_root" acts as {"name":"root","groups":["root"],"canChange":true}',
      'the token "quorate_anna" acts as {"name":"anna","groups":["staff","haclient"],"canChange":false}',
      'with the new groups ["staff"], a login is 29999 ms later that of "anna"',
      'with the new groups ["staff"], a login is 30000 ms later that of undefined',
      'with the new groups ["staff"], a login is -30000 ms later that of undefined',
      "with the new groups undefined, a login is 30000 ms later that of undefined",
      'with the new groups ["haclient"], a login is 30000 ms later that of "anna"',
      "a logout, the next login and the removal of a token each end a secret and its streams",
      "after five wrong passwords, the right one gets 429",
      "after five right passwords, the right one gets 200",
    ],
    reason:
      "Their stand-in for the accounts lacks an inner function, with which a login ends when its password changes.",
  },
  {
    file: "lib/manual/findings-page.test.ts",
    tests: ["the manual has each id of the rules once, and no other"],
    reason: "It looks for the ids in folders whose files have moved.",
  },
  {
    file: "lib/pacemaker/explain/remedies.test.ts",
    tests: [
      "the remedies for a node let the resource run there: > one of two bans",
      "the remedies for a node let the resource run there: > standby",
      "the remedies for a node let the resource run there: > maintenance",
      "the remedies for a node let the resource run there: > an offline node",
      "the remedies for a node let the resource run there: > standby until the node restarts",
      "the remedies for a node let the resource run there: > standby after a failure",
      "the remedies for a node let the resource run there: > a shutdown lock",
      "the remedies for a node let the resource run there: > a lost node",
      "the remedies for a node let the resource run there: > failures, and a ban that would remain",
      "the remedies for a node let the resource run there: > an agent that is not installed",
      "the remedies for a node let the resource run there: > a resource that must not be on the same node",
      "the remedies for a node let the resource run there: > a resource that is going to be on the same node",
      "the remedies for a node let the resource run there: > a resource that has to be with another one",
      "the remedies for a node let the resource run there: > an earlier move of the dependent",
      "the remedies for a node let the resource run there: > an earlier move of a dependent",
      "the remedies for a node let the resource run there: > an earlier move, which the new one replaces",
      "the remedies for a node let the resource run there: > a mandatory location",
      "the remedies for a node let the resource run there: > a failure of something that has to be with it",
      "the remedies for a node let the resource run there: > a failure of another member of the group",
      "the remedies for a node let the resource run there: > an offline node in standby, for a resource that follows a clone",
      "the remedies for a node let the resource run there: > standby, maintenance, no permission and no capacity",
      "the remedies for a node let the resource run there: > a failure on another node that stops it everywhere",
      "the remedies for a node let the resource run there: > such a failure of a member, whose group still runs in part",
      "the remedies for a node let the resource run there: > exclusive discovery",
      "the remedies for a node let the resource run there: > a ticket",
      "the remedies for a node let the resource run there: > a ticket in standby",
      "the remedies for a node let the resource run there: > capacity",
      "the remedies for a node let the resource run there: > the number of instances",
      "the remedies for a node let the resource run there: > an asymmetric cluster",
      "the remedies for a node let the resource run there: > a better node",
      "the remedies for a node let the resource run there: > an equal node",
      "the remedies for a node let the resource run there: > a negative score",
      "the remedies for an obstacle let the resource start: > target-role",
      "the remedies for an obstacle let the resource start: > the target-role of a group",
      "the remedies for an obstacle let the resource start: > stop-all-resources",
      "the remedies for an obstacle let the resource start: > maintenance of the cluster",
      "the remedies for an obstacle let the resource start: > maintenance of a resource",
      "the remedies for an obstacle let the resource start: > unmanaged",
      "the remedies for an obstacle let the resource start: > no quorum",
      "the remedies for an obstacle let the resource start: > no fence device",
      "the remedies for an obstacle let the resource start: > a lost node",
      "the remedies for an obstacle let the resource start: > a failed stop without fencing",
      "the remedies for an obstacle let the resource start: > a failure with on-fail=stop",
      "the remedies for an obstacle let the resource start: > several nodes at once",
      "the remedies for an obstacle let the resource start: > a lost ticket that freezes",
      "the remedies for an obstacle let the resource start: > orders that contradict each other",
      "the remedies for an obstacle let the resource start: > an earlier move",
      "the remedies for an obstacle let the resource start: > a node in maintenance",
      "the remedies for an obstacle let the resource start: > all nodes in standby",
      "the remedies for an obstacle let the resource start: > failures on all nodes",
      "the remedies for an obstacle let the resource start: > an order, over two steps",
      "the remedies for an obstacle let the resource start: > a colocation, over two steps",
      "the remedies for an obstacle let the resource start: > a member of its group",
      "a resource that is no longer configured stops if the cluster may stop it",
    ],
    reason:
      "They read the field `command` of an inner type, which now has the command's words. The JSON of `explain` still has it.",
  },
  {
    file: "lib/features/web/now/same-as-check.test.ts",
    tests: ["(outside of its tests)"],
    reason:
      "It imports the page's own selection of findings. The page now shows those of the check.",
  },
  {
    file: "lib/findings/selections.test.ts",
    tests: ["(outside of its tests)"],
    reason:
      "It imports the page's own selection of findings. The page now shows those of the check.",
  },
  {
    file: "cmd/quorate/history.test.ts",
    tests: ["a node that was away > gets what happened meanwhile from other hosts"],
    reason:
      "The other hosts are also asked for their fencings. The test expects the question about the absence to be the last one.",
  },
  {
    file: "lib/crm/golden.test.ts",
    tests: ["help of every level"],
    reason: "The example of a fence device keeps it off the node that it fences.",
  },
  {
    file: "lib/features/web/backend/change.test.ts",
    tests: ["who has changed the same object is told"],
    reason:
      "Changes of different values are merged, and one of the same value is a conflict. It used to overwrite the other's with a note.",
    step: "Ask again with `winner`",
  },
  {
    file: "lib/features/web/forms.test.ts",
    tests: ["(outside of its tests)"],
    reason: "It calls inner functions of the forms, which now also change and delete.",
  },
  {
    file: "cmd/overview.test.ts",
    tests: [
      "the help fits one screen, begins with init, and names only what exists",
      "quorate status is crm status, and help leads into the shell",
    ],
    reason:
      "quorate status is a command of its own, which shows the addresses and the health of services. The first test expects an inner table to lack it.",
    step: "In scripts, replace it with",
  },
  {
    file: "lib/features/service/command/reports.test.ts",
    tests: [
      "test > a dry run names the nodes that are left out",
      "test > a service that answers but has not moved is a failure",
    ],
    reason: "They expect the wording of two messages, which now name the cause.",
  },
  {
    file: "lib/features/service/command/reports.test.ts",
    tests: ["test > it visits each node and returns, with constraints that expire and are removed"],
    reason:
      "It expects the constraint to expire after four minutes, which would turn a move back while it waits for a slow stop or a timer's job.",
    step: "If a script waits four minutes for that",
  },
  {
    file: "lib/features/service/command/second-day.test.ts",
    tests: ["explain speaks of units and checks, and crm_resource keeps the ids"],
    reason: "It expects the wording of an advice, which now names quorate service move.",
  },
  {
    file: "lib/features/service/earlier-scripts.test.ts",
    tests: ["(outside of its tests)"],
    reason:
      "It imports the table of the ids of 0.3.0. Queries answer only for resources that exist, so none reports a state for an id that no command can change. Today's copy has all its other tests.",
    step: "In scripts and load balancers, replace such an id",
  },
  {
    file: "lib/control/policy.test.ts",
    tests: ["the table has all guards and callers"],
    reason: "It lists an inner table, which has two more guards.",
  },
  {
    file: "lib/control/policy.test.ts",
    tests: ["web, loses-secret: warn"],
    reason:
      "The web UI refuses a change that loses a password. It used to commit one after a note in the plan.",
    step: "counts as a mask that was edited by accident",
  },
  {
    file: "lib/crm/comments.test.ts",
    tests: ["a link stays in an export, and comes back where it was masked"],
    reason: "The key in a comment's link stays out of git.",
    step: "Expect a difference in a stored export",
  },
  {
    file: "lib/crm/configurations.test.ts",
    tests: ["a second fencing topology does not replace the first"],
    reason: "Its level names a device that does not exist, so the node could not be fenced.",
    step: "Define fence devices no later than in the commit of their `fencing_topology`",
  },
  {
    file: "lib/crm/fencing.test.ts",
    tests: [
      "unknown devices and targets in levels cause warnings, and so does deleting a device that they use",
      "an incomplete level is refused, and a resource can be called fencing",
    ],
    reason: "Their levels name a device that does not exist, so the node could not be fenced.",
    step: "Define fence devices no later than in the commit of their `fencing_topology`",
  },
  {
    file: "lib/crm/fencing.test.ts",
    tests: ["an invalid value causes a warning: action=off"],
    reason: "action=off has its effect.",
    step: "If you want reboots, run `crm resource param DEVICE delete action`",
  },
  {
    file: "lib/findings/mistakes/examples.test.ts",
    tests: [
      "cloud-token-short: the default, varied: fence_gce -> fence_aws && ring -> ring token: 29999",
      "each mistake has an id of its own, and an example",
    ],
    reason:
      "cloud-token-short compares the pause that the timers survive, since token alone no longer tells it. The release has no example of the new device-timeouts-short.",
  },
  {
    file: "lib/features/join/command/failover.test.ts",
    tests: ["3 s is refused even by force: 64: name one time, such as 3s"],
    reason: 'The message also names "default". The exit code is the same.',
  },
  {
    file: "lib/findings/mistakes/examples.test.ts",
    tests: [
      "fence-action-as-parameter: meant to keep the node off",
      "fence-action-as-parameter: meant to keep the node off, varied: nodes 2",
      "fence-action-as-parameter: meant to keep the node off, varied: add property stonith-action=off",
    ],
    reason: "action=off has its effect.",
    step: "If you want reboots, run `crm resource param DEVICE delete action`",
  },
  {
    file: "lib/features/join/command/quorum-device.test.ts",
    tests: ['it is removed from ab with "", and force false'],
    reason: "It expects a warning about services in a cluster that has none.",
  },
  {
    file: "lib/features/service/command/reports.test.ts",
    tests: ["add --dry-run > a remote node is neither asked nor counted, and gets no part"],
    reason: "It adds a service with data while fencing is off, which a split would run twice.",
    step: "Set up fencing, add `--stateless`, or pass `--force`",
  },
  {
    file: "lib/features/service/command/service.test.ts",
    tests: [
      'add > with "", it ends when the service runs',
      'add > with "--dry-run", it changes nothing: 0, Nothing was changed',
      "add > InfiniBand is worth a warning, but no refusal",
      "add > so is Open vSwitch",
      "add > a service that does not start is no success",
    ],
    reason: "They add a service with data while fencing is off, which a split would run twice.",
    step: "Set up fencing, add `--stateless`, or pass `--force`",
  },
  {
    file: "lib/features/service/command/second-day.test.ts",
    tests: ["without access rules, the message about an outage quotes the journal of a unit"],
    reason: "A journal can have secrets, and the message leaves the host.",
    step: "Read the cause with `quorate explain`",
  },
  {
    file: "lib/features/service/command/second-day.test.ts",
    tests: ["service set www --remove --address 192.0.2.10 changes nothing, and exits with 64"],
    reason: "A service that has a unit needs no address, so its last one can be removed.",
  },
  {
    file: "lib/features/web/why.test.ts",
    tests: [
      "after a failover, the first sentence says where it has failed",
      "a resource that follows another one says so",
      "a later member of a group can go where the scheduler would take the group",
      "a failure and a standby are told apart if they end differently",
      "what has failed is not shown as running",
      "of a clone, the instance that is held back is explained, and all are listed",
      "names keep their first letter at the beginning of a sentence",
      "(outside of its tests)",
    ],
    reason: "They call an inner function, which now takes the plan instead of the status.",
  },
  {
    file: "lib/features/service/command/second-day.test.ts",
    tests: ["maintain does not drain the only node that is fit"],
    reason:
      "Its stand-in for corosync has no statistics, which the release's corosync has. maintain reads in them whether the ring is encrypted.",
  },
  {
    file: "lib/shell/levels/configure.test.ts",
    tests: ["delete web l"],
    reason:
      "The refused deletion of web blocks that of its constraint, without which web could move.",
    step: "Correct the lines that `crm` names, or use `crm -F`",
  },
  {
    file: "lib/shell/levels/resource.test.ts",
    tests: ["as in crmsh: configure delete site"],
    reason: "It expects a warning for a group of one, whose deletion parts nothing.",
  },
  {
    file: "lib/tools/cib-secret.test.ts",
    tests: [
      "stash takes a value out of the configuration, agents get it, unstash puts it back",
      "a damaged file is an error, and set repairs it",
      "a secret cannot have the name of another one's digest",
    ],
    reason:
      "They take a value out of the configuration although another node cannot get it, where the resource could then not start.",
    step: "Run these commands while all nodes are online",
  },
  {
    file: "e2e/readme.test.ts",
    tests: ["a reader of the README > sees what the examples of docs/reference/rehearse.md show"],
    reason:
      "Without a corosync.conf, a rehearsal assumes the timers that a new cluster gets, and says so.",
  },
  {
    file: "e2e/trouble.test.ts",
    tests: [
      "trouble > passwords appear in no log, status, report or process list, even if an agent prints them",
      "trouble > Ctrl-C ends what waits for the cluster: the prompt returns, and no process is left",
      "trouble > with one full disk, changes succeed; its node reports the problem and catches up when there is space",
      "trouble > with two of three disks full, a change succeeds with a warning, and reaches them when there is space",
      "trouble > a damaged CIB is replaced from its backup or from other nodes, and the log reports it",
    ],
    reason:
      "The first takes a password out of the configuration although the other nodes cannot get it. The others inherit its failing resources.",
    step: "Without encryption, or with remote nodes, run `cibsecret -C set RESOURCE PARAMETER`",
  },
  {
    file: "long/failover-changes.test.ts",
    tests: [
      "quorate failover > a cluster that has never used it keeps the defaults, and sees where its time goes",
      "quorate failover > the timers shrink and grow, also in a file without a version, and nothing stops",
    ],
    reason:
      "New clusters get timers that fail over sooner, and a chosen time is divided between token and consensus as theirs is.",
    step: "New clusters get `token: 1500`",
  },
  {
    file: "long/failover-changes.test.ts",
    tests: [
      "quorate failover > the timers follow a device, and the time grows if that cannot keep it",
      "quorate failover > an interrupted change leaves a wait that covers both timers",
      "quorate failover > nothing changes while a node is down",
    ],
    reason:
      "The first leaves a pair without fencing, whose split would run a service twice. The others need the node that it adds afterwards.",
    step: "Set up fencing, keep a third vote, or give `--force`",
  },
  {
    file: "long/firewall.test.ts",
    tests: [
      "nftables > a remote node runs a service, and a node is fenced",
      "ufw > a remote node runs a service, and a node is fenced",
      "firewalld > a remote node runs a service, and a node is fenced",
    ],
    reason:
      "They expect the wording of a guess about a missing node. The check shows its records instead.",
  },
  {
    file: "long/guide.test.ts",
    tests: ["the guide > docs/migrate.md does what it says"],
    reason:
      "Its example gets a notice about a fence device that runs on its own target. The exit code stays 0.",
  },
  {
    file: "long/join.test.ts",
    tests: [
      "hosts without any configuration > a node that was removed has stopped, no longer has the key, and can join again",
      "hosts without any configuration > while a node is off, no other one is removed, but that one can be",
    ],
    reason: "They leave a pair without fencing, whose split would run a service twice.",
    step: "Set up fencing, keep a third vote, or give `--force`",
  },
  {
    file: "long/recovery.test.ts",
    tests: ["docs/troubleshooting.md > A node does not join"],
    reason:
      "It expects the wording of a guess about a missing node. The check shows its records instead.",
  },
  {
    file: "long/recovery.test.ts",
    tests: ["docs/troubleshooting.md > A node stays UNCLEAN"],
    reason:
      "It takes a password out of the configuration while a node cannot get it, where the device could then not start.",
    step: "Run these commands while all nodes are online",
  },
  {
    file: "long/service.test.ts",
    tests: [
      "quorate service > docs/first-cluster.md does what it says",
      "quorate service > a package is upgraded on each node, and its unit runs on one",
    ],
    reason:
      "The first expects the wording of a unit's guard, which now names quorate status. The second needs the failover that the first does not reach.",
  },
  {
    file: "long/standby.test.ts",
    tests: ["quorate check standby > error: nginx starts at boot"],
    reason: "The unit's guard keeps it from starting at boot, so this is a warning.",
  },
  {
    file: "lib/features/rehearse/examples.test.ts",
    tests: [
      "flawed/slow-order: the advice names the flaw and nothing else, and its commands mend it",
    ],
    reason:
      "The advice is the same, but has other seconds, since the simulated ring has the timers of a new cluster.",
  },
];

/** The facts in the fixtures of the latest release that today's program may lack. */
export const CORRECTED: readonly CorrectedFact[] = [
  {
    lost: /^GET \/api\/state \| \.concerns\[\]\.advice\[\] \| lost: note:string$/,
    reason:
      "The member is optional. A failure's concern is now the check's finding, which has that sentence in its text.",
  },
  {
    lost: /^findings \| (agent-needs-upgrade|hold-other-version) \| /,
    reason: "Only nodes of 0.3.0 and earlier could cause these findings.",
  },
  {
    lost: /^quorate service add brief .* \| exit \| /,
    reason: "A service with data could run twice without fencing.",
    step: "Set up fencing, add `--stateless`, or pass `--force`",
  },
];
