/** The scores of many checks share a plan (lib/pacemaker/manager/BEHAVIOUR.md "Triggers"). */
import { expect, test } from "bun:test";
import { FITNESS } from "../../../lib/base/fitness.ts";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import { ServiceHosts } from "../service-hosts.ts";
import { CHECKED, serving, WWW } from "./serving.ts";
import { Stage } from "./stage.ts";

const [FEW, MANY] = [3, 30];
/** While operations go on, there is a plan every 2 s, and ten times the services take some seconds more. */
const MORE_PLANS = 3;
const TIMEOUT_MS = 120_000;

class Services {
  readonly stage = Stage.open("property node-action-limit=8");
  readonly hosts = new ServiceHosts(this.stage.world);
  private readonly addresses: readonly string[];

  constructor(count: number) {
    this.addresses = Array.from({ length: count }, (_, n) => `192.0.2.${10 + n}`);
    this.stage.world.agents.watch.started = () => {};
  }

  add(): void {
    const statements = this.addresses.flatMap((ip, n) =>
      serviceStatements({ ...WWW, ...CHECKED, name: `s${n}`, addresses: [{ ip }], units: [] }),
    );
    this.stage.configure(statements.map(({ text }) => text).join("\n"));
  }

  /** Returns how many plans an event takes, after which each service must run once, and none on `avoided`. */
  plansFor(event: () => void, avoided = ""): number {
    const { stage, hosts, addresses } = this;
    stage.event(event);
    stage.pass(12);
    const holders = addresses.map((ip) => hosts.holdersOf(ip));
    expect(holders.filter((all) => all.length !== 1 || all[0] === avoided)).toEqual([]);
    return stage.count("Calculated transition");
  }
}

function plansOf(count: number): Readonly<Record<string, number>> {
  const services = new Services(count);
  const { stage } = services;
  const standby = (value: string) => stage.configure(`node 7: server7 attributes standby=${value}`);
  const start = services.plansFor(() => services.add());
  expect(stage.count("Initiating stop")).toBe(0);
  return {
    start,
    standby: services.plansFor(() => standby("on"), "server7"),
    online: services.plansFor(() => standby("off")),
    failover: services.plansFor(() => stage.world.crash(stage.node("server8")), "server8"),
  };
}

test(
  "the plans of a start, a standby and a failover do not grow with the number of services",
  () => {
    const [few, many] = [plansOf(FEW), plansOf(MANY)];
    for (const event of Object.keys(few))
      expect(many[event], event).toBeLessThanOrEqual(few[event] + MORE_PLANS);
  },
  TIMEOUT_MS,
);

test(
  "checks that fail on one node from their start abort no plan, and their services leave it",
  () => {
    const services = new Services(MANY);
    services.hosts.checkAnswer = (host) => (host === "server7" ? "refused" : "ok");
    services.plansFor(() => services.add(), "server7");
    expect(services.stage.count("aborted")).toBe(0);
  },
  TIMEOUT_MS,
);

/** Returns www on server6, where each of its stops takes a second. Of the other nodes, only server7 is fit. */
function withSlowStops(): Stage {
  const { stage } = serving({ ...CHECKED, units: [] });
  stage.attribute("server6", "server8", "www-check", `${FITNESS.dead}`);
  stage.pass(1);
  stage.world.agents.durationOf = ({ action }) => (action === "stop" ? 1000 : undefined);
  return stage;
}

const deleteScore = (stage: Stage, node: string): void =>
  stage.attribute("server6", node, "www-check", undefined);

test("the holder's first good score calls off a move that is being planned", () => {
  const stage = withSlowStops();
  for (const sim of stage.world.nodes) sim.planMs = 300;
  stage.event(() => deleteScore(stage, "server6"));
  stage.pass(0.35);
  stage.attribute("server6", "server6", "www-check", `${FITNESS.fit}`);
  stage.pass(5);
  expect([stage.count("aborted"), stage.count("Initiating stop")]).toEqual([1, 0]);
  expect(stage.hostsOf("www-address")).toBe("server6");
});

test("an address does not start on a node whose score has just gone", () => {
  const stage = withSlowStops();
  stage.event(() => stage.attribute("server6", "server6", "www-check", `${FITNESS.unproven}`));
  stage.untilLogged("Initiating stop");
  deleteScore(stage, "server7");
  stage.pass(5);
  expect(stage.log).not.toMatch(/Initiating start .* on server7/);
  expect(stage.hostsOf("www-address")).toBe("server6");
});

test("the controller is not idle while a score waits for its plan", () => {
  const stage = withSlowStops();
  stage.event(() => deleteScore(stage, "server7"));
  stage.pass(0.1);
  expect([stage.count("Calculated"), stage.view("server6").controller.isIdle]).toEqual([0, false]);
  stage.pass(0.3);
  expect([stage.count("Calculated"), stage.view("server6").controller.isIdle]).toEqual([1, true]);
});
