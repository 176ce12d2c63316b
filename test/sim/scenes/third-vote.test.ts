/** What has followed from the two votes of a pair ends with them (docs/reference/services.md "Serve without quorum"). */
import { expect, test } from "bun:test";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { sectionOf } from "../../../lib/pacemaker/cib/document.ts";
import { Stage } from "./stage.ts";

const SPLITS = "stateless=true accept-split=true";
const part = (id, more) => `primitive ${id} ocf:pacemaker:Dummy meta ${SPLITS} ${more}`;
const DERIVED = part("ip", "quorate-service=www requires=nothing");
const [PAIR, THREE] = [
  { expectedVotes: 2, neededVotes: 1 },
  { expectedVotes: 3, neededVotes: 2 },
];

const open = (...lines) => Stage.open(lines.join("\n"), { nodes: 2, isTwoNode: true });
const stored = (stage) => writeXml(sectionOf(stage.view("server7").doc.root, "resources"));
const requires = (stage, id) => stage.view("server7").context.settings.primitive(id).requires;

/** A simulated corosync keeps its file, so this gives the managers the news of a reload. */
function reload(stage, votes) {
  for (const sim of stage.world.nodes)
    stage.world.toManager(sim, { ...stage.view(sim.name).context.reported, ...votes });
  stage.pass(5);
}

test("a service needs quorum with a third vote, and none without it, and never restarts for that", () => {
  const stage = open(DERIVED);
  const before = stored(stage);
  reload(stage, THREE);
  expect(requires(stage, "ip")).toBe("quorum");
  reload(stage, PAIR);
  expect([stored(stage), stage.hostsOf("ip")]).toEqual([before, "server6"]);
  expect(stage.log).not.toMatch(/stop|warning|error/i);
});

test("--without-quorum outlasts a third vote, as does a resource that is no service", () => {
  const chosen = part("ip", "quorate-service=www requires=nothing without-quorum=true");
  const stage = open(chosen, part("own", "requires=nothing"));
  const before = stored(stage);
  reload(stage, THREE);
  expect(stored(stage)).toBe(before);
});

test("what a person sets after the change stays", () => {
  const stage = open(part("ip", "quorate-service=www"));
  expect(requires(stage, "ip")).toBe("quorum");
  reload(stage, THREE);
  stage.configure(DERIVED);
  reload(stage, { expectedVotes: 4, neededVotes: 3 });
  expect(requires(stage, "ip")).toBe("nothing");
});

test("fewer expected votes make no pair", () => {
  const stage = open(DERIVED);
  reload(stage, THREE);
  reload(stage, { expectedVotes: 1, neededVotes: 1 });
  expect(requires(stage, "ip")).toBe("quorum");
});
