/** Instances of a clone keep the names under which they were started. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const clone = (meta: string): string => `${DEVICE}
primitive d ocf:pacemaker:Dummy op monitor interval=10s
clone ds d meta ${meta}`;

function running({ world: { agents } }: Stage): readonly string[] {
  return [...agents.running.keys()].filter((id) => agents.nodesOf(id).length > 0).sort();
}

test("a clone that is no longer globally unique runs on, and can be stopped", () => {
  const stage = Stage.open(clone("globally-unique=true"));
  stage.replace(clone("globally-unique=false"));
  stage.pass(10);
  expect(running(stage)).toEqual(["d:0", "d:1", "d:2"]);
  stage.replace(clone("globally-unique=false target-role=Stopped"));
  stage.pass(10);
  expect(running(stage)).toEqual([]);
  expect(stage.status("server6", { inactive: true })).not.toContain("Held Back");
});

test("that is also true if an instance has the number under which it runs", () => {
  const stage = Stage.open(clone("globally-unique=true clone-max=1"));
  stage.replace(clone("globally-unique=false clone-max=1 target-role=Stopped"));
  stage.pass(10);
  expect(running(stage)).toEqual([]);
});
