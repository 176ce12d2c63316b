/** The claims on one node: how members state them, and whose account counts (BEHAVIOUR.md "Claims"). */
import type { StatedClaims } from "../../values/round-messages.ts";
import type { NodeName } from "../../values/status-section.ts";
import type { Launch } from "./things.ts";

type StatedNode = StatedClaims["nodes"][number];

export type Arrival = NonNullable<StatedNode["arrivals"]>[number];

/** Why a node that is away does not stop a resource in time. */
type KeptBecause = NonNullable<StatedNode["claims"][number]["kept"]>;

/** A resource may be running on a node. */
export interface Claim {
  /** What it runs with; undefined if this member has not seen that. */
  launch?: Launch | undefined;
  kept?: KeptBecause | undefined;
  /** No result has shown the resource there. The claim demands a probe, and is no reason for a stop. */
  isGuess?: boolean;
  /** A clean-up has given it up. */
  endsWithHistory?: boolean;
  /** A fence device or a connection. It is neither stated nor stored. */
  readonly endsWithManager?: boolean;
}

/** When a member last had news of a node. Ring numbers grow on each node, even without quorum. */
export interface Stamp {
  readonly ringSeq: bigint;
  readonly round: number;
}

export interface NodeClaims {
  node: NodeName;
  /** "away": what it keeps has been settled. */
  state: StatedNode["state"];
  stamp: Stamp;
  /** Its boot id; undefined if no manager of it has been a member. */
  life: string | undefined;
  /** By the id of the history. */
  readonly claims: Map<string, Claim>;
  /** What has been started elsewhere since it was lost. No later change makes the cluster wait for these again. */
  readonly takenOver: Set<string>;
}

/** @param isDeleted the configuration no longer has the parameters of such a resource */
export function statedNode(own: NodeClaims, isDeleted: (resource: string) => boolean): StatedNode {
  const { node, state, stamp, life, takenOver } = own;
  const lasting = [...own.claims].filter(([, claim]) => !claim.endsWithManager);
  const { plain = [], whole = [] } = Object.groupBy(lasting, ([id, { kept }]) =>
    kept === undefined && !isDeleted(id) ? "plain" : "whole",
  );
  return {
    id: node.id,
    uname: node.uname,
    state,
    ringSeq: String(stamp.ringSeq),
    round: stamp.round,
    ...(life !== undefined && { life }),
    ...(takenOver.size > 0 && { takenOver: [...takenOver] }),
    plain: plain.map(([id]) => id),
    claims: whole.map(([resource, { launch, kept }]) => ({
      resource,
      ...(kept && { kept }),
      ...(launch && {
        launch: {
          standard: launch.standard,
          ...(launch.provider !== undefined && { provider: launch.provider }),
          agent: launch.agent,
          attributes: [...launch.attributes],
        },
      }),
    })),
  };
}

export function nodeClaims(stated: StatedNode): NodeClaims {
  const { id, uname, state, ringSeq, round, life } = stated;
  const claims = new Map<string, Claim>(stated.plain.map((resource) => [resource, {}]));
  for (const { resource, kept, launch: own } of stated.claims) {
    const launch = own && { ...own, provider: own.provider, attributes: new Map(own.attributes) };
    claims.set(resource, { kept, launch });
  }
  const stamp = { ringSeq: BigInt(ringSeq), round };
  return { node: { id, uname }, state, stamp, life, claims, takenOver: new Set(stated.takenOver) };
}

/**
 * Returns the newer of two accounts of a node. Members that were with it equally long may have stored more or less of that time, so
 * the claims of both count. Only a proof that the node is off can have followed.
 */
export function newer(ours: NodeClaims | undefined, theirs: NodeClaims): NodeClaims {
  if (ours === undefined) return theirs;
  const lead =
    Number(ours.stamp.ringSeq - theirs.stamp.ringSeq) || ours.stamp.round - theirs.stamp.round;
  if (lead !== 0) return lead > 0 ? ours : theirs;
  if (ours.state === "off" || theirs.state === "off") return ours.state === "off" ? ours : theirs;
  for (const resource of theirs.takenOver) ours.takenOver.add(resource);
  for (const [resource, { launch, kept }] of theirs.claims) {
    const own = ours.claims.get(resource);
    // A node that has said goodbye knows more than a member that left before it.
    const reason = kept === "left" ? kept : (own?.kept ?? kept);
    ours.claims.set(resource, { ...own, launch: own?.launch ?? launch, kept: reason });
  }
  return ours;
}

/** The account of a node that returns is the newest, but only the others have noted what it keeps by its own CIB. */
export function inheritMarks(own: NodeClaims, records: readonly StatedClaims[]): void {
  const accounts = records.flatMap(({ nodes }) => nodes.filter(({ id }) => id === own.node.id));
  for (const { resource, kept } of accounts.flatMap(({ claims }) => claims)) {
    const claim = own.claims.get(resource);
    if (claim !== undefined && (kept === "unmanaged" || kept === "needed")) claim.kept ??= kept;
  }
}
