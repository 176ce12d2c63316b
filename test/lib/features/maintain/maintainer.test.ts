/** The steps of a turn, and what stops the line (docs/reference/nodes.md "Maintenance turns"). */
import { expect, test } from "bun:test";
import { withChildById } from "../../../../lib/base/xml/by-id.ts";
import type { MaintainEvent, MaintainRequest } from "../../../../lib/features/maintain/events.ts";
import { Maintainer } from "../../../../lib/features/maintain/maintainer.ts";
import type { QuorumOutlook } from "../../../../lib/features/maintain/obstacles.ts";
import { type StandbyChange, withTurn } from "../../../../lib/features/maintain/turn-edit.ts";
import { cibDoc, sectionOf, withSection } from "../../../../lib/pacemaker/cib/document.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { type Turn, turnOf } from "../../../../lib/pacemaker/status/turns.ts";
import { controllerOf, docOf, PINNED, replicas, THEN } from "./clusters.ts";

const TIMEOUT_S = 100;
/** A new state of the cluster, seconds that pass, an event for the command, or another change. */
type Step = string | number | MaintainEvent | ((run: Run) => void);

class Run {
  doc = docOf("run db a");
  now = THEN;
  quorum: QuorumOutlook = "kept";
  findings = {};
  answers = true;
  isWritable = true;
  /** What was stored and done, in order. */
  readonly trace: string[] = [];
  atBoot = "never";
  private readonly core: Maintainer;

  constructor(request: Partial<MaintainRequest>) {
    const usual = { hasCommand: true, reboots: false, isForced: false, timeoutSeconds: TIMEOUT_S };
    this.core = new Maintainer({ mode: "begin", ...usual, ...request });
  }

  take(step: Step): void {
    if (typeof step === "number") this.now += step;
    else if (typeof step === "function") step(this);
    else if (typeof step === "object") this.post(step);
    else {
      const [own] = sectionOf(this.doc.root, "nodes").children;
      this.doc = cibDoc(
        withSection(docOf(step).root, "nodes", (all) => withChildById(all, "a", () => own)),
      );
    }
  }

  /** Often enough to store a step, read it back, and begin it. */
  poll(): void {
    for (let count = 0; count < 4; count++) {
      const { doc, quorum } = this;
      const status = readStatus(doc, this.now);
      const sight = {
        doc,
        status,
        node: "a",
        quorum,
        controller: controllerOf(status),
        ...this.findings,
      };
      this.post({ kind: "seen", sight: this.answers ? sight : undefined });
    }
  }

  private post(event: MaintainEvent): void {
    if (this.trace.at(-1)?.startsWith("exit")) return;
    for (const effect of this.core.step(this.now, event)) {
      if (effect.kind === "write" && this.isWritable) {
        this.doc = effect.edited;
        const [node] = readStatus(this.doc, this.now).nodes;
        this.trace.push(`${turnOf(node, this.now)?.step ?? "free"}${node.standby ? "*" : ""}`);
      } else if (effect.kind === "at-boot") this.atBoot = effect.resume;
      else if (effect.kind === "exit") this.trace.push(`exit ${effect.exit}`);
      else if (/^(run|reboot|start-cluster)$/.test(effect.kind)) this.trace.push(effect.kind);
    }
  }
}

/** The command looks after each step, or list of steps. In the trace, * marks the standby. */
function play(request: Partial<MaintainRequest>, steps: readonly (Step | Step[])[]): Run {
  const run = new Run(request);
  for (const together of steps) {
    for (const step of [together].flat()) run.take(step);
    run.poll();
  }
  return run;
}

const set = (fields: Partial<Run>) => (run: Run) => Object.assign(run, fields);
const turn =
  (id: string, step: Turn["step"] | undefined, standby: StandbyChange = "begin") =>
  (run: Run) => {
    const deadline = step === "drained" || step === "stopped" ? {} : { until: run.now + 1000 };
    run.doc = withTurn(
      run.doc,
      { id },
      step && { step, since: THEN, replicas: {}, ...deadline },
      standby,
    );
  };
const online = (run: Run) => {
  const [node] = readStatus(run.doc, run.now).nodes;
  run.doc = withTurn(run.doc, node, turnOf(node, run.now), "end");
};

const [HERE, MOVED] = ["run db a", "run db b"];
const [ENDS, FAILS] = [undefined, "it has failed"].map((failure) => ({ kind: "ended", failure }));
const CTRL_C = { kind: "interrupted" };
const [FORCE, REBOOT, DONE] = [{ isForced: true }, { reboots: true }, { mode: "done" }];
const BOOTED = { mode: "resume", hasCommand: false, reboots: true };
const [SHORT, WHOLE] = ["lost-for-now", "kept"].map((quorum) => set({ quorum }));
const SILENT = set({ answers: false });
const LATE = TIMEOUT_S + 1;
const WORKS = "draining* working* run";
const BACK = "returning free exit 0";

test.each([
  ["another node has the turn", "", FORCE, [turn("c", "working")]],
  ["that turn ends", "draining*", {}, [turn("c", "drained"), turn("c", undefined)]],
  ["the line is stopped", "exit 113", FORCE, [turn("c", "stopped")]],
  ["another turn is overdue", "exit 113", {}, [[turn("c", "working"), 1001]]],
  ["the line moves on in time", "", {}, [turn("c", "working"), 90, turn("c", "rebooting"), 90]],
  ["there is no quorum", "", FORCE, ["no-quorum"]],
  ["the cluster is busy", "", FORCE, ["op db_start_0@b=193"]],
  ["votes are missing", "", FORCE, [SHORT, TIMEOUT_S]],
  ["votes are missing for too long", "exit 124", {}, [SHORT, LATE]],
  ["quorum needs this node", "exit 107", {}, [set({ quorum: "lost" })]],
  ["a restart would split the ring", "exit 107", FORCE, [set({ findings: { split: "No key" } })]],
  ["a service needs this node", "exit 107", {}, [`${HERE}; ${PINNED}`]],
  ["that is forced", WORKS, FORCE, [`${HERE}; ${PINNED}`, PINNED]],
  ["replicas lag", "", {}, [replicas("a", [9, -1, -1])]],
  ["replicas lag, with --force", "draining*", FORCE, [replicas("a", [9, -1, -1])]],
  ["the turn is not stored", "", {}, [[MOVED, set({ isWritable: false })]]],
  ["Ctrl-C is pressed", "exit 1", {}, [SHORT, CTRL_C]],
])("before the turn, if %s: %p", (_, expected, request, steps) => {
  expect(play(request, steps).trace.join(" ")).toBe(expected);
});

test.each([
  ["services have not moved yet", "", {}, [TIMEOUT_S]],
  ["they have moved", "working* run", {}, [MOVED]],
  ["there is no command", "drained* exit 0", { hasCommand: false }, [MOVED]],
  ["it only reboots", "rebooting* reboot", { hasCommand: false, ...REBOOT }, [MOVED]],
  ["the time is up", "stopped exit 124", {}, [LATE]],
  ["a service cannot stop", "returning stopped exit 1", FORCE, [`${HERE}; op db_stop_0@a=1`, 1]],
  ["a service has become unmanaged", "stopped exit 1", {}, [`${HERE}; defaults is-managed=false`]],
  ["a service starts nowhere else", "returning", {}, [PINNED]],
  ["that service is back", "returning stopped exit 1", {}, [PINNED, HERE]],
  ["it does not come back", "returning stopped exit 1", {}, [PINNED, LATE]],
  ["Ctrl-C is pressed while a service is down", "returning free exit 1", {}, ["", CTRL_C, HERE]],
  [
    "an attribute waits for its delay",
    "",
    {},
    [[MOVED, set({ findings: { unwritten: ["pingd of b"] } })]],
  ],
  ["another node has failed", "", {}, [[MOVED, SHORT]]],
  ["quorum is lost", "", {}, ["no-quorum"]],
  ["the next step is not stored", "", {}, [[MOVED, set({ isWritable: false })]]],
  ["another node has a turn too", "free exit 75", {}, [[MOVED, turn("c", "draining")]]],
  ["somebody ends the standby", "free exit 1", {}, [online]],
  ["Ctrl-C is pressed", "free exit 1", {}, [CTRL_C]],
])("during the drain, if %s: %p", (_, expected, request, steps) => {
  expect(play(request, [HERE, ...steps]).trace.join(" ")).toBe(`draining* ${expected}`.trim());
});

test.each([
  ["it succeeds", BACK, {}, [ENDS]],
  ["it fails", "stopped* exit 1", REBOOT, [FAILS]],
  ["it is slow", "", {}, [LATE]],
  ["it has taken too long", "stopped* exit 124", REBOOT, [LATE, ENDS]],
  ["it survives Ctrl-C", BACK, {}, [CTRL_C, ENDS]],
  ["it has stopped the cluster", "start-cluster", {}, [SILENT, ENDS]],
  ["its failure cannot be stored", "exit 1", {}, [SILENT, FAILS, 121]],
  ["a merge has removed the turn", "working*", {}, [turn("a", undefined, "end")]],
  ["a reboot follows", "rebooting* reboot exit 0", REBOOT, [ENDS, ENDS]],
  ["votes are missing for that", "rebooting*", REBOOT, [SHORT, ENDS]],
  ["they are back", "rebooting* reboot", REBOOT, [SHORT, ENDS, WHOLE]],
  ["Ctrl-C ends that wait", "rebooting* stopped* exit 1", REBOOT, [SHORT, ENDS, CTRL_C]],
  ["somebody ends the standby", "rebooting stopped exit 1", REBOOT, [online, ENDS]],
  [
    "a service is back",
    "rebooting* stopped* exit 1",
    REBOOT,
    [`${HERE}; defaults is-managed=false`, ENDS],
  ],
  [
    "another node has a turn too",
    "rebooting* stopped* exit 1",
    REBOOT,
    [turn("c", "working"), ENDS],
  ],
  ["services are still starting", "returning", {}, ["op db_start_0@a=193", ENDS]],
  ["one fails here afterwards", "returning stopped exit 1", {}, [[ENDS, "op db_start_0@a=1"]]],
])("after the command has begun, if %s: %p", (_, expected, request, steps) => {
  expect(play(request, [MOVED, ...steps]).trace.join(" ")).toBe(`${WORKS} ${expected}`.trim());
});

const [READY, BEHIND] = [1, -1].map((score) => replicas("b", [score, 9, 1]));

test.each([
  ["has been ready for less than two monitors", "returning", [READY, 19]],
  ["has been ready for two monitors", BACK, [READY, 20]],
  ["has fallen behind in between", "returning", [READY, 10, BEHIND, READY, 19]],
  ["does not catch up", "returning stopped exit 124", [20, LATE]],
])("if its replica %s: %p", (_, expected, steps) => {
  const drained = replicas("b", [1, 9, 1]).replace("run pg a", "");
  const { trace } = play({}, [READY, drained, [ENDS, BEHIND], ...steps]);
  expect(trace.join(" ")).toBe(`${WORKS} ${expected}`);
});

test.each([
  ["drained", DONE, BACK],
  ["stopped", DONE, BACK],
  ["working", DONE, "exit 108"],
  ["working", { ...DONE, ...FORCE }, "free exit 0"],
  ["rebooting", BOOTED, BACK],
  ["working", { ...BOOTED, reboots: false }, "stopped* exit 1"],
  [undefined, BOOTED, "free exit 0"],
  ["working", { mode: "killed" }, "stopped* exit 113"],
  ["rebooting", { mode: "killed" }, "exit 108"],
  ["stopped", {}, "exit 113"],
  ["drained", {}, "exit 108"],
  ["drained", { hasCommand: false }, "exit 0"],
])("a new process finds the step %s, with %j: %p", (step, request, expected) => {
  expect(play(request, [[MOVED, turn("a", step)]]).trace.join(" ")).toBe(expected);
});

test("the standby stays if somebody else has set it, or the node is down", () => {
  const own = play({}, [set({ doc: docOf(`${MOVED}; state a standby`) }), ENDS]);
  expect(own.trace.join(" ")).toBe(`${WORKS} returning* free* exit 0`);
  const down = play(DONE, [[`${MOVED}; state a offline`, turn("a", "stopped")]]);
  expect(down.trace.join(" ")).toBe("free* exit 0");
});

test.each([
  ["unplanned", REBOOT, [MOVED]],
  ["planned", REBOOT, [MOVED, ENDS]],
  ["unplanned", BOOTED, [SILENT]],
  ["never", {}, [MOVED, ENDS]],
])("the next boot resumes as %s after %j", (expected, request, steps) => {
  expect(play(request, steps).atBoot).toBe(expected);
});

test("only a boot that was asked for starts the cluster", () => {
  expect(play(BOOTED, [SILENT]).trace).toEqual(["start-cluster"]);
  expect(play({ ...BOOTED, reboots: false }, [SILENT]).trace).toEqual([]);
});

test.each([
  ["", "", BACK],
  ["", "exit code 6", "returning stopped exit 1"],
  ["exit code 5", "exit code 5", BACK],
])(
  "if an agent complains of %p before the command, and of %p after it: %s",
  (before, after, expected) => {
    const says = (text) => set({ findings: { complaints: new Map([["db", text]]) } });
    expect(play({}, [HERE, [MOVED, says(before)], [ENDS, says(after)]]).trace.join(" ")).toBe(
      `${WORKS} ${expected}`,
    );
  },
);
