/**
 * A node that runs nothing is not fenced while quorum needs its vote
 * (lib/SAFETY.md "Safety rules" 9). A bundle whose container runs on another node must not
 * change that.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { hang } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const CLUSTER = `${DEVICE}\n${WEB}\nlocation switch F inf: server6`;
const PRIMITIVE = "primitive box ocf:pacemaker:Dummy\nlocation near box inf: server6";
const BUNDLE = "bundle box podman image=box replicas=1\nlocation near box inf: server6";

test.each([
  ["control: a primitive", PRIMITIVE],
  ["a bundle", BUNDLE],
])("%s runs elsewhere: the idle node keeps its vote, and the service moves", (_, box) => {
  const stage = Stage.open(`${CLUSTER}\n${box}`);
  const onServer8 = [...stage.world.agents.running].filter(([, nodes]) => nodes.has(8));
  expect(onServer8).toEqual([]);

  stage.event(() => hang(stage, "server8", 600_000));
  stage.world.crash(stage.node("server7"));
  stage.pass(120);
  expect({
    webRunsOn: stage.hostsOf("web"),
    fencingsOfIdleNode: stage.count("server6: Peer server8 was terminated"),
  }).toEqual({ webRunsOn: "server6", fencingsOfIdleNode: 0 });
});
