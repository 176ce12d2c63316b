/**
 * `npm run test:rehearsal:reference`: starts the cluster of each of the scheduler's reference cases with up to eight nodes in the simulator, and
 * compares it with what Pacemaker's crm_simulate runs according to the case's summary. The exit code is 1 if a rehearsal says of such a
 * resource that it does not run, or gives a verdict on all services in fewer than nine of ten cases; 2 without the cases.
 *
 * Words choose the cases with one of them in their name. `--part 1/4` takes every fourth, and `--fault NAME` also plays a failure once.
 */
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { CrmError } from "../../lib/base/error.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { unrest } from "../../lib/control/rest.ts";
import { NodeOutlook } from "../../lib/features/maintain/obstacles.ts";
import { type RehearsedCluster, rehearsedCluster } from "../../lib/features/rehearse/cluster.ts";
import { faultNamed, targetsOf } from "../../lib/features/rehearse/faults.ts";
import type { IdleServices } from "../../lib/features/rehearse/idle.ts";
import { Stage } from "../../lib/features/rehearse/stage.ts";
import { runTrials } from "../../lib/features/rehearse/trial.ts";
import { cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { holdsOf } from "../../lib/pacemaker/status/holds.ts";
import { statusAt } from "../../lib/pacemaker/status/status.ts";
import { CASES, caseFile, requireCases } from "../reference/data.ts";
import { timeOf } from "../reference/scheduler-runner.ts";

const MOST_NODES = 8;
const LEAST_SHARE = 0.9;

/** Returns the primitives that run at the end of a summary. Clones that it sums up in one line do not name theirs. */
function runningIn(summary: string): ReadonlySet<string> {
  const [, revised = ""] = summary.split("Revised Cluster Status:");
  const lines = revised.matchAll(/\* ([^\s:]+)\S*\s+\(\S+\):\s+(?:Started|Promoted|Unpromoted) /g);
  return new Set([...lines].map(([, name = ""]) => name));
}

let resting = 0;

/** If nothing has changed for a while, the waits of crm, crm_resource and maintain must all be over. */
function checkRest(stage: Stage): void {
  const before = stage.controller?.doc;
  stage.world.run(stage.world.now + 30_000);
  if (before === undefined || stage.controller?.doc !== before || stage.world.agents.isChanging)
    return;
  const status = statusAt(before.root, stage.instant);
  const controller = stage.controller.controller.state;
  const outlook = new NodeOutlook(status, status.dc, { quorum: "kept", controller });
  const reasons = [unrest(controller, status), outlook.uncertainty()];
  // Such a cluster has work that it cannot do, and both say so.
  if (reasons.every(Boolean) && holdsOf(status).length > 0) return;
  if (reasons.some(Boolean))
    throw new Error(`it is at rest, but waits and maintain say: ${JSON.stringify(reasons)}`);
  resting++;
}

function idleIn(cluster: RehearsedCluster, fault: string | undefined): IdleServices {
  const target = fault && targetsOf(faultNamed(fault), cluster).at(-1);
  if (fault === undefined || target === undefined) {
    const stage = new Stage(cluster, 1);
    checkRest(stage);
    return stage.idle;
  }
  return runTrials(cluster, { seed: 1, trials: [{ fault, target }] })[0]!;
}

type Outcome = "verdict" | "no verdict" | "wrong" | "too large";

function play(name: string, fault: string | undefined): readonly [Outcome, string] {
  const doc = cibDoc(parseXml(readFileSync(caseFile(name), "utf8"), name));
  const now = timeOf(name, doc.root) ?? Math.floor(Date.now() / 1000);
  const cluster = rehearsedCluster(doc, { now: { now } });
  if (cluster.nodes.length > MOST_NODES) return ["too large", ""];
  const { neverStarted, unsimulated } = idleIn(cluster, fault);
  const summary = readFileSync(caseFile(name, "summary"), "utf8");
  const running = runningIn(summary).union(new Set(cluster.real.running));
  const wrong = neverStarted.filter(({ service }) => running.has(service));
  const [first] = [...wrong, ...unsimulated];
  if (first === undefined) return ["verdict", ""];
  return [wrong.length > 0 ? "wrong" : "no verdict", `${first.service}: ${first.reason}`];
}

/** A case that is refused has no verdict; one that ends with an internal error is wrong. */
function outcomeOf(name: string, fault: string | undefined): readonly [Outcome, string] {
  try {
    return play(name, fault);
  } catch (error) {
    if (error instanceof CrmError) return ["no verdict", error.message];
    return ["wrong", error instanceof Error ? (error.stack ?? "") : String(error)];
  }
}

requireCases();
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { part: { type: "string", default: "1/1" }, fault: { type: "string" } },
});
const [part = 1, parts = 1] = values.part.split("/").map(Number);
const names = CASES.filter(
  (name) => positionals.length === 0 || positionals.some((word) => name.includes(word)),
).filter((_, at) => at % parts === part - 1);
const outcomes = names.map((name) => {
  const [outcome, text] = outcomeOf(name, values.fault);
  if (text !== "") console.log(`${name}: ${outcome}: ${text}`);
  return outcome;
});
const count = (wanted: Outcome) => outcomes.filter((outcome) => outcome === wanted).length;
const played = outcomes.length - count("too large");
console.log(
  `${count("verdict")} of ${played} cases have a verdict on every service, and ${resting} come to rest; ${count("wrong")} are wrong`,
);
process.exit(
  count("wrong") === 0 && played > 0 && count("verdict") >= LEAST_SHARE * played ? 0 : 1,
);
