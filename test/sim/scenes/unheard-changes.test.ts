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

const configured = (text) => (stage) => stage.configure(text);
const switched = (value) => (stage) => stage.attribute("server6", "server7", "maintenance", value);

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

  test.each([
    ["works", {}],
    ["is full", { fullness: 1 }],
    ["hangs", { slowMs: 1e9 }],
  ])("lets a later failover happen, if the host's disk %s", (_, trouble) => {
    const stage = open(begin);
    Object.assign(stage.node("server7").disk, trouble);
    end(stage);
    stage.pass(20);
    stage.event(() => stage.world.crash(stage.node("server7")));
    expect(stage.untilRuns("web", "server8", 20)).toBeLessThan(9);
  });
});

test("a change of the configuration counts as soon as the host has stored it", () => {
  const [, begin, end] = CHANGES[0];
  const stage = open(begin);
  end(stage);
  stage.pass(0.1);
  stage.event(() => stage.world.crash(stage.node("server7")));
  expect(stage.untilRuns("web", "server8", 20)).toBeLessThan(9);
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

test("a host that returns keeps its services until it has adopted the end of its maintenance", () => {
  const [, begin, end] = CHANGES[0];
  const stage = open(begin);
  const { world } = stage;
  cut(stage);
  stage.pass(15);
  end(stage);
  stage.pass(5);
  world.network.heal();
  const [ours, theirs] = ["server6", "server7"].map((name) => stage.view(name));

  while (ours.membership.phase !== "transferring") world.run(world.now + 0.05);
  cut(stage);
  stage.pass(20);
  expect(theirs.context.options.maintenanceMode).toBe(true);
  expect(stage.hostsOf("web")).toBe("server7");
});
