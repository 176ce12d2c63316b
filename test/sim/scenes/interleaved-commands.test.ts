/** Commands during which something else happens in the cluster. */
import { expect, test } from "bun:test";
import { Exit } from "../../../lib/base/exit.ts";
import { dummy, SimulatedHost, UNFENCED } from "../../lib/support/simulated-host.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { open } from "./maintaining.ts";

test(
  "`quorate maintain --done` names a service that is down",
  () => {
    const { stage, line, ends } = open();
    expect(ends(line.start("server6", { hasCommand: false }))).toBe(0);
    stage.world.agents.exitOf = ({ resource, action }, usual) =>
      resource === "web" && action !== "stop" ? Exit.notConfigured : usual;
    stage.pass(30);
    const done = line.start("server6", { mode: "done", hasCommand: false });
    ends(done);
    expect(stage.hostsOf("web")).toBe("");
    expect(done.text).toMatch(/server6 is back. But web /);
  },
  COMPUTING_LIMIT_MS,
);

test(
  "a ban that is made while a clone restarts on the same node stays",
  async () => {
    const host = new SimulatedHost([UNFENCED, dummy("c1"), "clone all c1"], { nodes: 3 });
    const ban = Promise.withResolvers();
    host.during("stop c1", () => ban.resolve(host.type("crm_resource --ban -r all -N server7")));
    host.durations.set("stop c1", 15);
    const restart = await host.type("crm_resource --restart -r all -N server7");
    expect([restart, await ban.promise]).toMatchObject([{ exit: 1 }, { exit: 0 }]);
    host.stage.pass(20);
    expect(host.stage.hostsOf("c1")).toBe("server6 server8");
  },
  COMPUTING_LIMIT_MS,
);
