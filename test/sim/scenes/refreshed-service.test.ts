/** A refresh leaves the addresses of a service reloadable. */
import { expect, test } from "bun:test";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import { SimulatedHost } from "../../lib/support/simulated-host.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { ServiceHosts } from "../service-hosts.ts";
import { WWW } from "./serving.ts";

/** What a node answers when `quorate service` asks about its units and networks. */
const hostFacts = ({ units, addresses }) => ({
  ok: true,
  text: JSON.stringify({
    units: units.map(() => ({ load: "loaded", file: "disabled", active: "inactive" })),
    addresses: addresses.map(() => ({ network: { nic: "eth0", prefix: 24 }, isOwn: false })),
  }),
});

function open(): SimulatedHost {
  const host = new SimulatedHost([], { nodes: 3 });
  const { stage } = host;
  // The audit does not know that the carrier check is a clone.
  stage.world.agents.watch.started = () => {};
  new ServiceHosts(stage.world);
  for (const { id, name } of stage.world.nodes) host.ring.addHost(id, name, hostFacts);
  const lines = serviceStatements(WWW).map(({ text }) => text);
  stage.configure(lines.join("\n"));
  stage.pass(10);
  expect(stage.hostsOf("www-address")).toBe("server6");
  host.actions.length = 0;
  return host;
}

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
