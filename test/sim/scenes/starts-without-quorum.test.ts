/** A host without quorum replaces an aborted plan at once, but starts each resource once and in order (lib/pacemaker/manager/controller/earlier-starts.ts). */
import { expect, test } from "bun:test";
import { NO_FENCING, takes } from "./holding.ts";
import { Stage } from "./stage.ts";

const free = (id: string) =>
  `primitive ${id} ocf:pacemaker:Dummy meta requires=nothing op start timeout=60s interval=0`;
const ORDERED = `${free("first")}\n${free("second")}\ngroup g first\norder o Optional: g second symmetrical=false`;

/** server7 is alone, and the start of `first` has begun. */
function starting(before: string): Stage {
  const stage = Stage.open(`${NO_FENCING}\n${before}`);
  for (const name of ["server6", "server8"]) stage.world.crash(stage.node(name));
  stage.pass(30);
  takes(stage, { "first start": 15_000 });
  stage.event(() => stage.configure(ORDERED));
  stage.untilLogged("Initiating start operation first_start_0");
  return stage;
}

test.each([
  ["nothing needs quorum", ""],
  ["another resource needs quorum", "primitive db ocf:pacemaker:Dummy"],
])("attributes change during a slow start, and %s", (_, before) => {
  const stage = starting(before);
  for (const value of ["100", "200"]) {
    stage.attribute("server7", "server7", "pingd", value);
    stage.pass(2);
  }
  stage.untilRuns("second", "server7");
  stage.pass(30);
  expect(stage.count("Initiating start operation")).toBe(2);
  expect(stage.when("Result of start operation for first")).toBeLessThanOrEqual(
    stage.when("Initiating start operation second_start_0"),
  );
});

test("an unrelated resource does not wait for that start", () => {
  const stage = starting("");
  stage.configure(free("other"));
  stage.untilRuns("other", "server7", 5);
  expect(stage.count("Result of start operation for first")).toBe(0);
});
