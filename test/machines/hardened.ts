/** From the package to a failover with sbd, on guests with all the settings of hardening.ts. */
import { blocksOf, passageOf } from "../e2e/manual.ts";
import { check } from "../package/run.ts";
import { allOnline, boot, checkEnds, FOR_SLOW_HOSTS, settled } from "./cluster.ts";
import { eventually, type Guest, say, seconds } from "./guest.ts";
import { SETTINGS } from "./hardening.ts";
import type { Site } from "./site.ts";
import { checkTakeover, nodeWithUnits, UNITS, writeUnits } from "./units.ts";

const PACKAGE = "/var/cache/quorate.deb";
const ADDRESS = "192.0.2.100";

const CONFIGURATION = `${FOR_SLOW_HOSTS}
primitive disk stonith:external/sbd params pcmk_delay_base="node2:40s"
primitive address IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=60s
${UNITS}
colocation together inf: address site
location first site 50: node1`;

async function checkSettings(node: Guest): Promise<void> {
  const lines = Object.entries(SETTINGS).map(
    ([title, { proof }]) => `{ ${proof.replaceAll("\n", " && ")}; } || echo "not true: ${title}"`,
  );
  const said = await node.must(lines.join("\n"));
  check(said === "", `${node.name}:\n${said}`);
}

/** Returns the manual's commands for the firewall of a node, and for keeping its rules. */
function openFirewall(): string {
  const blocks = blocksOf(passageOf("install", "nftables"));
  const commands = blocks.find(({ place }) => place === "each node")!.text;
  return `${commands.replaceAll("172.25.12.0", "192.0.2.0")}nft list ruleset | cat > /etc/nftables.conf`;
}

/** Debian's policy denies executable memory by default; the guests have the manual's remedy. */
async function checkRemedy(node: Guest, command: string): Promise<void> {
  const script = `setsebool allow_execmem off; trap 'setsebool allow_execmem on' EXIT; ${command}`;
  const { exit, text } = await node.attempt(script);
  check(
    exit !== 0 && text.includes("setsebool -P allow_execmem on"),
    `${command} does not name the remedy:\n${text}`,
  );
}

async function install(site: Site): Promise<void> {
  const { node1 } = site;
  await checkRemedy(node1, `dpkg-deb --info ${PACKAGE} preinst | sh`);
  await site.both(`dpkg --install ${PACKAGE}\n${openFirewall()}`);
  await checkRemedy(node1, "crm_error 0");
  await eventually(
    "a denial reaches the console",
    () => node1.said(/avc: +denied +\{ execmem \}.*"crm_error"/).length > 0,
  );
  await writeUnits(site);
  say("the package is installed");
}

async function setUp(site: Site): Promise<void> {
  const { node1, node2 } = site;
  await node1.must(`sbd -d /dev/vdc -1 30 -4 60 create
printf '%s\\n' SBD_DEVICE=/dev/vdc SBD_WATCHDOG_DEV=/dev/watchdog > /etc/default/sbd`);
  const [command = "false"] = /quorate join \S+ \S+/.exec(await node1.must("quorate init")) ?? [];
  // For emulated processors, as in cluster.ts.
  await node1.must(`crm corosync set totem.consensus 24000; crm corosync set totem.token 20000
crm corosync set totem.seqno_unchanged_const 2; crm corosync reload`);
  await node2.must(command);
  await allOnline(node1);
  await node1.must(`crm configure <<'END'\n${CONFIGURATION}\ncommit\nEND`);
  await site.both("sync");
  await settled(node1);
  say("the cluster runs");
}

/** Says how much memory counts against the limit of strict overcommit. */
async function sayCommitted(node: Guest, state: string): Promise<void> {
  const text = await node.must("echo $(< /proc/meminfo)");
  const megabytes = (name: string) =>
    Math.round(Number(new RegExp(`${name}: (\\d+)`).exec(text)?.[1]) / 1024);
  say(`${state}: ${megabytes("Committed_AS")} of ${megabytes("CommitLimit")} MB are committed`);
}

async function failOver(site: Site): Promise<void> {
  const { node1, node2 } = site;
  check((await nodeWithUnits(site)) === node1, "the application does not run on node1");
  const since = seconds();
  site.split(true);
  await checkTakeover(site, node1, since);
  // The watchdog would reset the node too, but later, and without these words.
  check(node1.said(/sysrq: Resetting/, since).length > 0, "sbd could not reset node1");
  await node2.until("it has the address", `[[ $(ip address) = *' ${ADDRESS}/'* ]]`);
  site.split(false);
  await settled(node2);
  await checkSettings(node1);
  say("node2 has taken over, and node1 is back");
}

async function useAsOperator(node: Guest): Promise<void> {
  await node.must(`useradd -m -G haclient anna; echo anna:secret | chpasswd
runuser -u anna -- sh -ec 'cd; crm resource meta address set priority 1; crm_mon -1'`);
}

async function useWebUi(node: Guest): Promise<void> {
  const curl = "curl -fsSk -b /root/cookies -c /root/cookies https://localhost:7630/api";
  await node.must(`systemctl start quorate-web
${curl}/login --json '{"user": "anna", "password": "secret"}'`);
  await node.until("the web UI shows the cluster", `${curl}/state | grep -c '"address"'`);
}

/** The policy confines logrotate, and its unit denies executable memory as well. */
async function rotateLog(node: Guest): Promise<void> {
  await node.must(`mkdir /run/systemd/system/logrotate.service.d
printf '%s\\n' [Service] ExecStart= 'ExecStart=/usr/sbin/logrotate -f /etc/logrotate.d/corosync' > /run/systemd/system/logrotate.service.d/now.conf
systemctl daemon-reload; systemctl start logrotate
test -s /var/log/cluster/corosync.log.1`);
  await node.must(`for try in {1..30}; do
  ls -l /proc/$(< /run/corosync.pid)/fd /proc/$(< /run/pacemakerd.pid)/fd | grep corosync.log.1 || exit 0; sleep 1
done; false`);
}

export async function hardened(site: Site): Promise<string> {
  const { node1, node2 } = site;
  await boot(site.nodes);
  await install(site);
  await Promise.all(site.nodes.map(checkSettings));
  await setUp(site);
  await sayCommitted(node1, "an idle node");
  await failOver(site);
  await useAsOperator(node2);
  await rotateLog(node2);
  await useWebUi(node2);
  await sayCommitted(node2, "with the web UI");
  checkEnds(site, [node1]);
  for (const node of site.nodes)
    check(node.said(/__vm_enough_memory/).length === 0, `${node.name} has refused memory`);
  return `a failover with ${Object.keys(SETTINGS).length} settings`;
}
