/**
 * The takeover delay must count from the moment at which the other side can have lost quorum. With
 * a quorum device that is when its vote moves, which can be long after the nodes have lost each
 * other.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { DEVICE_HOST } from "../../../lib/simulator/quorum-device.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING, takes } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** The nodes lose each other. After a while, the one with the vote and the service loses the device, too. */
function voteMovesAfter(seconds: number) {
  const stage = Stage.open(
    `${NO_FENCING}
    property takeover-delay=60s
    primitive db ocf:pacemaker:Dummy op stop interval=0 timeout=50s
    location home db 100: server6`,
    { nodes: 2, hasDevice: true },
  );
  const { network, agents } = stage.world;
  takes(stage, { "db stop": 30_000 });
  // The test counts the copies itself, so that it can tell for how long there were two.
  agents.watch.started = () => {};
  stage.event(() => network.partition(new Set([6]), new Set([7])));
  stage.pass(seconds);
  expect(stage.hostsOf("db")).toBe("server6");
  network.partition(new Set([6]), new Set([DEVICE_HOST]));
  let tenthsWithTwoCopies = 0;
  for (let tenth = 0; tenth < 1500; tenth++) {
    stage.pass(0.1);
    if (agents.nodesOf("db").length > 1) tenthsWithTwoCopies++;
  }
  return { secondsWithTwoCopies: tenthsWithTwoCopies / 10, endsOn: stage.hostsOf("db") };
}

test("control: the vote moves after the first takeover delay is over", () => {
  expect(voteMovesAfter(90)).toEqual({ secondsWithTwoCopies: 0, endsOn: "server7" });
});

test("the vote moves while the first takeover delay is running: the other side gets a whole delay", () => {
  expect(voteMovesAfter(35)).toEqual({ secondsWithTwoCopies: 0, endsOn: "server7" });
});
