/** Known bugs in failovers. */
import { NO_FENCING } from "../sim/scenes/holding.ts";
import { Stage } from "../sim/scenes/stage.ts";
import { knownBug } from "./known-bug.ts";

knownBug("A stop that is ordered after a start does not happen without quorum", {
  play() {
    const stage = Stage.open(`${NO_FENCING}
      primitive db ocf:pacemaker:Dummy
      primitive app ocf:pacemaker:Dummy
      location home db 100: server7
      location near app 100: server7
      order after Mandatory: app:start db:stop symmetrical=false`);
    stage.world.agents.watch.started = () => {};
    stage.world.network.partition(new Set([7]), new Set([6, 8]));
    stage.pass(25);
    return { copies: stage.world.agents.nodesOf("db").length };
  },
  today: { copies: 2 },
  right: { copies: 1 },
});
