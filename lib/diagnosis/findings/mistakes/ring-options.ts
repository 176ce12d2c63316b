/** Mistakes with the timers and votes in corosync.conf. What keeps corosync from starting is in ../ring.ts. */

import { otherSideMs } from "../../../base/address-times.ts";
import { intervalSetting } from "../../../base/time/interval.ts";
import { checkConf } from "../../../corosync/conf/check.ts";
import type { CorosyncConfig } from "../../../corosync/conf/config.ts";
import { failoverSteps, lossTimersOf, totalMs } from "../../../corosync/failover.ts";
import { pingTimers, timersOf } from "../../../corosync/settings.ts";
import {
  shortConsensus,
  shortDeviceTimeouts,
  type TimerMisfit,
} from "../../../corosync/timer-misfits.ts";
import { oneAddressDelayMs } from "../../../pacemaker/status/takeover-delay.ts";
import { crm, template } from "../finding.ts";
import type { Mistake } from "./mistake.ts";
import { EDITING_RING, inCluster, inRing } from "./mistake.ts";

/** corosync's own default was once that short. */
const LEAST_TOKEN_MS = 1000;
/** The most that Red Hat supports. */
const MOST_TOKEN_MS = 300_000;

/** Says how expected_votes departs from the nodelist. A quorum device has rules of its own for it. */
const votesFlaw =
  (isWrong: (expected: number, listed: number) => boolean) =>
  ({ quorum, nodes }: CorosyncConfig): string | undefined => {
    const expected = quorum?.expected_votes;
    if (!expected || nodes.length === 0 || quorum?.device !== undefined) return undefined;
    const listed = nodes.reduce((sum, { votes }) => sum + votes, 0);
    return isWrong(expected, listed)
      ? `quorum.expected_votes is ${expected}, but the nodelist has ${listed} votes`
      : undefined;
  };

/** Returns the timers of each link for which one of them is set. */
function tunedLinks(ring: CorosyncConfig) {
  if (ring.totem.transport !== "knet") return [];
  return ring.totem.interfaces.flatMap((link) => {
    const set = (["knet_ping_interval", "knet_ping_timeout"] as const).filter(
      (name) => link[name] !== undefined,
    );
    const { pingIntervalMs, pingTimeoutMs } = pingTimers(link, timersOf(ring).tokenMs);
    const text = `link ${link.linknumber} is tested every ${Math.trunc(pingIntervalMs)} ms, with a timeout of ${Math.trunc(pingTimeoutMs)} ms`;
    return set.length === 0 ? [] : [{ set, text, isTooRare: pingIntervalMs >= pingTimeoutMs }];
  });
}

/** Returns a search for timers that do not fit the token timeout. */
const inTimers =
  (misfitOf: (ring: CorosyncConfig) => TimerMisfit | undefined): Mistake["find"] =>
  ({ ring }) => {
    const misfit = ring && misfitOf(ring);
    if (misfit === undefined) return [];
    const remedies = misfit.settings.map(([path, ms]) =>
      template(crm("corosync", "set", path, `${ms}`)),
    );
    return [{ subjects: [], what: misfit.what, remedies }];
  };

export const ringOptionMistakes = [
  {
    id: "consensus-below-token",
    level: "warning",
    when: "consensus is not longer than the whole token timeout, as after only token was raised.",
    why: "Nodes can give up on healthy ones that have not yet noticed a loss, and fence them or start their services a second time. Unless there are exactly two nodes, Quorate uses 1.2 times the token timeout instead, but the original corosync does not. Set that value, or remove consensus so that it follows the token timeout.",
    find: inTimers(shortConsensus),
  },
  {
    id: "device-timeouts-short",
    level: "notice",
    when: "The timeouts of the quorum device were set for a quicker ring, as after only token was raised.",
    why: "While one node is down, another loses the device's vote, and stops its services, if it pauses for longer than timeout. In a split, the side that will get the vote does so too if the other side needs longer than sync_timeout for its ring.",
    find: inTimers(shortDeviceTimeouts),
  },
  {
    id: "expected-votes-too-few",
    level: "warning",
    when: "expected_votes is below the votes of the nodelist.",
    why: "Nodes that start without seeing the others can have quorum without a majority, and fence them or run their services a second time. Remove expected_votes, and two_node if there are more nodes.",
    find: inRing(votesFlaw((expected, listed) => expected < listed)),
  },
  {
    id: "expected-votes-too-many",
    level: "warning",
    when: "expected_votes is above the votes of the nodelist.",
    why: "The missing votes count as nodes that have failed, so the cluster loses its quorum early, or never gets it. Remove expected_votes.",
    find: inRing(votesFlaw((expected, listed) => expected > listed)),
  },
  {
    id: "two-node-with-tie-breaker",
    level: "warning",
    when: "auto_tie_breaker turns two_node off.",
    why: "The tie breaker turns two_node off. If the node that it chooses fails, the other one stops its services instead of taking over. Keep only one of the two options.",
    find: inRing(({ quorum }) =>
      quorum?.two_node && quorum.auto_tie_breaker
        ? "both two_node and auto_tie_breaker are set"
        : undefined,
    ),
  },
  {
    id: "two-node-without-waiting",
    level: "notice",
    when: "two_node is set with wait_for_all: 0.",
    why: "A node that boots while the network is split has quorum at once, and fences the one that runs the services. The two can keep fencing each other in turns.",
    find: inRing(({ quorum }) =>
      quorum?.two_node && quorum.wait_for_all === false
        ? "quorum.two_node is set, and wait_for_all is turned off"
        : undefined,
    ),
  },
  {
    id: "last-man-without-waiting",
    level: "warning",
    when: "last_man_standing is set without wait_for_all.",
    why: "After the cluster has shrunk, the nodes that left can start again by themselves and have a quorum of their own. Set wait_for_all: 1.",
    find: inRing(({ quorum }) =>
      quorum?.last_man_standing && !(quorum.wait_for_all ?? quorum.two_node)
        ? "quorum.last_man_standing is set without wait_for_all"
        : undefined,
    ),
  },
  {
    id: "last-man-stops-at-two",
    level: "notice",
    when: "last_man_standing is set without auto_tie_breaker or two_node, so the last node loses quorum.",
    why: "The cluster can shrink to two nodes, but not to one: the last node loses its quorum. With auto_tie_breaker: 1, it keeps it if it is the one that the tie breaker chooses.",
    find: inRing(({ quorum }) =>
      quorum?.last_man_standing && !quorum.auto_tie_breaker && !quorum.two_node
        ? "quorum.last_man_standing is set without auto_tie_breaker"
        : undefined,
    ),
  },
  {
    id: "tie-breaker-node-unknown",
    level: "warning",
    when: "auto_tie_breaker_node names no node of the nodelist.",
    why: "In an even split, neither half has the chosen node, and both stop their services.",
    find: inRing(({ quorum, nodes }) => {
      const chosen = quorum?.auto_tie_breaker ? quorum.auto_tie_breaker_node : undefined;
      if (typeof chosen !== "object" || nodes.length === 0) return undefined;
      return nodes.some(({ nodeId }) => nodeId === undefined || chosen.includes(nodeId))
        ? undefined
        : `quorum.auto_tie_breaker_node is ${chosen.join(" ")}, but no node has such an id`;
    }),
  },
  {
    id: "ring-entry-unknown",
    level: "warning",
    when: "An entry is unknown, misspelt, or in the wrong section.",
    why: "Corosync starts anyway, and uses the default for what was meant. That is fine only if another program reads the entry.",
    find: ({ ring }) =>
      checkConf(ring?.children ?? [])
        .filter(({ isUnknownName }) => isUnknownName)
        .map(({ line, text, isMisspelt }) => ({
          subjects: [],
          what: `corosync.conf, line ${line}: ${text}`,
          remedies: [EDITING_RING],
          level: isMisspelt ? "warning" : "notice",
        })),
  },
  {
    id: "quorum-section-missing",
    level: "notice",
    when: "There are three nodes or more, and no section quorum.",
    why: "Quorate counts the votes of the nodelist anyway, but Pacemaker does not start with this file. Add the section with provider: corosync_votequorum.",
    find: inRing(
      ({ form, quorum, nodes }) =>
        // With two nodes, the finding about their quorum says so.
        form !== "legacy" &&
        quorum === undefined &&
        nodes.length > 2 &&
        "corosync.conf has no section quorum",
    ),
  },
  {
    id: "token-timeout-extreme",
    level: "notice",
    when: "token is below a second, or the whole token timeout above five minutes, and quorate failover has not set it.",
    why: "It is in milliseconds. With a short one, a busy node is taken for lost and fenced. With a long one, nothing recovers for minutes.",
    find: inRing((ring) => {
      const { tokenMs } = timersOf(ring);
      return (
        ring.totem.failover === undefined &&
        (tokenMs > MOST_TOKEN_MS || (ring.totem.token || tokenMs) < LEAST_TOKEN_MS) &&
        `totem.token is ${ring.totem.token || tokenMs} ms`
      );
    }),
  },
  {
    id: "failover-not-kept",
    level: "warning",
    when: "The timers do not keep the time of quorate failover any more, or takeover-delay is too short for them.",
    why: "A timer, takeover-delay or the quorum device was changed by other means, or the command was interrupted. Derive the timers again, or remove totem.failover from corosync.conf.",
    find: inCluster(({ ring, facts }) => {
      const wantedMs = ring?.totem.failover;
      if (ring === undefined || wantedMs === undefined) return undefined;
      const timers = timersOf(ring);
      const waitMs = oneAddressDelayMs(facts.status.options, timers);
      const [takesMs, needsMs] = [
        totalMs(failoverSteps(lossTimersOf(ring), waitMs)),
        otherSideMs(timers),
      ];
      const remedy = template({ words: ["quorate", "failover", intervalSetting(wantedMs)] });
      if (waitMs < needsMs) {
        return [
          `a node that is cut off can need ${needsMs} ms to give up an address, but the others wait for ${waitMs} ms`,
          remedy,
        ];
      }
      return (
        takesMs > wantedMs && [
          `a failover can take ${takesMs} ms instead of ${wantedMs} ms`,
          remedy,
        ]
      );
    }),
  },
  {
    id: "link-tested-too-rarely",
    level: "warning",
    when: "knet_ping_interval is not shorter than knet_ping_timeout, whether set or calculated.",
    why: "A healthy link can be taken for broken between two tests. Make knet_ping_interval at most half of knet_ping_timeout, or remove both.",
    find: inRing((ring) => tunedLinks(ring).find(({ isTooRare }) => isTooRare)?.text),
  },
  {
    id: "link-timer-alone",
    level: "notice",
    when: "Only one of knet_ping_interval and knet_ping_timeout is set.",
    why: "The other one of knet_ping_interval and knet_ping_timeout is calculated from the token timeout, and changes with it. Set both, or neither.",
    find: inRing((ring) => {
      const link = tunedLinks(ring).find(({ set, isTooRare }) => set.length === 1 && !isTooRare);
      return link && `${link.text}, as only ${link.set[0]} is set`;
    }),
  },
  {
    id: "debug-log-left-on",
    level: "notice",
    when: "logging.debug is on.",
    why: "It fills the disk, and slows the ring down when it is busiest.",
    find: inRing(({ logging }) => logging.debug && "logging.debug is on in corosync.conf"),
  },
] as const satisfies readonly Mistake[];
