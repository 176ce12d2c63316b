/**
 * A doubt: a resource may be running on a node although the history there does not say so. Each
 * cause has a row that tells how the scheduler gets to know it (BEHAVIOUR.md "Doubts").
 */
import { withChildById } from "../../../../base/xml/by-id.ts";
import {
  element,
  idOf,
  withAttr,
  withAttrs,
  withChild,
  withChildren,
  type XmlElement,
} from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { MUST_PROBE, PROBE_AGAIN } from "../../../status/activity.ts";
import { isMigration, OpStatus } from "../../../status/history.ts";
import type { HoldReason } from "../../../status/holds.ts";
import { type NodeName, withLrm, withTransient } from "../../values/status-section.ts";

export interface Doubt {
  readonly cause: DoubtCause;
  readonly node: NodeName;
  /** The id of its history. */
  readonly resource: string;
  /** The id of the pending entry whose result is missing. */
  readonly entry?: string;
}

interface Treatment {
  /** Returns the entries that the scheduler reads in the history. */
  entries?(real: readonly XmlElement[], doubt: Doubt): readonly XmlElement[];
  /** The node attribute with which the scheduler is asked for a probe there. */
  readonly probedBy?: typeof MUST_PROBE | typeof PROBE_AGAIN;
  /** It is unmanaged on all nodes, and the status gives this reason. */
  readonly heldAs?: HoldReason;
}

function endsWith(status: number, rc: number): Treatment {
  const result = { "op-status": String(status), "rc-code": String(rc) };
  return {
    entries: (real, { entry }) =>
      real.map((one) => (idOf(one) === entry ? withAttrs(one, result) : one)),
  };
}

const treatments = {
  "history-lost": { probedBy: MUST_PROBE },
  "was-unmanaged": { probedBy: PROBE_AGAIN },
  "may-have-moved": { probedBy: MUST_PROBE, entries: () => [] },
  "migration-over": { probedBy: MUST_PROBE, entries: () => [] },
  // Nothing on the target may look newer than the migration, or like its second half.
  "migration-open": {
    entries: (real) =>
      real.filter((one) => !isMigration(one)).map((one) => withAttr(one, "last-rc-change", "-1")),
  },
  overdue: endsWith(OpStatus.timeout, 1),
  "slow-probe": endsWith(OpStatus.done, 0),
  "out-of-reach": { heldAs: "blocked" },
  "probe-failed": { heldAs: "doubtful" },
} satisfies Readonly<Record<string, Treatment>>;

type DoubtCause = keyof typeof treatments;

export function treatmentOf({ cause }: Doubt): Treatment {
  return treatments[cause];
}

function withDoubt(doc: CibDoc, doubt: Doubt): CibDoc {
  const { entries } = treatmentOf(doubt);
  if (entries === undefined) return doc;
  const { node, resource: id } = doubt;
  return withLrm(doc, node, (lrm) =>
    withChild(lrm, "lrm_resources", (list = element("lrm_resources")) =>
      withChildById(list, id, (history = element("lrm_resource", { id })) =>
        withChildren(history, entries(history.children, doubt)),
      ),
    ),
  );
}

/** Returns the CIB whose histories and demands for probes express these doubts. */
export function withDoubts(doc: CibDoc, doubts: readonly Doubt[]): CibDoc {
  let result = doubts.reduce(withDoubt, doc);
  for (const name of [MUST_PROBE, PROBE_AGAIN]) {
    const probed = doubts.filter((doubt) => treatmentOf(doubt).probedBy === name);
    for (const own of Map.groupBy(probed, ({ node }) => node.id).values())
      result = withTransient(result, own[0]!.node, name, own.map((one) => one.resource).join(" "));
  }
  return result;
}
