/** The ring delivers a change for a moment after a node is cut off, so the others judge that node by what it has confirmed. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const dummy = (id, more = "") => `primitive ${id} ocf:pacemaker:Dummy ${more} op monitor interval=5s
  location home-${id} ${id} 100: server7
  location next-${id} ${id} 50: server8`;
const WEB = dummy("web", "meta stateless=true");

const configured =
  (text) =>
  (stage, on = "server6") =>
    stage.configure(text, stage.view(on).doc.root, on);
const switched =
  (value) =>
  (stage, on = "server6") =>
    stage.attribute(on, "server7", "maintenance", value);

const CHANGES = [
  [
    "the end of maintenance mode",
    configured("property maintenance-mode=true"),
    configured("property maintenance-mode=false"),
  ],
  ["the end of a node's maintenance until its reboot", switched("on"), switched("off")],
  [
    "a resource that is managed again",
    configured(dummy("web", "meta stateless=true is-managed=false")),
    configured(dummy("web", "meta stateless=true is-managed=true")),
  ],
  [
    "a stricter no-quorum-policy",
    configured("property no-quorum-policy=ignore"),
    configured("property no-quorum-policy=stop"),
  ],
];

function open(begin, configuration = WEB) {
  const stage = Stage.open(configuration);
  begin(stage);
  stage.pass(3);
  return stage;
}

const cut = ({ world }) => world.network.partition(new Set([7]), new Set([6, 8]));

/** Cuts server7 off while server6 has the token, which then delivers the change. */
function changeUnheard(stage, change) {
  const versionOn = (name) => stage.view(name).doc;
  const [ours, theirs] = ["server6", "server7"].map(versionOn);
  cut(stage);
  change(stage);
  stage.pass(0.5);
  expect(versionOn("server6")).not.toBe(ours);
  expect(versionOn("server7")).toBe(theirs);
}

describe.each(CHANGES)("%s", (_, begin, end) => {
  test("starts no second copy if the host has not heard of it", () => {
    const stage = open(begin);
    changeUnheard(stage, end);
    stage.pass(20);
    expect(stage.hostsOf("web")).toBe("server7");
    expect(stage.status("server6")).toContain("web may be running on server7");
  });

  test("starts no second copy if the host returns, and is cut off again before it has adopted that", () => {
    const stage = open(begin);
    const { world } = stage;
    cut(stage);
    stage.pass(15);
    end(stage);
    stage.pass(5);
    world.network.heal();
    while (stage.view("server6").membership.phase !== "transferring") world.run(world.now + 0.05);
    cut(stage);
    stage.pass(20);
    expect(stage.hostsOf("web")).toBe("server7");
  });

  test.each([
    ["works", {}],
    ["is full", { fullness: 1 }],
    ["hangs", { slowMs: 1e9 }],
  ])("lets a failover happen a moment later, if the host's disk %s", (_, trouble) => {
    const stage = open(begin);
    Object.assign(stage.node("server7").disk, trouble);
    end(stage);
    stage.pass(0.1);
    stage.event(() => stage.world.crash(stage.node("server7")));
    expect(stage.untilRuns("web", "server8", 20)).toBeLessThan(9);
  });
});

test("an order that is removed unheard still holds up the stop of what an unmanaged resource needs", () => {
  const group = "group both web app";
  const parts = `${NO_FENCING}\n${dummy("web")}\n${dummy("app", "meta is-managed=false")}`;
  const stage = open(
    configured(parts),
    `${NO_FENCING}\n${dummy("web")}\n${dummy("app")}\n${group}`,
  );
  changeUnheard(stage, () => stage.replace(parts));
  stage.pass(20);
  expect(stage.hostsOf("web")).toBe("server7");
});

describe.each(CHANGES.slice(0, 3))("the maintenance before %s", (_, begin) => {
  test.each([0, 1])(
    "keeps no second copy if it is begun on the host %d s after its cut",
    (delay) => {
      const stage = Stage.open(WEB);
      cut(stage);
      stage.pass(delay);
      begin(stage, "server7");
      stage.pass(20);
      expect(stage.hostsOf("web")).toBe("server8");
      expect(stage.log).toContain(
        "Stopping web: the other nodes may not know that it is unmanaged",
      );
    },
  );

  test("keeps the service if the host is cut off a moment after it has begun", () => {
    const stage = Stage.open(WEB);
    begin(stage, "server7");
    stage.pass(0.1);
    cut(stage);
    stage.pass(20);
    expect(stage.hostsOf("web")).toBe("server7");
  });

  test("keeps what is started by hand on the last host, after that has stopped it", () => {
    const stage = Stage.open(WEB);
    const { world } = stage;
    for (const name of ["server6", "server8"]) world.crash(stage.node(name));
    begin(stage, "server7");
    stage.untilRuns("web", undefined, 20);
    stage.pass(2);
    world.agents.startByHand(7, "web");
    stage.workload.cleanUp(stage.node("server7"), stage.node("server7"), "web");
    stage.pass(20);
    expect(stage.hostsOf("web")).toBe("server7");
  });
});

test("a maintenance that begins long after the loss of quorum is obeyed", () => {
  const stage = Stage.open(WEB);
  const { world } = stage;
  for (const name of ["server6", "server8"]) world.crash(stage.node(name));
  stage.pass(1);
  stage.configure("property no-quorum-policy=ignore");
  stage.pass(60);
  stage.configure("property maintenance-mode=true");
  stage.pass(2);
  stage.configure("property no-quorum-policy=stop");
  stage.pass(20);
  expect(stage.hostsOf("web")).toBe("server7");
});

test.failing("A host with a full disk can return to a maintenance that has ended", () => {
  const [, begin, end] = CHANGES[0];
  const stage = open(begin);
  stage.node("server7").disk.fullness = 1;
  end(stage);
  stage.pass(5);
  cut(stage);
  stage.world.killManager(stage.node("server7"));
  stage.pass(40);
  expect(stage.hostsOf("web").split(" ")).toHaveLength(1);
});
