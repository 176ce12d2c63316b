/** Known bugs in what `quorate service` configures. */
import { expect, test } from "bun:test";
import { serviceStatements } from "../../lib/service/resources.ts";
import { SimulatedHost } from "../lib/support/simulated-host.ts";
import { WWW } from "../sim/scenes/serving.ts";
import { ServiceHosts } from "../sim/service-hosts.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { knownBug, recordSecondCopies } from "./known-bug.ts";

/** What a node answers when `quorate service` asks about its units and networks. */
const hostFacts = ({ units, addresses }) => ({
  ok: true,
  text: JSON.stringify({
    units: units.map(() => ({ load: "loaded", file: "disabled", active: "inactive" })),
    addresses: addresses.map(() => ({ network: { nic: "eth0", prefix: 24 }, isOwn: false })),
  }),
});

function open(more = {}, options = {}): SimulatedHost {
  const host = new SimulatedHost([], { nodes: 3, ...options });
  const { stage } = host;
  recordSecondCopies(stage);
  new ServiceHosts(stage.world);
  for (const { id, name } of stage.world.nodes) host.ring.addHost(id, name, hostFacts);
  const lines = serviceStatements({ ...WWW, ...more }).map(({ text }) => text);
  stage.configure(lines.join("\n"));
  stage.pass(10);
  expect(stage.hostsOf("www-address")).toBe("server6");
  host.actions.length = 0;
  return host;
}

knownBug("After a split, both nodes keep the address until a start ends", {
  play() {
    const { stage, durations } = open(
      { acceptsSplit: true, needsNoQuorum: true },
      { nodes: 2, isTwoNode: true },
    );
    durations.set("start www-service", 60);
    stage.world.network.partition(new Set([6]), new Set([7]));
    stage.untilRuns("www-service", "server6 server7");
    stage.event(() => stage.world.network.heal());
    const seconds = stage.until("one copy", () => !stage.hostsOf("www-address").includes(" "));
    return { minutesOnBoth: Math.round(seconds / 60) };
  },
  today: { minutesOnBoth: 1 },
  right: { minutesOnBoth: 0 },
});

test(
  "after a refresh, adding an address leaves the other addresses alone",
  async () => {
    const host = open();
    const stopsForAdding = async (ip: string) => {
      expect(await host.type(`service set www --add --address ${ip}`)).toMatchObject({ exit: 0 });
      return host.actions.filter((action) => action === "stop www-address").length;
    };
    expect(await stopsForAdding("192.0.2.11")).toBe(0);
    await host.crm("resource refresh www-address");
    host.stage.pass(5);
    expect(host.actions).not.toContain("stop www-address");
    expect(await stopsForAdding("192.0.2.12")).toBe(0);
  },
  COMPUTING_LIMIT_MS,
);
