/** Known bugs in failovers. */
import { hang, NO_FENCING, takes } from "../sim/scenes/holding.ts";
import { Stage } from "../sim/scenes/stage.ts";
import { knownBug } from "./known-bug.ts";

knownBug("After a pause, a second primary stays until a start ends", {
  play() {
    const stage = Stage.open(NO_FENCING);
    const { world } = stage;
    world.agents.watch.started = () => {};
    stage.configure(`primitive p1 ocf:pacemaker:Stateful
      clone copies p1 meta promotable=true
      location first copies role=Promoted 500: server7
      primitive app ocf:pacemaker:Dummy op start timeout=90s interval=0
      location apart app inf: server8
      order after Mandatory: copies:promote app:start`);
    for (const { name } of world.nodes) stage.attribute(name, name, "master-p1", "10");
    stage.pass(10);
    takes(stage, { "app start": 60_000 });
    world.freezeCorosync(stage.node("server7"), 8000);
    world.stall(stage.node("server7"), 8000);
    stage.pass(8);
    stage.event(() => {});
    const seconds = stage.until("one primary", () => world.agents.promotedOn("p1").length < 2);
    return { minutesOnBoth: Math.round(seconds / 60) };
  },
  today: { minutesOnBoth: 1 },
  right: { minutesOnBoth: 0 },
});

knownBug("A manager that hangs delays the stop of a second copy", {
  play() {
    const stage = Stage.open(`primitive ip ocf:pacemaker:Dummy meta stateless=true
      location home ip 100: server7
      location next ip 50: server8
      primitive db ocf:pacemaker:Dummy`);
    const { world } = stage;
    world.agents.watch.started = () => {};
    world.freezeCorosync(stage.node("server7"), 8000);
    world.stall(stage.node("server7"), 8000);
    stage.pass(7);
    hang(stage, "server6", 600_000);
    stage.pass(1);
    stage.event(() => {});
    const seconds = stage.until("one copy", () => !stage.hostsOf("ip").includes(" "));
    return { minutesOnBoth: Math.round(seconds / 60) };
  },
  today: { minutesOnBoth: 1 },
  right: { minutesOnBoth: 0 },
});
