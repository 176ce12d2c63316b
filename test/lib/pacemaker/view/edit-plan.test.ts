/** What an edit causes: changes compared with what happens anyway, outages from past durations, and the texts. */
import { describe, expect, test } from "bun:test";
import { isRejection } from "../../../../lib/base/error.ts";
import { mapElements, withAttr } from "../../../../lib/base/xml/node.ts";
import { type CibDoc, cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import {
  editPlanText,
  editPlanXml,
  interruptionText,
} from "../../../../lib/pacemaker/render/edit-plan.ts";
import { resultJson } from "../../../../lib/pacemaker/render/result-json.ts";
import { schedule } from "../../../../lib/pacemaker/scheduler/schedule.ts";
import {
  changePlanner,
  type EditPlan,
  planEdit,
} from "../../../../lib/pacemaker/view/edit-plan.ts";
import { cluster } from "../scheduler/notation.ts";

const NOW = 1_700_000_000;

const WEB = "primitive web ocf:pacemaker:Dummy";
const DB = "primitive db ocf:heartbeat:pgsql";
const LOG = "primitive log lsb:log";
const STOPPED_ONCE = "op web_stop_0@two=0\nop db_stop_0@two=0";
/** Nothing moves by itself. */
const STABLE = "defaults resource-stickiness=100";
const RUNNING = "nodes one two\nrun web one\nrun db two";

function planned(live: CibDoc, edited: CibDoc): EditPlan {
  const plan = planEdit(live, edited, NOW);
  if (isRejection(plan)) throw new Error(plan.text);
  return plan;
}

/** Returns the document with durations for operations, such as "web start", in milliseconds. */
function timed(doc: CibDoc, durations: Readonly<Record<string, number>>): CibDoc {
  const root = mapElements(doc.root, (node, parent) => {
    const ms = durations[`${parent?.attrs.get("id")} ${node.attrs.get("operation")}`];
    return ms === undefined ? node : withAttr(node, "exec-time", String(ms));
  });
  return cibDoc(root);
}

describe("changes", () => {
  test.each([
    ["at rest", ""],
    ["about to stop db", "location no db -inf: one\nlocation never db -inf: two"],
  ])("are the same with the present schedule of a cluster that is %s", (_, more) => {
    const lines = [RUNNING, STABLE, WEB, DB, more];
    const live = cluster(lines.join("\n"));
    const { root } = cluster([...lines, "location away web inf: two"].join("\n"));
    const present = schedule(live, NOW);
    expect(present.graph.synapses.length === 0).toBe(more === "");
    expect(changePlanner(live, NOW, undefined, present)(root)).toEqual(
      changePlanner(live, NOW)(root),
    );
  });

  test("the summary counts the instances that have a line each", () => {
    const edited = cluster(`nodes one two\n${WEB}\n${DB}\nclone dbs db`);
    const lines = editPlanText(planned(cluster("nodes one two"), edited)).split("\n");
    expect(lines[0]).toBe("2 resources will start (3 instances)");
    expect(lines.filter((line) => line.includes(" starts on "))).toHaveLength(3);
  });

  test("only what the edit adds or prevents is shown, and the rest is counted", () => {
    const live = cluster(`nodes one two\nrun web one\n${WEB}\n${DB}\nprimitive log lsb:log`);
    const edited = cluster(
      `nodes one two\n${WEB} meta target-role=Stopped\n${DB} meta target-role=Stopped\nprimitive log lsb:log`,
    );
    const plan = planned(live, edited);
    expect(
      editPlanText(plan).replace(plan.id, "N"),
    ).toBe(`1 resource will stop, 1 planned change will not happen
  web stops on one
  no longer planned: db starts on two
  1 other change will happen anyway
Plan N
`);
  });

  test("an edit without consequences has an empty plan", () => {
    const live = cluster(`${RUNNING}\n${WEB}\n${DB}`);
    const plan = planned(live, cluster(`nodes one two\n${WEB}\n${DB}\nlocation l web 5: one`));
    expect(editPlanText(plan)).toStartWith("Nothing will stop, start or move\nPlan 0.1-");
    expect(interruptionText(plan)).toBeUndefined();
  });

  test("an operation that the status does not have takes as long as the history says", () => {
    const live = cluster(`${RUNNING}\n${STABLE}\n${WEB}\n${DB}`);
    const edited = cluster(`nodes one two\n${STABLE}\n${WEB}\n${DB}\nlocation l web -inf: one`);
    const recorded = ({ id }: { readonly id: string }, operation: string) =>
      id === "web" ? { stop: 4000, start: 3000 }[operation] : undefined;
    const plan = planEdit(live, edited, NOW, recorded);
    expect(isRejection(plan) ? "" : editPlanText(plan)).toContain(
      "web moves from one to two, outage about 7 s",
    );
  });

  test("a node that an edit fences also stops its resources", () => {
    const device = "primitive f stonith:fence_x";
    const running = "run web one\nrun log one\nrun f two";
    const common = `nodes one two\nset stonith-enabled=true\n${STABLE}\n${WEB}\n${LOG}\n${device}`;
    const live = cluster(`${common}\n${running}`);
    const edited = cluster(`${common}\nrsc_ticket t site: web loss-policy=fence`);
    expect(editPlanText(planned(live, edited))).toContain(`  one is fenced
  web stops on one
  log moves from one to two, outage unknown
`);
  });
});

describe("outages", () => {
  const common = `nodes one two\n${STABLE}\n${WEB}\n${DB}\norder o inf: db web`;
  const live = cluster(`${common}\nrun web one\nrun db one\n${STOPPED_ONCE}`);
  const edited = cluster(`${common}\nlocation l db -inf: one`);
  const plan = (durations: Readonly<Record<string, number>>) =>
    editPlanText(planned(timed(live, durations), edited));

  test("an outage lasts until everything that the service waits for is done", () => {
    const all = { "web start": 1000, "web stop": 2000, "db start": 4000, "db stop": 500 };
    expect(plan(all)).toStartWith(`1 resource will restart, 1 will move, longest outage about 8 s
  web restarts on one, outage about 8 s
  db moves from one to two, outage about 5 s
`);
  });

  test("an operation that has never run makes the outage a lower limit, or unknown", () => {
    expect(plan({ "web start": 1000, "db start": 4000 })).toContain(
      "web restarts on one, outage at least 5 s",
    );
    expect(plan({})).toContain("longest outage unknown");
  });

  test("a commit names the worst interruption and counts the others", () => {
    expect(interruptionText(planned(timed(live, { "db start": 4000 }), edited))).toBe(
      "this stops web on one for at least 4 s, and interrupts 1 other resource",
    );
  });
});

test("the number changes with the configuration, the state and the edit", () => {
  const live = cluster(`${RUNNING}\n${WEB}\n${DB}`);
  const stopped = cluster(`nodes one two\n${WEB} meta target-role=Stopped\n${DB}`);
  const moved = cluster(`nodes one two\nrun web two\nrun db two\n${WEB}\n${DB}`);
  const newer = cibDoc(withAttr(live.root, "epoch", "9"));
  const ids = [
    planned(live, stopped),
    planned(live, live),
    planned(moved, stopped),
    planned(newer, stopped),
  ].map(({ id }) => id);
  expect(new Set(ids).size).toBe(4);
  expect(planned(live, stopped).id).toBe(ids[0] ?? "");
});

test("JSON has the changes as lists, and times as numbers", () => {
  const live = cluster(`${RUNNING}\n${WEB}\n${DB}`);
  const plan = planned(live, cluster(`nodes one two\n${WEB} meta target-role=Stopped\n${DB}`));
  expect(JSON.parse(resultJson("", [editPlanXml(plan)]))).toMatchObject({
    plan: { id: plan.id, others: 0, change: [{ kind: "stop", resource: "web", from: "one" }] },
  });
});
