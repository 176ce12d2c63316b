/** A node with systemd loses its power while `quorate adopt` has paused the cluster, in both directions. */
import { expect, test } from "bun:test";
import { dirname } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { systemFor } from "../compare/systems.ts";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoPackages } from "../packages.ts";
import { CONF, SLOW_MS } from "./changing-hosts.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]);
if (skip !== undefined) console.log(`a power cut during quorate adopt skipped: ${skip}`);

const LOG = "/var/log/quorate-adopt.log";
const conf = `totem {\nversion: 2\ncluster_name: cut\ntransport: knet\n}
quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}
nodelist {\n${[6, 7].map((n) => `node {\nname: server${n}\nnodeid: ${n}\nring0_addr: server${n}\n}\n`).join("")}}
`;
const dummy = (id, host) => ({
  resource: `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`,
  location: `<rsc_location id="on-${id}" rsc="${id}" node="${host}" score="INFINITY"/>`,
});
const dummies = [dummy("stays", "server6"), dummy("dies", "server7")];
const cib = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="deadtime" name="dc-deadtime" value="2s"/>
<nvpair id="fencing" name="stonith-enabled" value="true"/>
<nvpair id="startup" name="startup-fencing" value="false"/>
</cluster_property_set></crm_config>
<nodes><node id="6" uname="server6"/><node id="7" uname="server7"/></nodes>
<resources><primitive id="power" class="stonith" type="fence_lab"/>${dummies.map((d) => d.resource).join("")}</resources>
<constraints>${dummies.map((d) => d.location).join("")}</constraints>
</configuration><status/></cib>`;

const SET_UP = `set -e
printf '#!/bin/sh\\nexec "%s" lab fence "$@"\\n' ${shellQuote(BINARY)} > /usr/sbin/fence_lab
chmod 755 /usr/sbin/fence_lab
echo '${conf}' > ${CONF}
echo '${cib}' | install -o hacluster -g haclient -m 600 /dev/stdin /var/lib/pacemaker/cib/cib.xml
systemctl enable --now corosync pacemaker`;
const stateOf = (id) => `stat -c %y $(find /run -name Dummy-${id}.state)`;

test.skipIf(skip !== undefined)(
  "the change ends without any command, and the service that died with the node runs again",
  async () => {
    const system = systemFor(12, "original");
    const lab = Lab.open(`cut${process.pid}`, "2", "--root", system, "--bind", dirname(BINARY));
    const everywhere = (action) => Promise.all(lab.hosts.map(action));
    const awaitOn = (host, line) =>
      lab.until(host, line, SLOW_MS).catch(async (error) => {
        const logs = await everywhere(async (h) => (await lab.sh(h, `cat ${LOG}`)).text);
        throw new Error([error.message, ...logs].join("\n"));
      });
    try {
      await everywhere((host) => awaitOn(host, "systemctl is-active multi-user.target"));
      await everywhere((host) => lab.must(host, SET_UP));
      await awaitOn("server6", "[ $(crm_mon -1 | grep -c Started) = 3 ]");
      const since = await lab.must("server6", stateOf("stays"));
      for (const [option, version] of [
        ["", "quorate"],
        ["--back", "2.1.5"],
      ]) {
        // /tmp does not survive the power cut.
        const start = `: > ${LOG}; cp ${shellQuote(BINARY)} /tmp; setsid /tmp/quorate adopt --yes ${option} < /dev/null > /dev/null 2>&1 &`;
        await everywhere((host) => lab.must(host, start));
        await awaitOn("server7", `grep -q 'Replacing corosync' ${LOG}`);
        await lab.power("off", "server7");
        // On the way back, the command on the other node is lost too.
        if (option !== "") await lab.must("server6", "kill -KILL $(cat /run/quorate-adopt.pid)");
        await lab.power("on", "server7");
        const left = "find /etc/systemd /usr/local/lib -name 'quorate-adopt*'";
        await everywhere((host) => awaitOn(host, `[ -z "$(${left})" ]`));
        const status = await lab.must("server6", "crm_mon -1");
        expect(status).toMatch(new RegExp(`Current DC: .*${version}`));
        expect(status).toMatch(/dies.*Started server7/);
        expect(status).not.toContain("DISABLED");
        expect(await lab.must("server6", "crm_attribute -Gq -n stonith-enabled")).toBe("true\n");
        expect(await lab.must("server6", stateOf("stays"))).toBe(since);
      }
    } finally {
      lab.down();
    }
  },
  4 * SLOW_MS,
);
