/** The advice of a rehearsal as users get it, for tests. */

import { loadClusters } from "../../../../lib/features/rehearse/command/input.ts";
import {
  type Rehearsed,
  triedAdvice,
} from "../../../../lib/features/rehearse/command/tried-advice.ts";
import { faultNamed } from "../../../../lib/features/rehearse/faults.ts";
import type { RehearsalAdvice } from "../../../../lib/features/rehearse/lines.ts";
import { roundOf } from "../../../../lib/features/rehearse/rehearsal.ts";
import { runTrials, type Trial } from "../../../../lib/features/rehearse/trial.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const play = async (...[cluster, all]: Parameters<Rehearsed["play"]>): Promise<readonly Trial[]> =>
  all.flatMap((series) => runTrials(cluster, series));

/**
 * Returns the advice for lines of `crm configure`, after each node has lost its power once. A comment can name --takes.
 * @param more.change lines as for --change
 * @param more.fault another failure than the loss of power
 */
export async function adviceOn(
  text: string,
  {
    conf,
    change,
    fault = "power",
  }: { readonly conf?: string; readonly change?: readonly string[]; readonly fault?: string } = {},
): Promise<readonly RehearsalAdvice[]> {
  const host = new MemoryHost();
  // Only the built-in agents, which are the same everywhere.
  host.env["OCF_ROOT"] = "/nonexistent";
  host.files.set("cluster.crm", text);
  host.files.set("corosync.conf", conf ?? "");
  host.files.set("change.crm", (change ?? []).join("\n"));
  const takes = [...text.matchAll(/--takes ([^)]+)/g)].map(([, time = ""]) => time);
  const files = { cib: "cluster.crm", conf: conf && "corosync.conf", takes };
  const session = host.session("rehearse");
  const { now, changed } = await loadClusters(session, files, change && "change.crm");
  const loaded = changed ?? now;
  const faults = [faultNamed(fault)];
  const trials = await play(loaded.cluster, roundOf(loaded.cluster, faults, { seed: 1, round: 0 }));
  return await triedAdvice(session, { loaded, faults, trials, play });
}
