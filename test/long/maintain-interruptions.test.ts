/** The simulator interrupts `quorate maintain` at each step, in each way. */
import { describe, expect, test } from "bun:test";
import { Exit } from "../../lib/base/exit.ts";
import { HOSTS, open, TIMEOUT_S, WEB } from "../sim/scenes/maintaining.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";

type Scene = ReturnType<typeof open>;
const apart = ({ stage }: Scene, id: number, others: readonly number[]): void => {
  stage.world.network.partition(new Set([id]), new Set(others));
  stage.world.after(15_000, () => stage.world.network.heal());
};
const reset = ({ stage, line }: Scene, host: string): void => {
  line.cutPower(host);
  stage.world.after(12_000, () => line.boot(host, true));
};

/** server6 has the turn, and is the controller at first. */
const INTERRUPTIONS: Readonly<Record<string, (scene: Scene) => void>> = {
  "its host loses power": (scene) => reset(scene, "server6"),
  "another host loses power": (scene) => reset(scene, "server7"),
  "all hosts lose power": (scene) => HOSTS.forEach((host) => void reset(scene, host)),
  "its host is cut off": (scene) => apart(scene, 6, [7, 8]),
  "another host is cut off": (scene) => apart(scene, 7, [6, 8]),
  "its manager is killed": ({ stage }) => stage.world.killManager(stage.node("server6")),
  "its corosync is restarted": ({ stage, line }) => {
    stage.world.terminate(stage.node("server6"));
    stage.world.after(5000, () => line.startCluster("server6"));
  },
  "it is killed": ({ line }) => line.kill("server6"),
  "it gets Ctrl-C": ({ line }) =>
    line.processes.findLast(({ host }) => host === "server6")?.events.push({ kind: "interrupted" }),
};

describe.each(["draining", "working", "rebooting", "off", "returning"])(
  "at the step %s",
  (step) => {
    test.each(Object.keys(INTERRUPTIONS))(
      "%s",
      (name) => {
        const scene = open(`property stonith-enabled=false\n${WEB}`);
        const { stage, line, ends, reaches, rests } = scene;
        line.start("server6", { reboots: true });
        reaches("server6", "draining");
        for (const host of HOSTS.slice(1)) line.start(host);
        if (step === "off") stage.until("it is off", () => !stage.node("server6").isUp);
        else reaches("server6", step);
        if (step === "working") stage.until("the command runs", () => line.worked.length > 0);
        INTERRUPTIONS[name]!(scene);
        stage.pass(20);
        rests();
        stage.pass(TIMEOUT_S);
        // Either the turn is over, or nobody has gone on, and the status says so.
        const isStopped = line.stepOf("server6", "server7") !== undefined;
        if (isStopped) {
          expect(stage.status("server7")).toContain("has stopped at server6");
          expect(line.worked.filter((host) => host !== "server6")).toEqual([]);
          expect(ends(line.start("server8"))).toBe(Exit.unsatisfied);
          expect(ends(line.start("server6", { mode: "done" }))).toBe(Exit.ok);
        }
        expect(ends(line.start("server8"))).toBe(Exit.ok);
        expect(line.worked.filter((host) => host === "server6").length).toBeLessThan(2);
        expect(line.violations).toEqual([]);
        stage.untilRuns("web", "server6");
        // The command removes the note of its wait as it exits, and the ring has yet to deliver that.
        stage.pass(1);
        expect(stage.status("server7")).not.toMatch(/standby|Turns|OFFLINE/);
      },
      COMPUTING_LIMIT_MS,
    );
  },
);
