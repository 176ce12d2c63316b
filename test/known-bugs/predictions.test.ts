import { planReport } from "../../lib/tools/cib/plan-report.ts";
import { cluster } from "../lib/pacemaker/scheduler/notation.ts";
import { knownBug } from "./known-bug.ts";

const NODES = "nodes a b\ncapacity a cpu=1\ncapacity b cpu=2";
/** web takes the room of the database that it needs, as in test/sim/scenes/loops.test.ts. */
const NO_ROOM = `${NODES}
set placement-strategy=utilization
defaults resource-stickiness=1
primitive db Dummy utilization cpu=2
primitive web Dummy utilization cpu=1
order after Mandatory: db web
location db-home db 100: a
location web-home web 100: b
location web-next web 50: a`;

knownBug("A loop is not predicted", {
  play() {
    const text = planReport(cluster(NODES), cluster(NO_ROOM), 1_700_000_600).print("text", "");
    return { namesDatabase: text.includes("db"), namesLoop: /loop|undo/.test(text) };
  },
  today: { namesDatabase: true, namesLoop: false },
  right: { namesDatabase: true, namesLoop: true },
});
