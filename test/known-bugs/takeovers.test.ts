/** Known bugs in failovers and live migrations. */
import { expect } from "bun:test";
import { dummy, UNFENCED } from "../lib/support/simulated-host.ts";
import { takes } from "../sim/scenes/holding.ts";
import { FAULTS } from "../sim/scenes/migrating.ts";
import { Stage } from "../sim/scenes/stage.ts";
import { knownBug, recordSecondCopies } from "./known-bug.ts";

const cutOff = FAULTS["is cut off"];
const DB = `${dummy("db")}\nlocation data db 100: server7`;
const address = (n: number) =>
  `primitive ip${n} ocf:heartbeat:IPaddr2 params ip=192.0.2.${n} meta stateless=true
  location home${n} ip${n} 100: server7`;

knownBug("The default takeover delay is too short for a partial network failure", {
  play() {
    const secondCopies = (option: string) => {
      const stage = Stage.open(`${UNFENCED} ${option}\n${DB}`, { tokenMs: 3000 });
      const doubled = recordSecondCopies(stage);
      takes(stage, { "db stop": 250, "db start": 1 });
      stage.world.network.cutOneWay(7, 8);
      stage.world.network.cutOneWay(8, 7);
      stage.pass(40);
      return doubled;
    };
    expect(secondCopies("takeover-delay=5s")).toEqual([]);
    return secondCopies("");
  },
  today: ["db"],
  right: [],
});

knownBug("The takeover delay ignores orders between addresses", {
  play() {
    const numbers = Array.from({ length: 12 }, (_, at) => at + 1);
    const secondCopies = (tie: string) => {
      const ids = numbers.map((n) => `ip${n}`).join(" ");
      const stage = Stage.open([...numbers.map(address), `${tie} ${ids}`].join("\n"));
      const doubled = recordSecondCopies(stage);
      stage.world.agents.durationOf = ({ action }) => (action === "stop" ? 250 : 50);
      cutOff(stage, "server7");
      stage.pass(20);
      return doubled;
    };
    expect(secondCopies("group all")).toEqual([]);
    return secondCopies("order chain Mandatory:");
  },
  today: expect.arrayContaining(["ip1"]),
  right: [],
});
