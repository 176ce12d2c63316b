/**
 * Starts the lab's power switch (lib/features/lab/system/power-switch.ts). It runs in the outer container, so that it can turn off any host and
 * ends with the lab. If the machine has FUSE, it also provides the watchdogs and reset triggers of the hosts.
 */
import { shellQuote } from "../../base/shell-quote.ts";
import { FENCE_PROGRAM } from "./fence-agent.ts";
import type { LabSpec } from "./spec.ts";
import { command, type LabStep, writeFile } from "./steps.ts";

/** Returns the folder of the power switch in the outer container, with its socket, its agent and the files it provides. */
export function switchFolder(spec: Pick<LabSpec, "home">): string {
  return `${spec.home}/disk/switch`;
}

/** Returns the log of the power switch, which is on the machine. */
export function powerLog(spec: Pick<LabSpec, "home">): string {
  return `${spec.home}/power.log`;
}

function startSwitch(spec: LabSpec): string {
  const folder = shellQuote(switchFolder(spec));
  const open = "3<> /dev/fuse";
  const options = "fd=3,rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions";
  const binary = `${spec.binaryFolder}/quorate`;
  return `mkdir -p ${folder}/files ${folder}/sbin
${writeFile(`${switchFolder(spec)}/sbin/fence_lab`, FENCE_PROGRAM, 0o755)}
served=
if (: ${open}) 2> /dev/null; then
    exec ${open}
    ! mount -i -t fuse -o ${options} quorate-lab ${folder}/files 2> /dev/null || served=3
fi
setsid ${command(binary, "lab", "switch", `${spec.home}/lab.json`)} $served < /dev/null > ${folder}/log 2>&1 &`;
}

/** Returns the steps that start the switch. There are none without a binary, as in a source tree that was never built. */
export function switchSteps(spec: LabSpec): readonly LabStep[] {
  if (spec.binaryFolder === undefined) return [];
  const title = "start the power switch";
  return [{ kind: "script", title, place: { at: "lab" }, script: startSwitch(spec) }];
}
