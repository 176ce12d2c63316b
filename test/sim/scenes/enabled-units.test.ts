/** A unit that is enabled at boot, as Debian's packages leave it, runs only where the cluster starts it. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const MAILER = `${NO_FENCING}
  primitive mailer systemd:mailer op monitor interval=10s
  location home mailer 100: server6`;

/** Returns a stage on which server7 has lost its power, and has just booted. */
function afterBoot(more: string, job = "mailer") {
  const stage = new Stage({ hasSystemd: true }, 1);
  stage.start("server6", "server7", "server8");
  stage.pass(6);
  stage.configure(`${MAILER}\n${more}`);
  stage.pass(12);
  expect(stage.hostsOf("mailer")).toBe("server6");
  const standby = stage.node("server7");
  standby.systemd.enabled.set("mailer.service", job);
  stage.world.crash(standby);
  stage.pass(20);
  stage.world.start(standby);
  stage.pass(0.2);
  return stage;
}

test("the guard outlasts a power cut, and lets the cluster start the unit", () => {
  const stage = afterBoot("");
  expect(stage.hostsOf("mailer")).toBe("server6");
  stage.pass(20);
  stage.configure("location away mailer inf: server7");
  stage.pass(20);
  expect(stage.hostsOf("mailer")).toBe("server7");
});

test("where the resource may never run, the unit can have another job", () => {
  const stage = afterBoot("location never mailer resource-discovery=never -inf: server7", "relay");
  expect(stage.world.agents.isRunning(stage.node("server7").id, "relay")).toBe(true);
});
