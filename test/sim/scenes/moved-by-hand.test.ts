/** A maintenance ends while server8 has no manager, and is not fenced (lib/pacemaker/manager/decisions/doubts/found-copies.ts). */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { hang, NO_FENCING } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const db = (more = "") => `${NO_FENCING}
primitive db ocf:pacemaker:Dummy meta resource-stickiness=200 op monitor interval=2s ${more}
location home db 100: server7
location witness db -inf: server8`;
const led = (meta = "") => `${NO_FENCING}
primitive p1 ocf:pacemaker:Stateful op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone led p1 meta promotable=true resource-stickiness=100 ${meta}
location lead led rule role=Promoted 10: defined #uname
location first led role=Promoted 20: server7
location second led role=Promoted 5: server6`;
const PAIR = `${led("clone-max=2")}\nlocation witness led -inf: server6`;
const STANDBY = "node server6 attributes standby=on";

function set(stage: Stage, text: string): void {
  stage.configure(text);
  stage.pass(5);
}

/** Plays a maintenance, in which `byHand` is done before the manager fails. */
function maintain(stage: Stage, byHand = () => {}, beforeEnd = () => {}): void {
  set(stage, "property maintenance-mode=true");
  byHand();
  hang(stage, "server8", 60_000_000);
  stage.pass(90);
  beforeEnd();
  set(stage, "property maintenance-mode=false");
}

function switchOver({ world }: Stage): void {
  world.agents.die(world.now, 7, "p1");
  world.agents.startByHand(7, "p1");
  world.agents.startByHand(8, "p1", true);
}

const primaries = ({ world: { agents } }: Stage) =>
  [...agents.running.keys()].flatMap((id) => agents.promotedOn(id));

test.each([
  ["three replicas", led()],
  ["a pair and a witness", PAIR],
  ["a node in standby", `${led()}\n${STANDBY}`],
  ["a unique clone", led("globally-unique=true clone-node-max=1")],
  ["a missing replica", `${led("clone-max=2")}\nlocation witness led -inf: server8\n${STANDBY}`],
])("a primary that nobody has moved is recovered: %s", (_, text) => {
  const stage = Stage.open(text);
  const { agents } = stage.world;
  const id = [...agents.running.keys()].find((one) => agents.promotedOn(one).length > 0);
  maintain(stage);
  stage.pass(10);
  expect(primaries(stage)).toEqual([7]);
  agents.die(stage.world.now, 7, id);
  stage.pass(30);
  expect(primaries(stage).length).toBe(1);
});

test.each([
  ["a changed parameter", PAIR, PAIR.replace("Stateful", "Stateful params state=b")],
  ["the standby of the former primary", PAIR, "node server7 attributes standby=on"],
  ["a node that stays in maintenance", led(), "node server6 attributes maintenance=on"],
])(
  "nothing is promoted beside a primary that was moved there, in spite of %s",
  (_, text, change) => {
    const stage = Stage.open(text);
    let most = 0;
    maintain(stage, () => {
      set(stage, change);
      switchOver(stage);
      stage.world.agents.watch.acted = () => {
        most = Math.max(most, primaries(stage).length);
      };
    });
    stage.pass(60);
    expect([most, primaries(stage)]).toEqual([1, [8]]);
    expect(stage.status("server7")).toContain("started or promoted by hand");
  },
);

test("a primary that stays makes no room for a third one", () => {
  const stage = Stage.open(led("promoted-max=2"));
  maintain(stage, () => {
    switchOver(stage);
    set(stage, "location first led role=Promoted 2000: server7");
  });
  stage.pass(60);
  expect(primaries(stage).length).toBe(2);
});

test("an instance whose node is away counts as missing", () => {
  const clone = `primitive c1 ocf:pacemaker:Dummy op monitor interval=2s
clone four c1 meta clone-max=4
location last four -50: server8
location all four rule 100: defined #uname`;
  const stage = Stage.open(`${NO_FENCING}\n${clone}`, { nodes: 5 });
  const { world } = stage;
  const move = () => {
    world.agents.die(world.now, 6, "c1");
    world.agents.startByHand(8, "c1");
  };
  maintain(stage, move, () => {
    world.terminate(stage.node("server6"));
    stage.pass(60);
  });
  stage.pass(60);
  world.start(stage.node("server6"));
  stage.pass(90);
  expect(world.agents.nodesOf("c1").length).toBe(4);
});

function movesAway(stage: Stage): boolean {
  set(stage, "location away db -inf: server7");
  stage.pass(30);
  return stage.hostsOf("db") === "server6";
}

test("a monitor ends the block where the service is never probed", () => {
  const stage = Stage.open(`${db()}\nlocation never db resource-discovery=never 1: server7`);
  maintain(stage);
  expect(movesAway(stage)).toBe(true);
});

test("a degraded service counts as found", () => {
  const stage = Stage.open(db());
  stage.world.agents.exitOf = ({ action }, usual) =>
    action === "monitor" && usual === 0 ? 190 : usual;
  maintain(stage);
  expect(movesAway(stage)).toBe(true);
});

test("so does one whose failure was ignored", () => {
  const stage = Stage.open(db("on-fail=ignore"));
  const { broken } = stage.world.agents;
  broken.add("7 db monitor");
  stage.pass(5);
  broken.clear();
  maintain(stage);
  expect(movesAway(stage)).toBe(true);
});

test("a monitor ends the block after a probe that has failed", () => {
  const stage = Stage.open(db());
  const { broken } = stage.world.agents;
  maintain(stage, undefined, () => broken.add("7 db monitor"));
  broken.clear();
  stage.pass(30);
  expect(movesAway(stage)).toBe(true);
});

test("a primary that was demoted since it was found no longer counts", () => {
  const text = led("promoted-max=2").replace(" op monitor interval=3s role=Unpromoted", "");
  const stage = Stage.open(text);
  maintain(stage, () => switchOver(stage));
  for (const score of ["-inf", "5"]) {
    stage.pass(20);
    set(stage, `location second led role=Promoted ${score}: server6`);
  }
  stage.pass(20);
  expect(primaries(stage).length).toBe(2);
});

test("a copy that was found during the maintenance of that node is probed again", () => {
  const stage = Stage.open(db());
  set(stage, "node server8 attributes maintenance=on");
  hang(stage, "server8", 60_000_000);
  stage.pass(90);
  stage.world.agents.die(stage.world.now, 7, "db");
  stage.pass(20);
  set(stage, "node server8 attributes maintenance=off");
  expect(movesAway(stage)).toBe(true);
});
