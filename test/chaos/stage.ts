/**
 * The cluster for chaos: hosts that start it when they boot, a power switch, and services of each kind that leave traces
 * (Trace).
 */
import { copyFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bootScript } from "../../lib/features/lab/configuration.ts";
import { BOOT_SCRIPT, VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { Lab } from "../e2e/hosts.ts";
import type { Expected } from "./checker.ts";
import { POWER } from "./marks.ts";
import { SLOW_CONFIGURATION, SLOW_SERVICES } from "./slow.ts";

/** Files in this folder of a host make its agents misbehave (Trace). */
export const AGENT_FAULTS = "/run/chaos-faults";

const operations = "op start timeout=40s op stop timeout=40s op monitor interval=5s timeout=40s";
const leading =
  "op promote timeout=40s op demote timeout=40s op start timeout=40s op stop timeout=40s " +
  "op monitor interval=5s timeout=40s op monitor interval=6s role=Promoted timeout=40s";

const CONFIGURATION = `property start-failure-is-fatal=false cluster-recheck-interval=60s
primitive power stonith:fence_lab
primitive solo ocf:chaos:Trace ${operations}
primitive ip IPaddr2 params ip=${VIRTUAL_ADDRESS} nic=eth0 cidr_netmask=24 ${operations}
primitive page ocf:chaos:Trace ${operations}
group site ip page
primitive each ocf:chaos:Trace ${operations}
clone each-clone each
primitive db ocf:chaos:Trace params leads=1 ${leading}
clone db-clone db meta promotable=true notify=true
order db-first Optional: db-clone:promote solo:start
`;

/** Returns what should run, in terms of the marks. */
export function expectedMarks(isSlow: boolean): Expected {
  const once = ["solo", "address", "page", "db.leader", ...(isSlow ? SLOW_SERVICES : [])];
  return { once, everywhere: ["each", "db"] };
}

export interface Stage {
  readonly lab: Lab;
  /** The folder that all hosts share with the machine. */
  readonly folder: string;
}

/** Starts the hosts with their configuration. When it resolves, the services are not there yet. */
export async function openStage(name: string, hosts: number): Promise<Stage> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-chaos-"));
  copyFileSync(join(import.meta.dir, "Trace"), join(folder, "Trace"));
  const lab = Lab.open(name, String(hosts), "--form=nodelist", `--bind=${folder}`);
  const agents = "/usr/lib/ocf/resource.d/chaos";
  const boot = [
    `setsid flock --shared --no-fork "${folder}/${POWER}@$(uname -n)" sleep infinity &`,
    `mkdir -p ${agents} ${AGENT_FAULTS}`,
    `ln -sf ${folder}/Trace ${agents}/Trace`,
    bootScript(lab.spec),
  ].join("\n");
  const prepare = `cat > ${BOOT_SCRIPT}; chmod 755 ${BOOT_SCRIPT}; ${BOOT_SCRIPT} > /var/log/boot.log 2>&1`;
  await Promise.all(
    lab.hosts.map(async (host) => {
      const done = await lab.sh(host, prepare, `#!/bin/sh\n${boot}`);
      if (done.exit !== 0) throw new Error(`${host} does not start: ${done.text}`);
    }),
  );
  return { lab, folder };
}

/** Loads the services as soon as there is a controller that accepts them. */
export async function configure({ lab }: Stage, isSlow: boolean): Promise<void> {
  const [host] = lab.hosts;
  const text = CONFIGURATION + (isSlow ? SLOW_CONFIGURATION : "");
  const done = await lab.sh(host!, "crm configure load update -", text);
  if (done.exit !== 0) throw new Error(`crm configure load: ${done.text}`);
}
