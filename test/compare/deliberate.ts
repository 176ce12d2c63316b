/**
 * The one list of the ways in which Quorate differs from the originals on purpose. docs/reference/differences.md has the main ones.
 * A fault never belongs here.
 */
import { resources } from "./deliberate-resources.ts";

export interface Deliberate {
  /** What Quorate does, and what the original does unless that is plain. */
  readonly what: string;
  readonly why: string;
  /** How a comparison sees it: `as` matches the line of the difference, and `after` the steps up to there. */
  readonly shows?: { readonly as: Pick<RegExp, "test">; readonly after?: RegExp };
}

const nodes: readonly Deliberate[] = [
  {
    what: "Without fencing, the services of a lost node are taken over only after `takeover-delay`, by default a little more than the token timeout.",
    why: "A node that is only cut off needs that time to stop them.",
    shows: { as: /^overlap .* → nothing$/, after: /^cut /m },
  },
  {
    what: "A resource with `stateless=true` can fail over after `takeover-delay`, even without a fence device, and is killed if its stop fails. Pacemaker ignores the attribute.",
    why: "An address should not need a BMC, nor turn fencing off for all other services.",
  },
  {
    what: "Without fencing, what a node could not stop when it left or was lost (unmanaged or blocked resources, and what they need) starts nowhere else until the node is back, or confirmed off.",
    why: "It would run twice.",
  },
  {
    what: "With access rules, a user without any `write` permission is refused every change, also one without effect. Long requests and costly XPaths of users under access rules are refused.",
    why: "Such a user must not be able to hold up the nodes.",
  },
  {
    what: "A pattern that could take too long cannot be used. `crm_verify` also reports an unusable `target-pattern`, and `attrd_updater` and `crm_attribute` an unusable `--pattern`.",
    why: "No pattern may hold up a plan, or silently match nothing.",
  },
  {
    what: "A side without quorum unfences nobody, and probes without that.",
    why: "A node that the others have locked out would let itself back in, while its services may still run.",
  },
  {
    what: "`crm node fence` of a node that is not online asks the fencer and waits for the result. The attribute `terminate` does not end the state `UNCLEAN` of a lost node.",
    why: "Pacemaker's scheduler takes a lost node with this attribute for fenced, although it may still be running.",
  },
  {
    what: "A node that is cut off acts at once, so it may start what has `requires=nothing` before it is fenced. In Pacemaker, it first elects a controller.",
    why: "What needs quorum has to stop there without delay.",
    shows: { as: /^overlap .*: nothing → /, after: /requires=nothing[\s\S]*\ncut \S+\n$/ },
  },
  {
    what: 'A manager that hangs is left out after about 45 s, and its node is fenced 20 s later. If it runs nothing and quorum needs its vote, fencing waits until another node is back. `crm_mon` lists such waits under "Held Back".',
    why: "One member must not hold up the others.",
  },
  {
    what: "Without fencing, whatever may be running on a node whose manager has ended without shutting down is not started elsewhere, even after a restart of all other nodes. Start its manager, stop its corosync, or use `stonith_admin --confirm`. A host that has only ever run corosync counts as a vote.",
    why: "Running twice is worse than not running.",
  },
  {
    what: "A cluster starts its services as soon as all nodes are there, or as soon as it has quorum and any other partition would stop. Pacemaker always waits for `dc-deadtime`.",
    why: "Nothing can be running on the missing nodes for long.",
  },
  {
    what: "`dc-deadtime` is never shorter than the ring's `token` and `consensus` together.",
    why: "A host that boots would fence the healthy nodes before the ring has taken it in.",
  },
  {
    what: "A transient attribute that is set for a node that is off shows in the CIB at once. Pacemaker accepts it, but does not write it.",
    why: "What was accepted can be read back.",
    shows: {
      as: /^attribute server\d (standby|#health-disk): nothing → /,
      after:
        /^(?:kill|cut|stop) (server\d)\n(?:(?!start ).*\n)*.* -N \1 -n (standby .* reboot|'#health)/m,
    },
  },
  {
    what: "Each node of the ring has the transient attribute `#quorate`.",
    why: "It says which version runs there, for upgrades.",
    shows: { as: /^attribute \S+ #quorate: nothing/ },
  },
  {
    what: "A node that is shutting down reports what it is waiting for.",
    why: "Nobody has to find the controller's log.",
  },
  {
    what: "A node under load slows down only its own operations.",
    why: "A slow start does not hold up a failover elsewhere.",
  },
  {
    what: "A node that was fenced or stopped, and runs corosync without a manager, holds up the start of services that were not probed there for 20 s. Pacemaker 2.1.5 waits until it joins.",
    why: "Its manager may never come.",
  },
  {
    what: "The times in the status, and the lifetime of a move, follow the controller's clock. Pacemaker takes some from the clocks of other hosts.",
    why: "The controller compares them with its own clock.",
  },
  {
    what: "corosync starts even if it cannot write its log file. The original does not.",
    why: "A full disk must not keep a node out of the ring.",
  },
  {
    what: "If the name of another node with a `nodeid` cannot be resolved, the ring runs without that node until it can. The original rejects corosync.conf.",
    why: "Hosts may boot before their name server.",
  },
  {
    what: "If a name in the nodelist has a loopback address and another one, the ring uses the other. The original takes the first.",
    why: "Installers map a host's name to 127.0.1.1, which no other host can reach.",
  },
  {
    what: "With a list in `auto_tie_breaker_node`, or with `last_man_standing`, at most one half wins a tie. In corosync 3.1.7, both can.",
    why: "Both would run the services.",
  },
  {
    what: "With `lms`, the server of a quorum device takes its vote from one side before it gives it to the other. With the original, both can have it for two seconds.",
    why: "Both would have quorum.",
  },
  {
    what: "The server of a quorum device gives no vote to a node that the newest corosync.conf that it has seen does not list. The original forgets a cluster with its last client.",
    why: "A host that was removed while it was off would fence the real nodes and start their services.",
  },
];

const fencing: readonly Deliberate[] = [
  {
    what: "After `stonith_admin --confirm`, services start at once. Pacemaker first waits for the end of a fencing attempt that is in progress.",
    why: "An agent can try a dead device for minutes.",
  },
  {
    what: "A node that has booted and joined again before its fence device reports success stays in the cluster. Pacemaker stops there, unless `SBD_DELAY_START` has delayed its start.",
    why: "The fencing was meant for the earlier boot, and a virtual machine boots faster than sbd's `msgwait`.",
  },
  {
    what: "If two nodes lose each other, and neither delays nor priorities decide, the one with the higher id waits for ten seconds before it fences the other.",
    why: "Otherwise both can be turned off.",
  },
  {
    what: "Fencing fails if `pcmk_host_map` gives a node no plug, an unescaped space or two entries, or with `pcmk_reboot_action=status`. Pacemaker uses an empty plug, the first word or the last entry, and takes a status as proof. A plug with colons, which Pacemaker rejects, is passed whole.",
    why: "A guess can turn off another machine, or none.",
  },
  {
    what: "A device's parameter `action` counts only as `off` or `poweroff`, and the agent then gets `off` for a reboot. Pacemaker 2 passes any value in place of `reboot` and `off`.",
    why: "With `action=status` or `action=on`, a fencing would succeed and do nothing; with `action=reboot`, a node that is to stay off would come back.",
  },
  {
    what: "After a failed `list`, a device is asked for the `status` of the node at once, not only at the next request. `list` is tried again after a minute. Plugins of cluster-glue are not asked. Pacemaker uses a list that is older than a minute if reading it again fails; Quorate does not.",
    why: "The first request can succeed, and a machine may have moved since the old list. The `status` of a plugin says nothing about a node.",
  },
  {
    what: "A watchdog or sbd counts only for a node that has said that it is guarded. Pacemaker counts on those of all nodes, even of one that it has never seen, or that has left in maintenance and switched its watchdog off.",
    why: "Such a node would keep running its services.",
  },
  {
    what: "A node that hears of its own fencing ends its resources and leaves the ring. It resets itself if they have not stopped after 10 s, unless it has only lost its disks. Pacemaker exits without stopping anything, and leaves corosync running.",
    why: "The others are about to start these resources.",
  },
  {
    what: "After `stonith-max-attempts` failures, fencing is tried again with pauses of up to two minutes. Pacemaker waits for the next recheck.",
    why: "Services stay down until it succeeds.",
  },
  {
    what: "With `no-quorum-policy=suicide`, the services of a remote node are stopped before the members fence themselves. It is fenced only if that fails or takes too long; Pacemaker 2 always fences it.",
    why: "It may have no fence device, or be of use to the side with quorum.",
  },
  {
    what: "A node that lacks the watchdog or sbd that is its only fencing gets no further service that needs fencing, and nothing is promoted there.",
    why: "Nothing could be taken over from it.",
  },
  {
    what: "If all levels of a topology fail, the cluster still waits for the watchdog of a node that has said that it is guarded. The `pcmk_host_list` of a `fence_watchdog` device excludes nodes from that.",
    why: "The node resets itself either way.",
  },
  {
    what: "A node that returns shows the history of fencing at once. In Pacemaker, it gets the history some seconds later.",
    why: "The history is part of what a node adopts when it joins.",
    shows: { as: /^status fence_event .*: nothing → .*status=success$/, after: /^start /m },
  },
  {
    what: "The fencing of a node of the ring waits for no operation in progress. With `concurrent-transitions=false`, this holds only for two nodes that lose each other.",
    why: "A slow start would put off every failover, and cancel out the delay that chooses the survivor of two.",
  },
];

const remote: readonly Deliberate[] = [
  {
    what: "Without fencing, what ran on a lost remote node is shown there and started nowhere else. Pacemaker shows it as stopped, and starts a second copy.",
    why: "Only the connection may be lost.",
  },
  {
    what: "A connection that cannot move to another node stays where it is. Pacemaker fences the remote node.",
    why: "The remote node and its services are healthy.",
  },
  {
    what: "When a connection has moved to another node, the services of the remote node are probed.",
    why: "That node has to know what runs there, to stop it if it loses quorum.",
    shows: { as: /^calls .*: nothing → probe=\d$/, after: /ocf:pacemaker:remote/ },
  },
  {
    what: "Until that probe has answered, a service that may have been active on the remote node is shown there as `Started (Monitoring)`. Pacemaker shows it as stopped.",
    why: "The probe waits for a start, stop or migration that is still in progress.",
  },
  {
    what: "The transient attributes and fail counts of a remote node are removed when it is fenced or connected again, not when its connection ends.",
    why: "Until then, its services may still be running, and `shutdown` says that nobody should connect.",
    shows: { as: /^(attribute|failures) far .*: nothing → /, after: /ocf:pacemaker:remote/ },
  },
  {
    what: "A remote host that comes back is used again, unless it was locked out of its disks.",
    why: "Otherwise somebody would have to clean up its failures.",
  },
  {
    what: "If `pacemaker-remoted` dies while a service starts or stops, the next one kills the agent and reports the service as failed. Pacemaker's daemon lets the agent continue.",
    why: "Nobody would hear its result.",
  },
  {
    what: "What runs on a guest is also known if the agent of the guest's resource reports it as promoted.",
    why: "Without fencing, Pacemaker 2.1.5 shows it as stopped and plans another start.",
  },
  {
    what: "What the host of a guest must run with never runs on that guest.",
    why: "Pacemaker alternately starts and stops such resources.",
  },
  {
    what: "If somebody stops a bundle's container, its service is stopped properly first.",
    why: "A database does not have to recover.",
  },
  {
    what: "A remote node is shown as offline until a connection is open, and as UNCLEAN if something may run there. The original shows it as online during each attempt to connect.",
    why: "The status must be true.",
  },
  {
    what: "A new connection waits until deleted ones are closed, so that a connection can be renamed. The original fences the host.",
    why: "A healthy host must not be reset.",
  },
  {
    what: "With `start-failure-is-fatal=false`, services start elsewhere after the first failed attempt to connect, unless they may be running there.",
    why: "The attempts never end.",
  },
];

const configuration: readonly Deliberate[] = [
  {
    what: "When copies of the configuration meet, the later change with quorum wins, not only the higher version.",
    why: "In Pacemaker, many changes on a node without quorum beat one change of the majority.",
  },
  {
    what: "A node with the configuration of another cluster stays out until an administrator decides.",
    why: "In Pacemaker, the higher version replaces the other.",
  },
  {
    what: "After a node has started, changes wait until it has met the others, for at most 10 s.",
    why: "Changes made alone would be lost when it meets them.",
  },
  {
    what: "The configuration is stored in `quorate.seq`. `cib.xml` and its digest follow a little later.",
    why: "A crash between `cib.xml` and its digest is not mistaken for damage.",
  },
  {
    what: "A replacement of the whole CIB that has no status section keeps the current one.",
    why: "The history of the resources must not be lost with a new configuration.",
  },
  {
    what: "Every request is checked against the access rules, and refusals are reported.",
    why: "The rules cannot be bypassed.",
  },
  {
    what: 'For a user who may not use the cluster, tools exit with 4, "permission denied". Pacemaker\'s exit with 102, "not connected".',
    why: "The user must not take the cluster for down.",
    shows: { as: /^exit: 102 → 4$/, after: /-u nobody .*\n$/ },
  },
];

const tools: readonly Deliberate[] = [
  {
    what: "`crm resource restart` restores the target role instead of setting `Started`, and fails if the resource does not stop.",
    why: "A member with a role of its own ignores the stop of its group, and a script must learn that nothing was restarted.",
  },
  {
    what: "Without a terminal, `crm resource stop`, `unmanage` and `maintenance on` for a group or clone override the settings of its members.",
    why: "crmsh reports success, and the member runs on.",
  },
  {
    what: "Some status texts are not those of Pacemaker 2.1.5: the lines `Stack` and `Last updated` say more, an error is `Error occurred`, a failed fencing has its reason, `crm_resource --list` names the node, and `crm_mon -s` puts commas between nodes. `crm resource status` prints `is NOT running` on stdout.",
    why: "Most are those of later versions of Pacemaker, and scripts for earlier releases of Quorate read them.",
  },
  {
    what: "`crm_verify -L -V` warns of a node that will be fenced, but exits with 0; Pacemaker 2.1.5 exits with 78. It also warns of `startup-fencing=false` while fencing is off.",
    why: "The exit code judges the configuration, and has done so in all releases. `crm_mon -s` and `quorate check` fail for such a node.",
    shows: { as: /^text of crm_verify -L -V \| .*Blind faith.*: nothing → shown$/ },
  },
  {
    what: '`crm_mon -s` exits with 1 while a node is offline; Pacemaker 2.1.5 prints an error, but exits with 0. The status says under "Held Back" why fencing fails, and lists each attempt.',
    why: "Nagios goes by the exit code, and a wait must have a reason.",
    shows: {
      as: /^text of (crm_mon -s \| (exit 1: nothing|exit 0: shown|stderr: Error outputting)|crm_verify -L -V \| (exit 0: nothing|exit 78: shown|.*Warnings found)|.* \| (Held Back|\* fencing of|\* to change this))|^attribute \S+ #quorate-held: .*"fencing"|^status fence_event .*failed → .*failed$/,
      after: /pcmk_host_list=server7\n[\s\S]*^kill server8$/m,
    },
  },
  {
    what: "Help texts and descriptions of options have other words.",
    why: "Quorate takes no text from the originals.",
  },
  {
    what: "Errors in the input are reported with a line or a reason.",
    why: "Administrators do not have to search.",
  },
  {
    what: "`crm configure property` sets `default-resource-stickiness`, `is-managed-default` and `default-action-timeout` in `rsc_defaults` and `op_defaults`, with a warning. Pacemaker 2.1 refuses them.",
    why: "Tutorials for 1.1 use them.",
  },
  {
    what: "`crm resource move` and `ban` take a lifetime such as `10min`. crmsh accepts that word, but makes a constraint that never ends.",
    why: "The move was meant to end.",
  },
  {
    what: "`crm maintenance action` does not start or promote one copy too many, unless you give `crm -F`. It has the cluster probe what it has started or promoted.",
    why: "A second copy can corrupt data, and no monitor would find it in maintenance mode.",
  },
  {
    what: "`crm_resource --force-start`, `--force-stop` and `--force-check` also work for systemd units, which Pacemaker 2.1 refuses.",
    why: "A unit can be tried like any other resource.",
  },
  {
    what: "For `attrd_updater --query`, an attribute that was deleted on all nodes does not exist. Pacemaker prints an empty value until it restarts.",
    why: "All nodes give the same answer, however long they have been running.",
    shows: {
      as: /^(exit: 0 → 78|output: .* value="" → )$/,
      after: /attrd_updater .* -D\n.*attrd_updater -Q .*\n$/,
    },
  },
  {
    what: "`attrd_updater --query` without a node asks about the local one, as in Pacemaker 3.0. Pacemaker 2.1.5 prints the values of all nodes.",
    why: "That is what `--all` is for.",
    shows: {
      as: /^output: .* host="server8" .* → .* host="server7" value=""$/,
      after: /server7\? attrd_updater -Q -n \w+\n$/,
    },
  },
  {
    what: "`crm_resource --fail` adds one to the fail count; Pacemaker 2.1 adds two.",
    why: "It is one failure.",
    shows: { as: /^failures \S+ fail-count-\S+#asyncmon_0: (2 → 1|4 → 2)$/ },
  },
  {
    what: "`crm_resource --refresh` and `--cleanup` do not wait for a node that is off. In Pacemaker 3.0, they wait for its answer.",
    why: "Scripts never hang.",
    shows: {
      as: /^exit: 137 → 0$/,
      after: /^(kill|cut|stop) [\s\S]*--(refresh|cleanup).*\n$(?![\s\S])/m,
    },
  },
  {
    what: "`crm_resource --move` accepts a group whose node is in maintenance, as in Pacemaker 2.1. Pacemaker 3.0 refuses it with 109, as if it ran on several nodes.",
    why: "It runs on one node, and moves when the maintenance ends.",
    shows: { as: /^exit: 109 → 0$/, after: /-n maintenance -v true[\s\S]*--move -N \S+\n$/ },
  },
  {
    what: "`crm_shadow` starts no shell, but prints what to type.",
    why: "Scripts never hang.",
  },
  {
    what: "`stonith_admin -H` without `-V` shows the latest success, not the latest event; `-q` omits counts.",
    why: "This is what users want to know.",
  },
  {
    what: "`stonith_admin -Q` fails if the device's monitor fails.",
    why: "A dead device must not look healthy.",
  },
  {
    what: "`stonith_admin -I` does not list plugins of cluster-glue.",
    why: "Only fence agents can be used with it.",
  },
  {
    what: "`crm_simulate -P` sorts files by name, and reports a directory that does not exist.",
    why: "Directories have no fixed order.",
  },
  {
    what: "In a script, a line of `configure` that fails or names a missing member blocks the commit, unless its object exists already or it deletes what is absent. crmsh commits the rest.",
    why: "Without the line of its group, a database would start apart from its disk.",
  },
  {
    what: "A file that everybody can read is closed to them before a tool saves a configuration or a graph in it. Pacemaker and crmsh keep its mode.",
    why: "It gets the passwords.",
  },
  {
    what: "`crm` warns of the mistakes that a change adds, and `load` of the bans, standbys, maintenance modes and DRBD constraints that it drops.",
    why: "They would otherwise show only in a failure.",
  },
  {
    what: "`crm configure load`, `edit`, `filter` and `template apply` delete a running resource only with `-F`, or if the result is in maintenance mode. crmsh ignores `-F` there, and deletes whatever is unmanaged.",
    why: "An unmanaged resource is stopped too once it is deleted, and could meanwhile start elsewhere under a new name.",
  },
  {
    what: "`crm configure load replace` works while the resources in the file are running. In crmsh, it deletes nothing then.",
    why: "A backup can be restored without an outage.",
  },
  {
    what: "`crm configure rename` also changes a device's name in fencing levels.",
    why: "With the old name, that level fails.",
  },
  {
    what: "`crm_mon` scrolls if the status does not fit the terminal. Pacemaker cuts it off.",
    why: "Failures are at its end.",
  },
  {
    what: "`crm_mon -s` works with any stack.",
    why: "Current clusters need monitoring too.",
  },
  {
    what: "`crm_mon --external-agent` reports a failure once. Pacemaker may report it twice.",
    why: "It is one event, though the history has two entries for it.",
  },
  {
    what: "While the cluster cannot be reached, the file of `crm_mon --daemonize` says so.",
    why: "An old status must not be taken for the current one.",
  },
  {
    what: "An attribute of a node that does not exist yet can only be queried where it was set. In Pacemaker, on all nodes.",
    why: "Members share only what belongs to a node.",
  },
  {
    what: "`crm_verify` does not warn of deleted resources that are still running.",
    why: "That is a state of the cluster, not an error in the configuration.",
  },
  {
    what: "`crm resource trace` has no effect on the built-in agents, such as `ocf:pacemaker:Dummy`.",
    why: "They are not shell scripts. Their errors are in the log.",
  },
  {
    what: "`corosync-keygen` makes a key of 1024 bits by default; corosync 3 makes 2048. Both accept either.",
    why: "That is the size of older versions.",
  },
  {
    what: "`corosync-cmapctl` refuses a number that is out of range or has trailing characters. The original clamps it, or reads `0x1f` as 0.",
    why: "A mistyped value must not be stored as another one.",
  },
  {
    what: "Without knet, `corosync-cfgtool -s` prints this host's address. The original prints that of another node.",
    why: "The line describes this host's link.",
  },
  {
    what: "In the layout of crmsh 4.4.1, `crm configure show` uses the language for some objects that crmsh prints as XML, such as a bundle with `meta` first, or `influence`. It prints the id of a parameter that another one refers to, and characters beyond ASCII as they are.",
    why: "What is shown must load again as the same object.",
  },
  {
    what: "`load update` keeps a line that is repeated in the comment of `property`, `rsc_defaults` or `op_defaults`. crmsh stores it once.",
    why: "Such lines frame a heading, and both keep them above other objects.",
  },
  {
    what: "A comment of the configuration can contain `--`. crmsh refuses the whole file.",
    why: "Such lines are common, and XML can store them with a backslash in between.",
  },
  {
    what: "A program without `#!` runs with `sh`, unless it is empty or no text.",
    why: "A file that a full disk has left empty would report success for every action.",
  },
];

const sbd: readonly Deliberate[] = [
  {
    what: "Errors are printed with their reason, and those of disks are also in the system's log. Commands that need a disk fail without one, and find `SBD_DEVICE` in `/etc/default/sbd`.",
    why: "Nothing fails in silence.",
  },
  {
    what: "Without `-4`, `create` sets msgwait to at least twice the timeout of `-1`. It refuses a disk that the kernel is using, for example for a file system.",
    why: "A shorter wait proves nothing, and `create` overwrites data.",
  },
  {
    what: "`message NODE test` returns as soon as the node has read the message, and says so if it has not. `clear` does not wait.",
    why: "A test must be able to fail.",
  },
  {
    what: "`start` and `stop` are for services. `stop` refuses while the cluster is running.",
    why: "Nobody could fence the node any more.",
  },
  {
    what: "`test-watchdog` asks first, and refuses while the cluster is running.",
    why: "It resets the machine.",
  },
  {
    what: "Without disks, the daemon is not needed.",
    why: "The manager keeps the watchdog alive itself.",
  },
];

/** The scripts in test/libraries refer to these by words of their text. */
const libraries: readonly Deliberate[] = [
  {
    what: "A loss of quorum is reported twice: when the new ring forms, and when its members have synchronised.",
    why: "A synchronisation may never end, and others may take over meanwhile.",
  },
  {
    what: "With a nodelist but no quorum provider, votes are still counted. The original treats every partition as quorate.",
    why: "Both halves of a split would run the services.",
  },
  {
    what: "A quorum device and its votes need `quorum.device` in corosync.conf. Without it, `votequorum_qdevice_register` fails, and `votequorum_setvotes` never accepts node 0.",
    why: "All nodes must expect the same votes.",
  },
  {
    what: "An entry or section of corosync.conf that is not known gets a warning, at the start and at each reload.",
    why: "corosync ignores a misspelt entry without a word.",
  },
  {
    what: "A reload that shortens `token` or `knet_ping_timeout` keeps working links up. corosync 3.1.7 can take them down and lose members.",
    why: "A healthy node would be fenced.",
  },
  {
    what: "While knet sends large packets, it confirms their size each second, not only every `knet_pmtud_interval`. `knet_mtu` counts as at least 524, or 544 with IPv6.",
    why: "A path that shrinks holds up the ring until this is noticed, and smaller packets cannot carry the largest datagram.",
  },
  {
    what: "A `knet_compression_level` that the model lacks counts as the nearest one that it has; `lzma` goes up to 3, and `lzo2` has one level.",
    why: "With such a level, corosync does not compress at all. Higher levels of `lzma` take hundreds of megabytes for each datagram.",
  },
  {
    what: "`corosync-qnetd-certutil` and `corosync-qdevice-net-certutil` fail if a step does. `-Q` asks for no password.",
    why: "The originals report a certificate as stored that they could not make.",
  },
  {
    what: "The vote of a quorum device ends as soon as its program disconnects.",
    why: "The device may give it to the other side.",
  },
  {
    what: "`votequorum_setexpected` rejects every number that would cost quorum, even 4294967295.",
    why: "A mistyped number must not stop the cluster.",
  },
  {
    what: "Trackers hear of each change of the expected votes, also by `allow_downscale`.",
    why: "Otherwise they would keep an old number.",
  },
  {
    what: "The vote of a quorum device does not change what `votequorum_getinfo` shows as the expected votes of another member.",
    why: "corosync then shows a number that this member does not use.",
  },
  {
    what: "Only root can join the CPG group `quorate`.",
    why: "The managers trust each other's messages.",
  },
  {
    what: "A `gid` in a `uidgid` section admits all members of that group. corosync checks only the group that the process runs with.",
    why: "A user who was added to the group can connect.",
  },
  {
    what: "An unknown name in a `uidgid` section does not keep corosync from starting, and counts as soon as it exists.",
    why: "A directory server may start later than its clients.",
  },
  {
    what: "`cpg_leave` leaves the group of the handle, whichever name it is given. The handle then gets no more callbacks of that group, and can join again.",
    why: "In corosync, such a handle is neither in a group nor free.",
  },
  {
    what: "When a node stops cleanly, its processes leave their CPG groups with the reason `NODEDOWN`, not `PROCDOWN`.",
    why: "They have not died, and go in one step with their node.",
  },
  {
    what: "Iterations of CPG groups are sorted by name, node and pid.",
    why: "All nodes show the same list.",
  },
  {
    what: "An iteration of cmap leaves out keys that are added after its start.",
    why: "It ends even while a client keeps adding keys.",
  },
  {
    what: "A value in cmap can be larger than 16 KiB, up to nearly 1 MiB.",
    why: "Whatever fits into a request is kept.",
  },
  {
    what: "Clients also cannot write below `runtime.members`, `runtime.votequorum`, `runtime.connections` and `totem.interface` in cmap.",
    why: "Tools take these keys for the state of the daemon.",
  },
  {
    what: "In corosync.conf, a wrong value is only a warning if its setting has no effect, such as `link_mode` with udpu. Corosync refuses some of them.",
    why: "What nothing reads must not keep a node from starting.",
  },
  {
    what: "Setting an entry of corosync.conf in cmap has no effect, which the log says, or is refused. The exceptions are `logging.debug`, `quorum.cancel_wait_for_all` and `uidgid`.",
    why: "Nodes with different timeouts or votes come to different conclusions. A reload changes all of them.",
  },
  {
    what: "cmap has the keys `runtime.boots.NODEID`, which clients cannot write.",
    why: "They prove to the fencer that a node without a manager has been off.",
  },
  {
    what: "A reload notifies trackers only of keys that change, and sets both `reload_in_progress` keys back to 0 even if it fails.",
    why: "Clients wait for these keys.",
  },
  {
    what: "cmap has other keys about the daemon itself: none for the services `pload`, `mon` and `wd`, the black box, `runtime.force_gather` or a `bindnetaddr` that is not configured, but always those of the tie breaker.",
    why: "The keys show what this daemon has.",
  },
];

export const DELIBERATE: readonly Deliberate[] = [
  ...nodes,
  ...resources,
  ...fencing,
  ...remote,
  ...configuration,
  ...tools,
  ...sbd,
  ...libraries,
];
