/** The part of the list in deliberate.ts about resources and agents. */
import type { Deliberate } from "./deliberate.ts";

/** Matches a difference of calls that is gone without these calls, and the lines of `also`. */
function onlyIn(calls: RegExp, also?: RegExp): Pick<RegExp, "test"> {
  return {
    test(line) {
      const sides = /^calls [^:]*: (.*) → (.*)$/.exec(line)?.slice(1) ?? [];
      const [first, second] = sides.map((side) =>
        side.replace(calls, "").replace(/nothing| /g, ""),
      );
      return (first !== undefined && first === second) || also?.test(line) === true;
    },
  };
}

export const resources: readonly Deliberate[] = [
  {
    what: "Plans always finish. In Pacemaker, whatever waits forever is never done, such as the start of a member with `is-managed=true` in an unmanaged group.",
    why: "One impossible action must not keep other services down.",
  },
  {
    what: "A failed stop of a resource in a container, or of the connection to a guest node, restarts the container only until that has stopped or started on the node.",
    why: "Pacemaker restarts it in every plan, also after it has moved to another node.",
  },
  {
    what: "A remote node whose connection is lost stays offline until that has been stopped, even after `reconnect_interval`.",
    why: "In Pacemaker's plan it is online again, and every start waits for probes on a host that is off.",
  },
  {
    what: "A clone's instance stays on a node that its location constraints allow, even if that node has a negative score of its own, as a bundle's node does.",
    why: "Pacemaker can give the node to another instance of a promotable clone in every plan.",
  },
  {
    what: "If more than 4,096 chains of colocations begin at a resource, as in a negative set of 14, the preferences of each other resource count only through its strongest chain. Pacemaker adds them for every chain, so scores and the choice among allowed nodes can differ.",
    why: "Pacemaker needs twice the time for each further resource, and never has a plan for 30.",
  },
  {
    what: "An order also holds if a clone with notifications restarts for another reason, and Serialize also if a group starts only in part. What is ordered after a clone does not restart for an instance that cannot start.",
    why: "Pacemaker may stop a resource under a clone that needs it, run serialized starts together, or restart a service in every plan.",
  },
  {
    what: "When a maintenance ends, or a blocked resource is cleaned up, the resource is probed where it was stopped.",
    why: "Somebody may have moved it by hand, and Pacemaker starts a second copy.",
    shows: {
      as: onlyIn(/probe=7/g),
      after: /(maintenance-mode -v false|on-fail=block[\s\S]*--cleanup)\n$/,
    },
  },
  {
    what: "After a new remote connection, a restart of the manager or a clean-up, a resource is probed where it may have been active, even with `resource-discovery=never` or `enable-startup-probes=false`.",
    why: "Pacemaker takes it for stopped, and can start a second copy.",
  },
  {
    what: "A resource that takes over the address, the unit or the unique parameters of another one, as after a rename, starts only when that one has stopped.",
    why: "In Pacemaker, both can run at once.",
  },
  {
    what: "A clean-up or a restart makes the cluster forget a deleted resource only if it would not stop it: in maintenance mode, with `stop-orphan-resources=false`, or after a failed stop.",
    why: "Otherwise a refresh just after a deletion would leave the service running unnoticed.",
  },
  {
    what: "When a plan is replaced during a live migration, the stickiness of the resource counts for the target, and the target wins a tie.",
    why: "Pacemaker can stop a virtual machine, and boot it elsewhere, only because a node has joined.",
  },
  {
    what: "After a live migration, a clean-up of the target leaves the resource running, and so does a probe that fails on the source before its stop. Pacemaker restarts it.",
    why: "The resource is known to run there, and its source stops it.",
  },
  {
    what: "If maintenance halts a live migration after `migrate_to`, the status shows the resource as `Migrating` on its target. Pacemaker shows it as started on both nodes.",
    why: "It has left its source.",
  },
  {
    what: "Without fencing, if a resource may be on two nodes and a probe of it has not answered, the unprobed copy stops and the other one stays, whatever `multiple-active` says, except for `block`.",
    why: "The probe can wait for a long operation. A suspicion is no reason to stop the copy that serves.",
  },
  {
    what: "A live migration to a remote node goes on with `migrate_from` after its transition was aborted.",
    why: "Some agents need that action to complete the migration.",
  },
  {
    what: "A resource that is deleted after a clean-up, a restart of the manager or a new remote connection, but before its probe, is still probed and stopped.",
    why: "In Pacemaker it runs on, and the status does not show it.",
  },
  {
    what: "While operations are running, the controller plans again and starts whatever is not related to them. Pacemaker waits until all have ended, and so does Quorate with `concurrent-transitions=false`.",
    why: "A failed service must not stay down because an unrelated one takes long to start.",
  },
  {
    what: "A complete plan is followed by another, unless that would only move something back and forth, or interrupt a service to repeat a failed action. Pacemaker waits for the next event.",
    why: "What a plan has done can call for more, such as a move to the node of a service that has just started.",
  },
  {
    what: "If each plan would undo the one before, as with too little capacity or colocations that contradict each other, the resources stay in the best of these states, and the status says so. Pacemaker stops and starts them with every event. `crm_simulate` shows Pacemaker's plan.",
    why: "Healthy services would be interrupted without end.",
  },
  {
    what: "With fencing through the storage and `no-quorum-policy=freeze`, a side that has lost quorum does not restart what fails.",
    why: "It may have been fenced, and its addresses may be running elsewhere.",
  },
  {
    what: "With access rules, what agents print goes to syslog, and not to `pacemaker.log`.",
    why: "Users who may only read can read that file.",
  },
  {
    what: "Plans that only repeat themselves, as for a start that keeps failing, slow down to one in 5 s, and the status names the cause. Pacemaker makes them as fast as it can.",
    why: "They would fill the logs and push the stored inputs out.",
  },
  {
    what: "If a live migration is interrupted, its target is probed or stopped before the resource starts elsewhere, even with `resource-discovery=never`. A probe that ran during the migration proves nothing. On a former target, one that finds no software proves that the resource is not there.",
    why: "The resource may have arrived, and only the source's history said so. A healthy one must not be restarted for an old migration.",
    shows: { as: onlyIn(/probe=7/g), after: /^fail \S+ migrate_/m },
  },
  {
    what: "After a failed reload, the resource restarts on its node. Pacemaker counts it as a failed start, which bans the node.",
    why: "The start with the new parameters has not been tried yet.",
    shows: {
      as: /^(runs|calls|status|failures) /,
      after: /^fail \S+ reload-agent \S+ \d.*\n.*\n$/m,
    },
  },
  {
    what: "A resource starts even if its agent's `meta-data` hangs. Pacemaker 2.1.5 has not started it after 45 s.",
    why: "The meta-data only says what can be reloaded, and what is secret.",
    shows: {
      as: /^(settles: no → yes|(runs|calls|status) )/,
      after: /^fail Trace meta-data \S+ hang/m,
    },
  },
  {
    what: "A monitor whose first run fails leaves no pending entry once its resource stops. Pacemaker goes on showing the resource as `Monitoring`.",
    why: "Nothing is pending any more.",
    shows: {
      as: /^status resource \S+ (.*) pending=Monitoring(.*) → \1\2$/,
      after: / monitor \S+ hang/,
    },
  },
  {
    what: "A side that must stop for lack of quorum does so even if the scheduler fails or hangs, and without fencing waits for a notification only for half a token timeout.",
    why: "The other side takes over after a fixed time.",
  },
  {
    what: "A primary that is demoted and promoted again, as with `on-fail=demote`, is monitored again in the same plan.",
    why: "Pacemaker's plan has no such monitor, so a second failure would go unnoticed until the next plan.",
    shows: {
      as: /^calls [^:]*: (.*demote=0 promote=0) → \1 monitor\/\d+=8$/,
      after: /on-fail=demote/,
    },
  },
  {
    what: "A primary that has recovered from a failure and is demoted later is not restarted for that failure once its new monitor succeeds.",
    why: "The history no longer shows the recovery, so the old failure would count again.",
  },
  {
    what: "The history records a successful reload of a primary as `promote`. Pacemaker records it as `start`.",
    why: "If Pacemaker's plan is aborted before the next monitor, it takes the primary for demoted, and can promote a second one.",
  },
  {
    what: "A monitor can also run as soon as a unit, a process, an address or a carrier disappears. So a kill by hand counts as a failure at once; a stop through systemd is left to the regular monitor.",
    why: "The outage does not include the wait for the next monitor.",
  },
  {
    what: "The start of a unit resets systemd's count of its starts.",
    why: "Quick restarts would reach `StartLimitBurst=`, and the failed start would ban the node.",
  },
  {
    what: "With `miss-threshold`, a recurring monitor fails only after several errors or timeouts in a row. Pacemaker ignores the setting, and has neither `ocf:quorate:HealthCheck` nor `ocf:quorate:Hook`.",
    why: "One slow answer should not restart a database.",
  },
  {
    what: 'A one-way order such as "demote this, then stop that" does not apply once there is nothing left to demote.',
    why: "In Pacemaker the second resource stays up and keeps its node from shutting down.",
  },
  {
    what: "A promoted instance that restarts because of an order is promoted again in the same plan.",
    why: "In Pacemaker it stays unpromoted, so its next monitor fails, and it restarts once more.",
    shows: {
      as: /^environment .* (\w+-)?(demote|stop|start)=0 OCF_RESKEY_CRM_meta_notify_promote_\w+: +→ \S/,
      after: /^ *order \S+ Mandatory: /m,
    },
  },
  {
    what: "When a node comes or goes, or an instance of a clone starts, fails or is probed, the other instances stay where they are, as in Pacemaker 3.0. Pacemaker 2.1 may restart or move them.",
    why: "A healthy instance is not interrupted.",
  },
  {
    what: "The instances of a clone with `ordered=true` may be handled in another order, and so get other notifications.",
    why: "In Pacemaker, the order depends on which node has joined first.",
    shows: {
      as: onlyIn(/(pre|post)-\w+=0/g, /^environment .* OCF_RESKEY_CRM_meta_notify_/),
      after: /notify=true.* ordered=true/,
    },
  },
  {
    what: "A plan that follows a start knows the promotion score that this start has set. Pacemaker may plan before the score is written, and promote another instance for a moment.",
    why: "Attributes and results arrive in the order in which they were sent.",
    shows: {
      as: onlyIn(/promote=0 demote=0( monitor\/1000=0)?|monitor\/1000=0/g),
      after: /promotable=true/,
    },
  },
  {
    what: "After a failed stop, the processes of a resource are killed if other nodes may take it over.",
    why: "A resource must not run twice.",
  },
  {
    what: "Agents also get `HA_SBIN_DIR`, `QUORATE_RESOURCE` and `QUORATE_OPEN_FILES`, and their `PATH` finds Quorate's tools before any others of those names.",
    why: "They find the tools wherever these are installed, the manager finds the processes of a resource, and built-in agents pass their limit of open files on.",
    shows: { as: /^surroundings .* (HA_SBIN_DIR|QUORATE_RESOURCE|QUORATE_OPEN_FILES|PATH):/ },
  },
  {
    what: "`attrd_updater --update-both` takes its value even if the delay is missing or no time. Pacemaker drops the update.",
    why: "A wrong delay must not lose a measurement.",
  },
  {
    what: "A stop and a probe of resource-agents' `IPaddr2` get the `nic` and `cidr_netmask` that the address really has, if the configuration lacks them.",
    why: "While the link is down, the agent would report a successful stop and leave the address, which is then on two hosts.",
  },
  {
    what: "`nic` of an address can be an alternative name of the interface.",
    why: "The original's monitor misses the address, and its stop leaves it.",
  },
  {
    what: "Without `nic`, the built-in address agents ignore routes over tunnels. With it, they add nothing while NetworkManager waits for the carrier of that interface: a running resource is degraded, and a start fails after half its timeout.",
    why: "A VPN's route often covers the local network. NetworkManager would never restore the host's own address.",
  },
  {
    what: "The built-in agents, which run where resource-agents is not installed, lack `ARP_NETMASK` of IPaddr, and `arp_sender`, `send_arp_opts`, `clusterip_hash`, `mac`, `network_namespace` and `proto` of IPaddr2. `validate-all` refuses them; a start only warns, except for `network_namespace`. A cloned address needs `unique_clone_address` or `nic=lo`, and `nodad` is true by default.",
    why: "They announce addresses themselves, Linux has dropped CLUSTERIP, and a failover does not wait for the check for duplicates.",
  },
  {
    what: "A built-in health agent that cannot measure removes its green: HealthSMART for a drive without a temperature, SysInfo for a disk that is not there. HealthSMART also reads NVMe and SCSI drives. HealthCPU and HealthIOWait do not measure once more when they stop.",
    why: "The originals report green for what they have not seen, or leave the last green standing.",
  },
  {
    what: "SysInfo compares the free bytes with `min_disk_free`, not whole units, and refuses a size or unit that it does not know. ClusterMon honours quotes in `extra_options`, but no shell sees them.",
    why: "For the original, 1.5G is no more than 1G. A parameter is text, not a program.",
  },
  {
    what: "`external/sbd` raises a `stonith-timeout` that is too short and continues; the original raises it and fails once. If the option is not set, it counts as 60 s, not 20 s. `controld` fails its start if the daemon exits with an error.",
    why: "A failed start would keep the fence device off the node, and the cluster's default is 60 s.",
  },
  {
    what: "The alert agents exit with 1 if they have no recipient or cannot deliver, and write line breaks in values as `\\n`. The SNMP agent needs no MIB on the node, and can send version 1.",
    why: "A lost alert must show in the log, and a value must not pass for another entry or a header.",
  },
  {
    what: "All kinds of agents, also on remote nodes, get the same variables about logging and the daemon, those of resource agents in Pacemaker 2.1 and `HA_logfacility`. None gets `PCMK_watchdog`, `NOTIFY_SOCKET`, or the `USER`, `PCMK_LOGFILE` and `PCMK_LOGFACILITY` of Pacemaker 3.0.",
    why: "One process runs them all, and Debian's agents need no more.",
    shows: {
      as: /^surroundings .* (PCMK_(watchdog|LOGFILE|LOGFACILITY)|NOTIFY_SOCKET|USER): .* → nothing$|^surroundings .* (HA|PCMK)_(mcp|quorum_type): nothing|^surroundings resource (HA_logfacility|(HA|PCMK)_(cluster_type|debug)|LC_ALL|OCF_OUTPUT_FORMAT): nothing|^surroundings resource PCMK_service: pacemaker-remoted|^surroundings fence (HA_LOGFILE|PCMK_service|OCF_OUTPUT_FORMAT):/,
    },
  },
  {
    what: "Agents and alerts see the version 2.1.5 and its feature set, 3.16.1.",
    why: "They choose by it which options of the tools they use, and Pacemaker 2.1.5 must be able to take a cluster back.",
    shows: { as: /(feature.set: .* → 3\.16\.1|CRM_(alert|notify)_version: .* → 2\.1\.5)$/ },
  },
  {
    what: "Alerts get the variables of Pacemaker 2.1: `CRM_notify_` beside `CRM_alert_`, and descriptions such as `ok` and `error`. Pacemaker 3.0 has only the latter variables, with `OK` and `Error occurred`.",
    why: "Alert agents that were written for 2.1 keep working.",
    shows: {
      as: /^environment alert .* (CRM_notify_\w+: nothing → |CRM_alert_desc: [A-Z].* → [a-z])/,
    },
  },
  {
    what: "A recipient with `enabled=false` gets no alerts. Pacemaker 2.1.5 still calls the agent for it.",
    why: "Later versions have this setting.",
  },
  {
    what: "No alert is sent when a monitor is cancelled.",
    why: "Nothing has happened to the service, and the stop that follows has its own alert.",
    shows: { as: /^alerts .*: (.*)monitor=cancelled (.*) → \1\2$/ },
  },
  {
    what: "After a live migration, a stop gets the parameters with which the resource has arrived, and a failed migration shows its exit reason. Pacemaker 2.1 passes those of its last probe or start on that node, and shows none.",
    why: "These are the parameters with which it runs.",
    shows: {
      as: /^(environment .* stop=0 OCF_RESKEY_(fixed|setting):|status failure op_key=\S+_migrate_.* → .*exitreason)/,
      after: /allow-migrate=true/,
    },
  },
  {
    what: "A resource that starts again on the node from which it had migrated to a node that is now lost is shown as started. Pacemaker shows it as failed.",
    why: "Nothing has failed there.",
    shows: {
      as: /^status resource \S+: (.*)managed failed (.*) → \1managed \2$/,
      after: /allow-migrate=true[\s\S]*^(kill|cut) /m,
    },
  },
  {
    what: "With `record-pending=false`, the status hides operations in progress, but the CIB still has their entries.",
    why: "The next controller must know that the resource may be running.",
  },
  {
    what: "A resource that a failure keeps stopped everywhere starts as soon as the node of that failure is fenced. Pacemaker starts it with the next event or recheck.",
    why: "The failure is gone with the history of its node.",
    shows: {
      as: /^(runs \S+: nothing → |calls .*: nothing → start=0|status (node|resource) )/,
      after: /stonith-enabled=true[\s\S]*(on-fail=stop|\nfail .* 6\n)[\s\S]*\n(kill|cut) \S+\n$/,
    },
  },
  {
    what: "A refresh probes all nodes before the next plan, so `multiple-active` applies to two copies that it finds. Pacemaker may find one after the other, and only stop the first.",
    why: "A service is not moved because of the order of its probes.",
    shows: {
      as: onlyIn(/(demote=0 )?stop=0 start=0( promote=0)?|monitor\/\d+=[08]/g),
      after: /echo Started .*\n.*--refresh -r \S+\n$/,
    },
  },
  {
    what: "Probes get a plan of their own, and no healthy resource moves until they have their results. Pacemaker begins meanwhile, and may announce a start or stop that does not come, or comes with the next plan.",
    why: "A service is not moved on incomplete information.",
    shows: { as: onlyIn(/pre-\w+=0/g), after: /(--refresh.*|\nstart \S+)\n$/ },
  },
  {
    what: "A colocation of `-inf` keeps two clones apart even if they are interleaved. Pacemaker 3.0 may start both on one node.",
    why: "A mandatory constraint must hold.",
    shows: {
      as: /^(runs \S+: .* → nothing$|calls .*: probe=7 start=0 .* → probe=7$|status (node|resource) )/,
      after:
        /^ *clone (\S+) .*interleave=true[\s\S]*^ *colocation \S+ -inf: \1 (clone|promotable)/m,
    },
  },
  {
    what: "If more instances of a clone are found than `clone-max` allows, another one may be stopped or restarted.",
    why: "In Pacemaker, the choice depends on which node has joined first.",
    shows: {
      as: /^(runs |calls .*: probe=0( stop=0)? → probe=0( stop=0)?$|status (node|resource) )/,
      after:
        /stickiness=1000.*\n *clone .*clone-max=2[\s\S]*echo Started .*\n.*--refresh -r \S+\n$/,
    },
  },
  {
    what: "A failure causes one plan, which already knows its fail count. Pacemaker may make another when the count is written. If anti-colocations allow several placements, that one may move resources which Quorate moves only with the next event.",
    why: "The result and its fail count are one change of the CIB.",
  },
  {
    what: "An instance of a promotable clone with `allow-migrate` is stopped, also on the target, if its migration cannot be finished. Pacemaker may repeat the migration many times. In both, a demotion can come after the migration has begun, and fail.",
    why: "Its node can shut down. Avoid `allow-migrate` for promotable clones.",
  },
  {
    what: "In the `timestamp-format` of alerts, names are always English, and `%Z` gives the offset, such as `+1100`, or `UTC`.",
    why: "The manager knows only the offset of its time zone.",
  },
  {
    what: "After a change of its parameters, the promoted instance of an ordered clone may restart where Pacemaker only demotes and promotes it.",
    why: "In both, a plan that is given up between the demotion and the stop forgets the restart. Whether that happens depends on the order of the instances.",
  },
  {
    what: "The class `service` uses the systemd unit if the init script of that name only passes its actions on to systemctl. Pacemaker uses the script.",
    why: "Through the script, a unit that is starting counts as stopped, and systemd stops it before the cluster does.",
  },
  {
    what: "A systemd unit that has failed by a timeout does not count as stopped while it has processes that systemd was meant to end.",
    why: "The service would run twice.",
  },
  {
    what: "The exit reason of a failed unit is a sentence, and a masked unit counts as not installed. Pacemaker gives only the unit's state, or a general error.",
    why: "It says what to look for.",
    shows: {
      as: /^status failure .*: (exitcode=\d+) exitreason=(failed|inactive|Investigate .*) → \1 exitreason=/,
    },
  },
  {
    what: "A probe that meets a unit while it is starting waits for the outcome. In Pacemaker 2.1, the probe stays pending.",
    why: "The cluster continues as soon as it knows whether the unit runs.",
    shows: {
      as: /^(settles: no → yes|runs unit: .* → server7 Started$|(calls|status) )/,
      after: /start --no-block trace@unit/,
    },
  },
  {
    what: "systemd neither restarts nor stops a unit that the cluster has found running, or whose drop-in sets `Restart=`. Pacemaker sees to that only for units that it has started.",
    why: "Crashes would go uncounted, and a shutdown would ignore the constraints.",
  },
  {
    what: "The meta-data of an agent is read while its first operation runs.",
    why: "No start has to wait for it.",
  },
  {
    what: "A monitor with an interval of 10 s or more can come up to a second early, together with the others that are due in that second.",
    why: "An idle node wakes up less often.",
  },
];
