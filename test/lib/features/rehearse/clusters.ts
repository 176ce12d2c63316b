/** Small clusters for tests, written as `crm configure` shows them. */
import { CrmError } from "../../../../lib/base/error.ts";
import { loadText } from "../../../../lib/crm/load.ts";
import type { RehearsedCluster } from "../../../../lib/features/rehearse/cluster.ts";
import { runTrials, type Trial } from "../../../../lib/features/rehearse/trial.ts";
import { type CibDoc, cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { emptyCib } from "../../../../lib/pacemaker/cib/empty.ts";
import { inject } from "../../../../lib/pacemaker/simulate/inject.ts";
import { atRest } from "../../../../lib/pacemaker/simulate/settle.ts";
import { StatusEdit } from "../../../../lib/pacemaker/simulate/status-edit.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";

export const THREE_NODES = `
node 1: alpha
node 2: beta
node 3: gamma
primitive power stonith:fence_ipmilan params pcmk_host_list="alpha beta gamma" op monitor interval=60s
property stonith-enabled=true
rsc_defaults resource-stickiness=100 migration-threshold=3 failure-timeout=10min
`;

/** Returns the CIB for lines of `crm configure`. */
export const cibOf = (text: string): CibDoc => changed(emptyCib(), text);

/** Returns the CIB of a cluster that runs. @param attributes what agents have set, by node */
export function runningCib(
  text: string,
  {
    attributes = {},
    tickets = [],
  }: { attributes?: Record<string, Record<string, string>>; tickets?: readonly string[] } = {},
): CibDoc {
  const doc = cibOf(text);
  const members = readStatus(doc, 0).nodes.filter(({ isRemote }) => !isRemote);
  const none = { nodesDown: [], nodesFailed: [], operations: [], watchdog: undefined };
  const unused = { ticketsRevoked: [], ticketsStandby: [], ticketsActivated: [] };
  const given = {
    quorum: "true",
    nodesUp: members.map(({ name }) => name),
    ticketsGranted: tickets,
  };
  const edit = new StatusEdit(inject(doc, { ...none, ...unused, ...given }, 0).doc);
  for (const { id, name } of members) {
    for (const [key, value] of Object.entries(attributes[name] ?? {}))
      edit.setAttribute(name, id, key, value);
  }
  return atRest(readStatus(edit.close(), { now: 1 })).cib.doc;
}

/** Returns a CIB with more lines of `crm configure`. */
export function changed({ root }: CibDoc, text: string): CibDoc {
  const loaded = loadText(root, text, () => ["heartbeat"], true);
  const errors = loaded.messages.filter(({ level }) => level === "error");
  if (errors.length > 0) throw new CrmError(errors.map((one) => one.text).join("\n"), 1);
  return cibDoc(loaded.root);
}

/** Lets something fail in a cluster. */
export function trialOf(cluster: RehearsedCluster, fault: string, target: string, seed = 1): Trial {
  return runTrials(cluster, { seed, trials: [{ fault, target }] })[0]!;
}

/** Returns how long a service was missing in a trial, in seconds; undefined if it was not, or did not come back. */
export function secondsWithout({ outages }: Trial, service: string): number | undefined {
  const outage = outages.find((one) => one.service === service);
  return outage?.until === undefined ? undefined : (outage.until - outage.from) / 1000;
}
