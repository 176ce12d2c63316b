/**
 * Management boards (BMCs) for the hosts of a lab, for fence agents that speak IPMI. ipmi_sim plays a board on the lab's network,
 * and the lab's power switch does what it asks for. This file is also the program that passes the request on.
 */

import { shellQuote } from "../../lib/base/shell-quote.ts";
import type { LabHost } from "../../lib/features/lab/spec.ts";
import { switchFolder } from "../../lib/features/lab/switch.ts";
import { askSwitch } from "../../lib/features/lab/system/fence-lab.ts";
import { type Lab, OUTSIDE, ROOT } from "./hosts.ts";

/** The address of ipmi_sim's only controller in its own messages. */
const CONTROLLER = "0x20";

const boardFolder = (lab: Lab, host: LabHost) => `${switchFolder(lab.spec)}/bmc-${host.name}`;

/** Returns the address of a host's board: 172.25.12.106 for 172.25.12.6. */
const boardAddress = (host: LabHost) => host.address.replace(/\d+$/, `${100 + host.number}`);

/**
 * Returns the program that ipmi_sim runs for "get power" and "set power 0". It has its own file, because ipmi_sim cuts off long
 * commands. The state must come quickly, because ipmitool does not recover from a late answer: a host is on if its cable exists.
 */
function powerProgram(lab: Lab, { name }: LabHost): string {
  const socket = `${switchFolder(lab.spec)}/socket`;
  return `#!/bin/sh
case "$2 $3" in
"get power") ip link show ${name} > /dev/null 2>&1 && echo power:1 || echo power:0 ;;
"set power") exec ${shellQuote(ROOT)}/node_modules/.bin/bun ${shellQuote(import.meta.path)} ${shellQuote(socket)} ${name} "$4" ;;
esac
`;
}

function configuration(folder: string, host: LabHost, password: string): string {
  return `name "${host.name}"
startlan 1
  addr ${boardAddress(host)} 623
  priv_limit admin
  allowed_auths_admin md5
  guid ${host.number.toString(16).padStart(32, "0")}
endlan
chassis_control "${folder}/power ${CONTROLLER}"
user 2 true "admin" "${password}" admin 10
`;
}

const COMMANDS = `mc_setbmc ${CONTROLLER}
mc_add ${CONTROLLER} 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
mc_enable ${CONTROLLER}
`;

/** Starts the board of a host, with the user admin. It ends with the lab. */
export async function startBoard(lab: Lab, host: LabHost, password = "secret"): Promise<void> {
  const folder = boardFolder(lab, host);
  const file = (name: string, text: string) =>
    lab.sh(OUTSIDE, `mkdir -p ${folder}/state; cat > ${folder}/${name}`, text);
  await file("lan.conf", configuration(folder, host, password));
  await file("commands", COMMANDS);
  await file("power", powerProgram(lab, host));
  const program = `ipmi_sim -n -c ${folder}/lan.conf -f ${folder}/commands -s ${folder}/state`;
  const address = `ip addr replace ${boardAddress(host)}/24 dev lab0`;
  await lab.must(
    OUTSIDE,
    `chmod +x ${folder}/power; ${address} && { setsid ${program} < /dev/null > ${folder}/log 2>&1 & }`,
  );
}

/** Ends the board of a host. */
export async function stopBoard(lab: Lab, host: LabHost): Promise<void> {
  // The brackets keep the pattern from matching this command itself.
  await lab.must(OUTSIDE, `pkill -f '^[i]pmi_sim .*${boardFolder(lab, host)}/'`);
}

if (import.meta.main) {
  const [socket = "", plug = "", value] = process.argv.slice(2);
  const action = value === "0" ? "off" : "on";
  const request = { action, plug, mode: "power", seconds: 0, delay: 0, from: "bmc" } as const;
  process.exitCode = (await askSwitch(request, socket)).exit;
}
