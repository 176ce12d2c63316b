/**
 * What starts the stand-in of `quorate adopt` after a reboot: a service, and a copy of the binary, since the one that was started may
 * lie in /tmp. All of it is on the disk before the node takes part in a change.
 */
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname } from "node:path";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { ownBinary } from "../../install/system/own-binary.ts";
import { makeFolder, removeFile, syncFolder, writeDurably } from "../../runtime/disk.ts";
import { runProgram } from "../../runtime/spawn.ts";
import { hasSystemd } from "../../runtime/systemd.ts";

const NAME = "quorate-adopt";
export const STAND_IN_PROGRAM = `/usr/local/lib/${NAME}/quorate`;
const UNIT = `/etc/systemd/system/${NAME}.service`;
const WANTED = "/etc/systemd/system/multi-user.target.wants";
const SCRIPT = `/etc/init.d/${NAME}`;
const RUNLEVELS = [2, 3, 4, 5].map((level) => `/etc/rc${level}.d`);
const DESCRIPTION = "Finish an interrupted quorate adopt (Quorate)";
const INSSERV_MS = 30_000;

/** It does not require the cluster's services: it stops them, and must not be stopped with them. */
function unitText(command: string): string {
  return `[Unit]
Description=${DESCRIPTION}
ConditionKernelCommandLine=!nocluster
Wants=network-online.target
After=network-online.target corosync.service pacemaker.service

[Service]
ExecStart=${command}

[Install]
WantedBy=multi-user.target
`;
}

function scriptText(command: string): string {
  return `#!/bin/sh
### BEGIN INIT INFO
# Provides:          ${NAME}
# Required-Start:    $all
# Required-Stop:
# Default-Start:     2 3 4 5
# Default-Stop:
# Short-Description: ${DESCRIPTION}
### END INIT INFO

[ "$1" = start ] || exit 0
setsid ${command} < /dev/null > /dev/null 2>&1 &
`;
}

function write(path: string, data: Uint8Array, mode: number): void {
  const failed = writeDurably(path, data, { mode });
  if (failed !== undefined) throw new CrmError(failed.text, Exit.cannotCreate);
}

/** Returns our links in a folder of services. insserv gives them other numbers. */
function linksIn(folder: string): readonly string[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => name.includes(NAME)).map((name) => `${folder}/${name}`);
}

function enable(folder: string, name: string, target: string): void {
  if (linksIn(folder).length === 0) symlinkSync(target, `${folder}/${name}`);
}

/** Where insserv orders the scripts, a boot only runs those that it has seen. */
async function orderScripts(): Promise<void> {
  if (hasSystemd() || !existsSync("/sbin/insserv")) return;
  await runProgram({ argv: ["/sbin/insserv"], timeoutMs: INSSERV_MS }).done;
}

export function isInstalledAtBoot(): boolean {
  return existsSync(STAND_IN_PROGRAM);
}

/** Has this program run with these arguments at every boot. Rejects if a file cannot be written. */
export async function installAtBoot(words: readonly string[]): Promise<void> {
  const home = dirname(STAND_IN_PROGRAM);
  makeFolder(home);
  if (ownBinary() !== STAND_IN_PROGRAM) write(STAND_IN_PROGRAM, readFileSync(ownBinary()), 0o755);
  const command = [STAND_IN_PROGRAM, ...words].join(" ");
  if (hasSystemd()) {
    write(UNIT, Buffer.from(unitText(command)), 0o644);
    makeFolder(WANTED);
    enable(WANTED, `${NAME}.service`, UNIT);
  } else {
    write(SCRIPT, Buffer.from(scriptText(command)), 0o755);
    for (const folder of RUNLEVELS.filter(existsSync)) enable(folder, `S99${NAME}`, SCRIPT);
    await orderScripts();
  }
  const folders = [dirname(home), dirname(UNIT), WANTED, dirname(SCRIPT), ...RUNLEVELS];
  for (const folder of folders.filter(existsSync)) syncFolder(folder);
}

export async function removeAtBoot(): Promise<void> {
  for (const path of [...[WANTED, ...RUNLEVELS].flatMap(linksIn), UNIT, SCRIPT]) removeFile(path);
  rmSync(dirname(STAND_IN_PROGRAM), { recursive: true, force: true });
  await orderScripts();
}
