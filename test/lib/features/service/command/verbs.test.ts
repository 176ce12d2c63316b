/** `quorate service start`, `stop`, `restart`, `move` and `test`, on simulated hosts that run the agents of a service. */
import { describe, expect, test } from "bun:test";
import { dispatch } from "../../../../../cmd/dispatch.ts";
import type { Session } from "../../../../../lib/cli/tool.ts";
import { serviceStatements } from "../../../../../lib/features/service/resources.ts";
import { CHECKED, serving } from "../../../../sim/scenes/serving.ts";
import { DEVICE, Stage } from "../../../../sim/scenes/stage.ts";
import { dummy, SimulatedHost, Terminal } from "../../../support/simulated-host.ts";

const EVERYWHERE = { ...CHECKED, isEverywhere: true };
const WORKER = { addresses: [] };
const ALL = "server6 server7 server8";

class Watched extends Terminal {
  /** What a terminal would show while the command works. */
  readonly shown: string[] = [];

  override session(program: string): Session {
    const show = (text: string): void => void this.shown.push(text);
    return { ...super.session(program), warn: show, progress: (_, text) => show(text) };
  }
}

function open(more = {}, options = {}, host = "server6") {
  const { stage, hosts, starts } = serving(more, options);
  const terminal = new Watched(stage, host);
  const { agents } = stage.world;
  const usual = agents.durationOf;
  const run = async (words: string) => {
    terminal.shown.length = 0;
    const { exit, out, err } = await terminal.type(`service ${words}`);
    return { exit, text: [...terminal.shown, out, err].join("\n") };
  };
  return {
    stage,
    hosts,
    starts,
    terminal,
    run,
    /** Runs a command, and expects its exit code and a part of its output. */
    async gives(words: string, exit: number, text: string): Promise<void> {
      expect(await run(words)).toEqual({ exit, text: expect.stringContaining(text) });
    },
    configure(lines: string): void {
      stage.configure(lines);
      stage.pass(5);
      starts.length = 0;
    },
    /** Makes an action such as "stop www-service" take long, and lets something happen when it first begins. */
    slow(action: string, seconds: number, happen = () => {}): void {
      const once = [happen];
      agents.durationOf = (effect, ...rest) => {
        if (`${effect.action} ${effect.resource}` !== action) return usual?.(effect, ...rest);
        for (const one of once.splice(0)) stage.world.after(1000, one);
        return 1000 * seconds;
      };
    },
    fail(action: string, resource: string, ...ids: number[]): void {
      for (const id of ids) agents.broken.add(`${id} ${resource} ${action}`);
    },
    configuration: (on = "server8") => new Terminal(stage, on).configuration(),
  };
}

describe.each([
  ["a stateless service", CHECKED, "www-service", ""],
  ["a service with data", { ...CHECKED, isStateless: false }, "www-service", ""],
  ["a service that runs everywhere", EVERYWHERE, "www-address", ALL],
  ["a service with a hook", { hook: "route-here" }, "www-hook", ""],
  ["a unit alone", WORKER, "www-service", ""],
])("%s", (_, more, part, units) => {
  test("moves, restarts in place, stops and starts, and each command ends with its outcome", async () => {
    const { stage, starts, gives, configuration } = open(more);
    const before = await configuration();
    await gives("move www server8", 0, "www runs on server8.");
    expect([stage.hostsOf(part), await configuration()]).toEqual(["server8", before]);
    stage.pass(30);
    starts.length = 0;
    await gives("restart www", 0, "www runs on server8.");
    expect(starts).toEqual(expect.arrayContaining([`${part} server8`, "www-service server8"]));
    expect(stage.hostsOf("www-service")).toBe(units || "server8");
    expect(await configuration()).toBe(before);
    await gives("move www", 0, "www moves from server8 to server6.");
    expect(stage.hostsOf(part)).toBe("server6");
    await gives("stop www", 0, "www is stopped.");
    expect([part, "www-service"].map((id) => stage.hostsOf(id))).toEqual(["", ""]);
    await gives("start www", 0, "www runs on server6.");
    expect([stage.hostsOf(part), stage.hostsOf("www-service")]).toEqual([
      "server6",
      units || "server6",
    ]);
  });
});

describe("without a change", () => {
  test("--dry-run says what would happen, also to others", async () => {
    const { starts, gives, configure, configuration } = open();
    configure(`${dummy("user", "meta stateless=true")}\ncolocation near inf: user www`);
    const before = await configuration();
    await gives("move www server7 --dry-run", 0, "www-address moves from server6 to server7");
    await gives("move www -n", 0, "this also interrupts user");
    await gives("restart www -n", 0, "this also interrupts user");
    await gives("stop www -n", 0, "this also stops user");
    await gives("start www -n", 0, "www runs on server6. Nothing was changed.");
    await gives("move www SERVER6", 0, "www runs on server6. Nothing was changed.");
    expect([starts, await configuration()]).toEqual([[], before]);
    await gives("stop www", 0, "www is stopped.");
    await gives("start www -n", 0, "www-address starts on server6");
    for (const verb of ["move", "restart"])
      await gives(`${verb} www`, 113, 'stopped on purpose; "quorate service start www"');
    expect(starts).toEqual([]);
  });

  test("wrong words are named", async () => {
    const { gives, configure } = open();
    configure(dummy("db", "meta stateless=true"));
    await gives("stop wwww", 105, "did you mean www?");
    await gives("stop nginx.service", 105, "no service nginx.service; that unit belongs to www");
    await gives("restart db", 105, 'db is a plain resource, not a service; "crm resource"');
    await gives("start www-units", 105, "a part of the service www");
    await gives("move www nowhere", 105, "nowhere: node name not recognized");
    await gives("move www server7 server8", 64, "move NAME [NODE]");
    await gives("stop www server7", 64, "one service");
    await gives("move", 64, "one service");
    await gives("stop www --address 192.0.2.10", 64, "has no option --address");
  });

  test.each([
    ["resource maintenance www on", "in maintenance"],
    ["configure property maintenance-mode=true", "in maintenance"],
    ["node maintenance server6", "in maintenance"],
    ["resource unmanage www", "not managed"],
  ])("after %p, nothing is stored for later", async (line, state) => {
    const { stage, terminal, gives, configuration } = open();
    await terminal.crm(line);
    stage.pass(3);
    const before = await configuration();
    for (const verb of ["start", "stop", "restart", "move"])
      await gives(`${verb} www`, 113, `www is ${state}`);
    expect(await configuration()).toBe(before);
  });

  test("while a fencing fails, a service that would not start again is neither moved nor restarted", async () => {
    const { stage, gives, configure } = open({ isStateless: false });
    configure(`${DEVICE} params pcmk_host_list="server6 server7"\nproperty stonith-enabled=true`);
    stage.world.crash(stage.node("server8"));
    stage.pass(30);
    for (const verb of ["restart", "move"])
      await gives(`${verb} www`, 113, "fencing of server8 fails, so www would stay down");
    expect(stage.hostsOf("www-service")).toBe("server6");
  });

  test("without quorum, only --force acts, and speaks only of its own part", async () => {
    const { stage, gives } = open({ acceptsSplit: true, needsNoQuorum: true });
    for (const name of ["server7", "server8"]) stage.world.crash(stage.node(name));
    stage.pass(20);
    for (const verb of ["start", "stop", "restart", "move"])
      await gives(`${verb} www`, 106, "www may run elsewhere");
    expect(stage.hostsOf("www-service")).toBe("server6");
    await gives("restart www --force", 0, "www runs on server6.");
    await gives("stop www --force", 0, "www is stopped in this part of the cluster.");
  });

  test.each([
    ["stop", '"quorate service stop NAME", or "crm cluster stop"'],
    ["move", '"quorate service move NAME [NODE]"'],
    ["standby", '"crm node standby NODE"'],
    ["cleanup", "crm resource cleanup"],
    ["fence", "crm node fence"],
    ["configure", "crm configure"],
  ])("quorate %s names the command", async (word, meant) => {
    expect(await dispatch("quorate", [word, "www"])).toEqual({
      exit: 64,
      err: expect.stringContaining(meant),
    });
  });
});

describe("move", () => {
  test("refuses a node that is unfit, in standby, in maintenance or banned, and chooses none of them", async () => {
    const { stage, hosts, starts, terminal, gives } = open(EVERYWHERE);
    hosts.checkAnswer = (host) => (host === "server7" ? "wrong" : "ok");
    stage.pass(15);
    await gives("move www server7 --force", 113, "server7 is not fit for www: the answer is wrong");
    await gives("move www -n", 0, "from server6 to server8");
    await gives("test www -n", 0, "www moves to server8, then back to server6.");
    for (const [line, undo, why] of [
      ["node maintenance server8", "node ready server8", "server8 is in maintenance"],
      ["resource ban www server8", "resource clear www", "cli-ban-www-on-server8"],
      ["node standby server8", "node online server8", "server8 is in standby"],
    ]) {
      await terminal.crm(line, "-w");
      await gives("move www server8", 113, why);
      await gives("move www", 113, "no other node can run www; server7 is not fit");
      await terminal.crm(undo, "-w");
    }
    expect(starts.filter((one) => one.startsWith("www-address"))).toEqual([]);
  });

  test("is not held up by the maintenance of a third node", async () => {
    const { terminal, gives } = open(EVERYWHERE);
    await terminal.crm("node maintenance server8", "-w");
    await gives("move www", 0, "www runs on server7.");
  });

  test("says first that the service would move back", async () => {
    const { stage, starts, gives, run, configure } = open();
    configure("location home www 5000: server6");
    await gives("move www server7", 113, "www would move back to server6 at once");
    await gives("move www", 113, "because of location home");
    expect(starts).toEqual([]);
    const { exit, text } = await run("move www server7 --force");
    expect([exit, stage.hostsOf("www-service")]).toEqual([1, "server6"]);
    expect(text).toMatch(/would move back.*www moves from.*ran on server7, but did not stay/s);
  });

  test("a preference below the stickiness does not draw it back", async () => {
    const { stage, gives, configure } = open();
    configure("location home www 50: server6");
    await gives("move www server7", 0, "www runs on server7.");
    stage.pass(60);
    expect(stage.hostsOf("www-service")).toBe("server7");
  });

  test("a node that has just recovered keeps the service", async () => {
    const { stage, hosts, gives } = open(EVERYWHERE);
    for (const answer of ["wrong", "ok", "wrong", "ok"] as const) {
      hosts.checkAnswer = (host) => (host === "server7" ? answer : "ok");
      stage.pass(12);
    }
    expect(stage.query("server6", "www-check", "server7")).toEqual(["server7=20000"]);
    await gives("move www server7", 0, "www runs on server7.");
    stage.pass(10);
    expect(stage.hostsOf("www-address")).toBe("server7");
  });

  test("ends the constraint of crm resource move", async () => {
    const { stage, terminal, gives, configuration } = open();
    await terminal.crm("resource move www server7", "-w");
    await gives("restart www", 0, "www runs on server7.");
    await gives("move www server8", 0, "this removes cli-prefer-www");
    expect(await configuration()).not.toContain("cli-");
    expect(stage.hostsOf("www-service")).toBe("server8");
  });

  test.each([
    ["a start", "the start of www-service has failed on server7"],
    ["a check", "the answer is wrong"],
    ["a hook", "the answer is wrong"],
  ])("that fails in %s names the cause, and --force tries again", async (what, cause) => {
    const { stage, hosts, fail, gives, run, configuration } = open({ ...CHECKED, hook: "route" });
    const before = await configuration();
    const wrong = (host: string) => (host === "server7" ? "wrong" : "ok");
    if (what === "a start") fail("start", "www-service", 7);
    else hosts[what === "a hook" ? "hookAnswer" : "checkAnswer"] = wrong;
    const { exit, text } = await run("move www server7");
    const now = stage.hostsOf("www-service");
    expect([exit, now, await configuration()]).toEqual([1, expect.stringMatching(/[68]$/), before]);
    expect(text).toContain(`the move to server7 has failed: ${cause}. Now www runs on ${now}`);
    stage.world.agents.broken.clear();
    hosts.checkAnswer = hosts.hookAnswer = () => "ok";
    await gives("move www server7", 113, "--force tries it again");
    await gives("move www server7 --force -n", 0, "Nothing was changed.");
    await gives("move www server7", 113, "--force tries it again");
    await gives("move www server7 --force", 0, "www runs on server7.");
  });

  test("leaves a move that somebody makes meanwhile", async () => {
    const { stage, slow, gives, configuration } = open(WORKER);
    const byHand = "location cli-prefer-www www role=Started inf: server8";
    slow("stop www-service", 5, () => stage.configure(`${byHand}\nlocation no www -inf: server7`));
    await gives("move www server7", 1, "Now www runs on server8");
    expect((await configuration()).match(/location cli-.*/g)).toEqual([byHand]);
  });

  test("waits for a timer's long job, and says so", async () => {
    const stage = Stage.open("", { hasSystemd: true });
    const timer = { periodMs: 500_000, jobMs: 300_000, isPersistent: false };
    for (const { systemd } of stage.world.nodes)
      systemd.timers.definitions.set("nightly.timer", timer);
    const service = {
      name: "job",
      addresses: [],
      units: ["nightly.timer"],
      checks: [],
      isStateless: true,
    };
    stage.configure(
      serviceStatements(service)
        .map(({ text }) => text)
        .join("\n"),
    );
    const { runs } = stage.node("server6").systemd.timers;
    stage.until("the job begins", () => runs.length > 0, 600);
    const terminal = new Watched(stage);
    expect((await terminal.type("service move job server8")).exit).toBe(0);
    expect(terminal.shown).toEqual([
      "job moves from server6 to server8.",
      "Waiting: the stop of job-service on server6 waits for its job nightly.service",
      "job runs on server8.",
    ]);
    expect(runs.map(({ end }) => end.isCutShort)).toEqual([false]);
  });
});

describe.each(["move www server7", "restart www", "test www"])("%s", (words) => {
  test.each(["SIGINT", "SIGTERM", "SIGHUP", "SIGKILL", "a power cut"] as const)(
    "leaves nothing behind after %s, and the service runs",
    async (end) => {
      const { stage, terminal, slow, run, configuration } = open(WORKER, {}, "server8");
      const before = await configuration("server7");
      slow("stop www-service", 5, () => {
        if (end === "SIGKILL") terminal.kill();
        else if (end === "a power cut") stage.world.crash(stage.node("server8"));
        else process.emit(end);
      });
      const { exit, text } = await run(words);
      expect(exit).not.toBe(0);
      if (end === "SIGINT") expect(text).toContain("interrupted. The ");
      stage.pass(20);
      expect(await configuration("server7")).toBe(before);
      expect(stage.hostsOf("www-service")).toMatch(/^server\d$/);
    },
  );
});

describe("restart", () => {
  test("names a stop that has failed", async () => {
    const { stage, run, gives, configure } = open({ isStateless: false });
    configure(`${DEVICE}\nproperty stonith-enabled=true`);
    await run("move www server7");
    stage.world.agents.broken.add("7 www-service stop");
    await gives("restart www", 0, "the stop of www-service has failed on server7");
  });

  test("says what it waits for", async () => {
    const { slow, gives } = open(WORKER);
    slow("stop www-service", 15);
    await gives("restart www", 0, "Waiting for the stop of nginx on server6");
  });
});

describe("start and stop", () => {
  test("a start that fails everywhere names the cause, and the next one tries again", async () => {
    const { stage, fail, gives } = open();
    await gives("stop www", 0, "www is stopped.");
    fail("start", "www-service", 6, 7, 8);
    await gives("start www", 7, "www is down: the start of www-service has failed on");
    await gives("restart www", 113, '"quorate service start www" starts it');
    stage.world.agents.broken.clear();
    await gives("start www", 0, "www is tried again.");
    expect(stage.hostsOf("www-service")).toMatch(/^server\d$/);
  });

  test("a restart that fails on its node says so, and where the service runs", async () => {
    const { fail, run } = open();
    fail("start", "www-service", 6);
    const { exit, text } = await run("restart www");
    expect(exit).toBe(0);
    expect(text).toMatch(/start of www-service has failed on server6.*www runs on server[78]/s);
  });

  test("a service whose check fails has not started", async () => {
    const { hosts, gives } = open(EVERYWHERE);
    await gives("stop www", 0, "www is stopped.");
    hosts.checkAnswer = () => "wrong";
    await gives("start www", 7, "but does not work: the answer is wrong");
  });

  test.each([
    ["www-units", {}],
    ["www-service", {}],
    ["www-everywhere", EVERYWHERE],
  ])("start also ends the stop of %s", async (id, more) => {
    const { terminal, gives } = open(more);
    await terminal.crm(`resource stop ${id}`, "-w");
    await gives("start www", 0, "www runs on");
  });

  test("stop waits for a slow unit, although the address is gone", async () => {
    const { stage, slow, gives } = open();
    slow("stop www-service", 10);
    await gives("stop www", 0, "Waiting for the stop of nginx on server6");
    expect(stage.hostsOf("www-service")).toBe("");
  });

  test("a stop that fails is no success", async () => {
    const { fail, gives } = open({ isStateless: false });
    fail("stop", "www-service", 6);
    await gives("stop www", 1, "has not stopped: the stop of www-service has failed on server6");
  });

  test("a service on a lost node has not stopped until that node is fenced", async () => {
    const host = new SimulatedHost(
      [DEVICE, dummy("db", "meta quorate-service=db"), "location home db 100: server7"],
      { nodes: 3 },
    );
    const { stage } = host;
    stage.world.power.mode = "fails";
    stage.world.crash(stage.node("server7"));
    stage.pass(10);
    expect(await host.type("service stop db")).toMatchObject({
      exit: 1,
      err: expect.stringContaining("may still run on server7, which is out of reach"),
    });
  });
});

describe("a user with access rules", () => {
  function as(rights: string) {
    const cluster = open();
    cluster.configure(
      `role op read xpath:/cib ${rights}\nacl_target ben op\nproperty enable-acl=true`,
    );
    cluster.terminal.env.CIB_user = "ben";
    return cluster;
  }

  test("who may only read changes nothing", async () => {
    const { starts, gives, configuration } = as("");
    const before = await configuration();
    await gives("move www -n", 0, "Nothing was changed.");
    for (const verb of ["stop", "restart", "move"])
      await gives(`${verb} www`, 1, "ermission denied");
    expect([starts, await configuration()]).toEqual([[], before]);
  });

  test("who may switch the group can stop, start and restart", async () => {
    const { gives } = as(`write xpath:"//group[@id='www']/meta_attributes"`);
    await gives("restart www", 0, "www runs on");
    await gives("stop www", 0, "www is stopped.");
    await gives("start www", 0, "www runs on");
  });

  test("who may use crm resource move can move, and the constraint of a killed move expires", async () => {
    const { stage, terminal, slow, gives, run, configuration } = as("write location:www");
    await gives("move www server7", 0, "www runs on server7.");
    expect(await configuration()).not.toContain("location cli-");
    slow("stop www-address", 5, () => terminal.kill());
    await run("move www server8");
    stage.pass(5);
    expect(await configuration()).toMatch(/location cli-prefer-www .*server8 and date lt/s);
  });
});

describe("test", () => {
  test("of a unit alone measures no outage", async () => {
    const { run, configuration } = open(WORKER);
    const before = await configuration();
    const { exit, text } = await run("test www");
    expect([exit, await configuration()]).toEqual([0, before]);
    expect(text).toContain("server8 to server6: www runs there");
    expect(text).not.toMatch(/outage|address|Measuring/);
  });

  test("names the cause of a failure, and goes on", async () => {
    const { stage, fail, gives } = open(WORKER);
    fail("start", "www-service", 7);
    await gives(
      "test www",
      1,
      "does not work there: the start of www-service has failed on server7",
    );
    expect(stage.hostsOf("www-service")).toBe("server6");
  });
});
