/** Follows docs/recipes.md "Two sites" with booth: server6 and server7 are the sites, server8 arbitrates. */
import { expect, test } from "bun:test";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { AddressWatch } from "../e2e/address-watch.ts";
import { until } from "../e2e/hosts.ts";
import { rootCommands, sectionOf } from "../e2e/manual.ts";
import { LIMIT_MS, onHosts, skip } from "./other-programs.ts";

const SITES = { server6: "172.25.12.206", server7: "172.25.12.207" };
const PAGE = sectionOf("recipes", "Two sites");

/** The page's file, with the lab's addresses and with seconds in place of minutes. */
const CONF = /^transport = [^`]*/m
  .exec(PAGE)![0]
  .replace("192.0.2.9", "172.25.12.8")
  .replace("192.0.2.100", SITES.server6)
  .replace("198.51.100.100", SITES.server7)
  .replace(/expire = \d+/, "expire = 16")
  .replace(/acquire-after = \d+/, "acquire-after = 5")
  .replace(/timeout = \d+/, "timeout = 1");

const BOOTH_GROUP = /^crm configure <<END$[^`]*^END$/m.exec(PAGE)![0];
/** booth must wait for its address, however long that takes. */
const SLOW_START = "op start interval=0 timeout=20s start-delay=2s";

const site = (address: string): string => `set -e
quorate init
crm configure property stonith-enabled=false
crm configure primitive web IPaddr2 params ip=${VIRTUAL_ADDRESS} meta target-role=Stopped
${rootCommands(PAGE).find((line) => line.startsWith("crm configure "))}
${BOOTH_GROUP.replace("192.0.2.100", `${address} ${SLOW_START}`)}
crm resource start web`;

test.skipIf(skip !== undefined)(
  "booth grants, renews, moves and revokes a ticket, and the service never runs on both sites",
  () =>
    onHosts(13, 3, async (lab) => {
      const runsOn = (...hosts: string[]) =>
        until(
          `web runs on [${hosts}]`,
          90_000,
          async () => (`${await lab.holders(VIRTUAL_ADDRESS)}` === `${hosts}` ? true : undefined),
          () => lab.must("server8", "journalctl -n 40 -t boothd-arbitrator -t booth"),
        );
      const ticket = (name: string) => `crm_ticket -t web-ticket -G ${name}`;
      const history = (host: string) => lab.must(host, "quorate history --kind ticket");
      for (const host of lab.hosts) await lab.sh(host, "cat > /etc/booth/booth.conf", CONF);
      await lab.must("server8", /`(systemctl enable .*?)`/.exec(PAGE)![1]!);
      for (const [host, address] of Object.entries(SITES)) await lab.must(host, site(address));
      for (const host of lab.hosts) await lab.until(host, "booth list");
      expect(await lab.holders(VIRTUAL_ADDRESS)).toEqual([]);

      const watch = await AddressWatch.start(lab);
      await lab.must("server6", "booth grant -w web-ticket");
      await runsOn("server6");
      const since = await lab.must("server6", ticket("last-granted"));
      const end = Number(await lab.must("server6", ticket("expires")));
      await lab.until("server6", `test $(${ticket("expires")}) -gt ${end + 1}`);
      expect(await lab.must("server6", ticket("last-granted"))).toBe(since);

      await watch.step("a site is cut off");
      // Unlike a site without power, one that is cut off has to stop the service itself.
      lab.verb("partition", "server6/server7,server8");
      await runsOn("server7");
      lab.verb("heal");
      await lab.until("server6", `booth list | grep -F 'leader: ${SITES.server7}'`);
      await runsOn("server7");

      await lab.must("server6", "booth revoke -w web-ticket");
      await runsOn();
      expect(await watch.stop()).toEqual([]);
      for (const host of Object.keys(SITES)) {
        expect((await history(host)).match(/granted|revoked/g)).toEqual(["granted", "revoked"]);
      }
    }),
  LIMIT_MS,
);
