/** `quorate lab`: a test cluster on one machine. */

import { defineCommand, flag, list, synopses, value } from "../../lib/cli/command.ts";
import * as lab from "../../lib/features/lab/system/commands.ts";
import { OUTSIDE } from "../../lib/features/lab/system/lab.ts";

const PAGE_PORT = "7630";

const subCommands = {
  up: { meta: { usage: "[N]" }, run: lab.up },
  down: { run: lab.down },
  status: { run: lab.status },
  exec: { meta: { usage: "HOST CMD…", passesAfter: 1 }, run: lab.exec },
  shell: { meta: { usage: "HOST" }, run: lab.shell },
  partition: { meta: { usage: "A,B/C" }, run: lab.partition },
  heal: { run: lab.heal },
  kill: { meta: { usage: "HOST" }, run: lab.kill },
  start: { meta: { usage: "HOST" }, run: lab.start },
  cut: { meta: { usage: "HOST" }, run: lab.cut },
  mend: { meta: { usage: "HOST" }, run: lab.mend },
  web: { meta: { usage: "[HOST]" }, run: lab.web },
  log: { run: lab.log },
  // For the lab's own use: the program behind /usr/sbin/fence_lab, and the power switch that it controls.
  fence: { meta: { hidden: true, passesAfter: 0 }, run: lab.fence },
  switch: { meta: { hidden: true, passesAfter: 0 }, run: lab.serveSwitch },
};
const USAGE = synopses(subCommands).join(" | ");

export default defineCommand({
  meta: {
    name: "lab",
    description: "Run a test cluster of several hosts on this machine, made of Linux namespaces",
    usage: USAGE,
    details:
      "The hosts are server6, server7 and server8 (172.25.12.6 to .8). Each has its own network, host name, /dev, /etc,\n" +
      `/run and /var. "${OUTSIDE}" (172.25.12.250) is a client on the same network. \`down\` removes everything.\n\n` +
      "kill cuts a host's power and start turns it on again; cut and mend unplug and replug its network cable; partition\n" +
      "splits the network and heal repairs it. web opens the cluster's web UI on this machine.\n\n" +
      "For fencing, configure a device that uses the agent fence_lab. It switches a host off and on, even while the\n" +
      "network is down. Its parameter `mode` makes it fail, lie or hang; `log` shows who was fenced and when.\n" +
      "/dev/watchdog and /dev/sysrq-trigger (and /proc/sysrq-trigger, if the machine has it) reset only the host that\n" +
      "uses them.",
    arguments: ["HOST"],
    examples: [
      ["quorate lab up 3", "Start three hosts"],
      ["quorate lab exec server6 service corosync start", "Run a command on one of them"],
      ["quorate lab kill server6", "Cut its power"],
      ["quorate lab down", "Remove everything"],
    ],
    brief: "run a test cluster on this machine",
    showsProgress: true,
  },
  args: {
    name: value("NAME", "Name of the lab (default: lab)", { default: "lab" }),
    quiet: flag("Print only errors", { alias: "q" }),
    stack: value(
      "quorate|original",
      "up: run Quorate on the hosts (default), or the original cluster software",
    ),
    form: value("legacy|nodelist", "up: format of corosync.conf"),
    transport: value("udp|udpu|knet", "up: transport for the nodelist format (default: udpu)"),
    secauth: flag("up: encrypt knet traffic, with aes256 and sha256"),
    originals: flag("up: keep this machine's own cluster programs visible in /usr/sbin"),
    resourceAgents: flag(
      "up: use this machine's resource-agents in place of the built-in ones, as hosts with the package do",
    ),
    bare: flag("up: create neither corosync.conf nor a key"),
    root: value(
      "DIRECTORY",
      "up: start the hosts from this system, such as debootstrap makes, without Quorate",
    ),
    usr: value(
      "DIRECTORY",
      "up: add the files in this directory to the lab's /usr, such as those of unpacked packages",
    ),
    autostart: flag("up: start the cluster whenever a host boots (through /etc/rc.local)"),
    port: value("PORT", `web: port on this machine (default: ${PAGE_PORT})`, {
      default: PAGE_PORT,
    }),
    bind: list("PATH", "up: make this directory available on the hosts"),
  },
  subCommands,
  run: (args, session) => lab.misused(args, session, USAGE),
});
