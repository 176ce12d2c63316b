/** What `cluster init` and `join` ask on a terminal without -y, in crmsh's order. Each answer becomes the option that says the same. */
import { isIpv4, isIpv6 } from "../../base/ip-address.ts";
import type { ParsedOptions } from "../../cli/tool.ts";
import { DEFAULT_PORT } from "../../corosync/conf/totem.ts";
import type { SetupDefaults } from "../../crm/setup-port.ts";
import type { Shell } from "./shell.ts";

type Words = Promise<readonly string[]>;

const DISK_QUESTION =
  'Path to storage device (e.g. /dev/disk/by-id/...), or "none" for diskless sbd, use ";" as separator for multi path';

export const isPort = (text: string): boolean => /^[1-9]\d*$/.test(text) && Number(text) <= 65_535;

/** Asks again after a slip, so that the other answers are not lost. An empty answer ends that. */
async function askFor(
  shell: Shell,
  question: string,
  isValid: (text: string) => boolean,
  usual?: string,
): Promise<string> {
  for (;;) {
    const answer = await shell.ask(question, usual);
    if (answer === "" || isValid(answer)) return answer;
    shell.warn(`${question}: '${answer}' is not valid`);
  }
}

async function ringWords(shell: Shell, given: ParsedOptions, found: readonly string[]): Words {
  if (given.flag("interface")) return [];
  const addresses: string[] = [];
  const ports: string[] = [];
  for (const ring of given.flag("multi-heartbeats") ? [0, 1] : [0]) {
    addresses.push(await shell.ask(`Address for ring${ring}`, found[ring]));
    ports.push(await askFor(shell, `Port for ring${ring}`, isPort, `${DEFAULT_PORT + ring}`));
  }
  // With the defaults, each network of the host becomes a link.
  const isUsual = addresses.every((address, ring) => address === found[ring]);
  return [
    ...(isUsual ? [] : addresses.map((address) => `--interface=${address}`)),
    ...ports.map((port) => `--port=${port}`),
  ];
}

async function sbdWords(shell: Shell, given: ParsedOptions, disks: readonly string[]): Words {
  if (given.flag("sbd-device") || given.flag("enable-sbd")) return [];
  // Disks that the settings name are used without an option.
  const question =
    disks.length > 0
      ? `SBD is already configured to use ${disks.join(";")} - overwrite`
      : "Do you wish to use SBD";
  if (!(await shell.confirm(`${question} (y/n)? `, false))) return [];
  const path = await askFor(shell, DISK_QUESTION, (text) => text === "none" || text.includes("/"));
  return [path === "none" ? "--enable-sbd" : `--sbd-device=${path}`];
}

/** By stage: its option, whether it is wanted, and the question for the value. */
const OPTIONAL = [
  ["admin", "admin-ip", "Do you wish to configure a virtual IP address", "Virtual IP"],
  [
    "qdevice",
    "qnetd-hostname",
    "Do you want to configure QDevice",
    "HOST or IP of the QNetd server to be used",
  ],
] as const;

export async function askForInit(shell: Shell, given: ParsedOptions, here: SetupDefaults): Words {
  const [stage] = given.positionals;
  const has = (part: string): boolean => stage === undefined || stage === part;
  const words = [
    ...(has("corosync") ? await ringWords(shell, given, here.addresses) : []),
    ...(has("sbd") ? await sbdWords(shell, given, here.disks) : []),
  ];
  for (const [part, option, wish, question] of OPTIONAL) {
    if (!has(part) || given.flag(option)) continue;
    const isValid = (text: string): boolean => part !== "admin" || isIpv4(text) || isIpv6(text);
    if (await shell.confirm(`${wish} (y/n)? `, false))
      words.push(`--${option}=${await askFor(shell, question, isValid)}`);
  }
  return words;
}

export async function askForJoin(shell: Shell, given: ParsedOptions): Words {
  if (given.flag("cluster-node")) return [];
  const node = await shell.ask("IP address or hostname of existing node (e.g.: 192.168.1.1)");
  return [`--cluster-node=${node}`];
}
