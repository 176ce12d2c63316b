/** Follows docs/recipes.md "Two sites" by hand and with booth: server6 and server7 are the sites, server8 arbitrates. */
import { expect, test } from "bun:test";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { AddressWatch } from "../e2e/address-watch.ts";
import { until } from "../e2e/hosts.ts";
import { blocksOf, rootCommands, sectionOf } from "../e2e/manual.ts";
import { LIMIT_MS, onHosts, skip } from "./other-programs.ts";

const SITES = { server6: "172.25.12.206", server7: "172.25.12.207" };
const KEY = "/etc/booth/authkey";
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

const typedOn = (where: string): string =>
  `set -e\n${blocksOf(PAGE).find(({ place }) => place === where)!.text}`;

const DEPENDENCY = rootCommands(PAGE).find((line) => line.startsWith("crm configure "));

const SLOW_STOP = "op stop interval=0 timeout=20s start-delay=3s";

const SLOW_SITE = `set -e
quorate init
crm configure property stonith-enabled=false
crm configure primitive web IPaddr2 params ip=${VIRTUAL_ADDRESS} ${SLOW_STOP} meta target-role=Stopped
${DEPENDENCY}
crm resource start web`;

const site = (address: string): string => `set -e
quorate init
crm configure property stonith-enabled=false
crm configure primitive web IPaddr2 params ip=${VIRTUAL_ADDRESS} meta target-role=Stopped
${DEPENDENCY}
${BOOTH_GROUP.replace("192.0.2.100", `${address} ${SLOW_START}`)}
crm resource start web`;

test.skipIf(skip !== undefined)(
  "a move by hand goes on only when the first site has stopped the service",
  () =>
    onHosts(13, 2, async (lab) => {
      const [revoke, grant] = [typedOn("a node in Paris"), typedOn("a node in London")];
      for (const host of lab.hosts) await lab.must(host, SLOW_SITE);
      await lab.must("server6", `${grant}crm_resource --wait`);
      expect(await lab.holders(VIRTUAL_ADDRESS)).toEqual(["server6"]);
      await lab.must("server6", revoke);
      expect(await lab.holders(VIRTUAL_ADDRESS)).toEqual([]);
      await lab.must("server7", `${grant}crm_resource --wait`);

      // A cluster in maintenance mode is idle, although the service still runs.
      await lab.must("server7", "crm maintenance on");
      const ending = lab.must("server7", revoke, 90_000).then(() => lab.holders(VIRTUAL_ADDRESS));
      await lab.until("server7", "crm_ticket -t web-ticket -G granted | grep false");
      await lab.must("server7", "crm_resource --wait");
      expect(await lab.holders(VIRTUAL_ADDRESS)).toEqual(["server7"]);
      await lab.must("server7", "crm maintenance off");
      expect(await ending).toEqual([]);
    }),
  LIMIT_MS,
);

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
      await lab.must("server8", typedOn("the arbitrator"));
      const key = await lab.must("server8", `base64 ${KEY}`);
      for (const host of Object.keys(SITES))
        await lab.sh(host, `umask 077; base64 -d > ${KEY}`, key);
      for (const host of lab.hosts) await lab.sh(host, "cat > /etc/booth/booth.conf", CONF);
      await lab.must("server8", /`(systemctl enable .*?)`/.exec(PAGE)![1]!);
      for (const [host, address] of Object.entries(SITES)) await lab.must(host, site(address));
      for (const host of lab.hosts) await lab.until(host, "booth list");
      expect(await lab.holders(VIRTUAL_ADDRESS)).toEqual([]);

      const watch = await AddressWatch.start(lab);
      await lab.must("server6", "booth grant -w web-ticket");
      await runsOn("server6");
      const withoutKey = `grep -v authfile /etc/booth/booth.conf > /tmp/other.conf
timeout 10 booth revoke -c /tmp/other.conf -s ${SITES.server6} web-ticket`;
      expect((await lab.sh("server8", withoutKey)).exit).not.toBe(0);
      expect(await lab.must("server6", ticket("granted"))).toContain("true");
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
