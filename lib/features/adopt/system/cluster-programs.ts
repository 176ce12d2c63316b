/**
 * The cluster programs of this host while they change from one stack to the other. Both are installed: the originals by their packages,
 * ours in /usr/local. Services have the same names in both, so they stay enabled at boot; the files that define them decide which
 * programs start.
 */

import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { basename, dirname } from "node:path";
import { durationText } from "../../../base/duration-text.ts";
import { CrmError } from "../../../base/error.ts";
import { CRMSH_LAYOUT, LAYOUT_FILE } from "../../../base/text-layout.ts";
import { sleepMs } from "../../../runtime/clock.ts";
import { makeFolder, writeDurably } from "../../../runtime/disk.ts";
import { isEnabled, isOtherProgram } from "../../../runtime/installed.ts";
import {
  COROSYNC_PID_FILE,
  PACEMAKERD_PID_FILE,
  pidOfDaemon,
  pidOfSbd,
  signalDaemon,
} from "../../../runtime/pidfile.ts";
import { runProgram } from "../../../runtime/spawn.ts";
import { hasSystemd } from "../../../runtime/systemd.ts";
import { type InstallOptions, installSteps } from "../../install/layout.ts";
import { removalSteps } from "../../install/steps.ts";
import { carryOutInstall, carryOutRemoval } from "../../install/system/files.ts";
import type { HostFacts, NodeJob, Stack } from "../model.ts";
import { stackName } from "../texts.ts";

const originalPrograms = ["/usr/sbin/corosync", "/usr/sbin/pacemakerd"] as const;
/** As long as one of them runs, the original manager can still act. */
const originalManagers: ReadonlySet<string> = new Set([
  "pacemakerd",
  "pacemaker-controld",
  "pacemaker-execd",
]);
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** Without resources to stop, each daemon needs a few seconds at most. */
const SERVICE_MS = 90_000;
/** With SBD_DELAY_START, a start takes as long as fencing may. The other nodes wait for three minutes. */
const START_MS = 170_000;
const CHANGE_MS = 30_000;
const POLL_MS = 100;

type Service = "corosync" | "pacemaker" | "corosync-qdevice" | "corosync-notifyd";

/** Returns the name of the program that a process runs; "" if it has ended. A program that was deleted keeps its name. */
function programOf(pid: string | number): string {
  try {
    return basename(readlinkSync(`/proc/${pid}/exe`)).replace(/ \(deleted\)$/, "");
  } catch {
    return "";
  }
}

function runningRing(): Stack | undefined {
  const pid = pidOfDaemon(COROSYNC_PID_FILE);
  if (pid === undefined) return undefined;
  return programOf(pid) === "corosync" ? "original" : "quorate";
}

function runningManager(): Stack | undefined {
  if (pidOfDaemon(PACEMAKERD_PID_FILE) !== undefined) return "quorate";
  const isOriginal = readdirSync("/proc").some(
    (name) => /^\d+$/.test(name) && originalManagers.has(programOf(name)),
  );
  return isOriginal ? "original" : undefined;
}

/** Returns what runs on this host. */
export function runningPrograms(): Pick<HostFacts, "ring" | "manager"> {
  return { ring: runningRing(), manager: runningManager() };
}

/** Returns why the originals cannot run here. A package of ours replaces them, and has links of the same names. */
export function originalObstacles(): readonly string[] {
  const missing = originalPrograms.filter((path) => !isOtherProgram(path));
  if (missing.length === 0) return [];
  return [`the original's packages are not installed: no ${missing.join(", no ")}`];
}

async function control(service: Service, action: "start" | "stop"): Promise<void> {
  const argv = hasSystemd() ? ["systemctl", action, service] : [`/etc/init.d/${service}`, action];
  const env = { PATH, LANG: "C.UTF-8" };
  const timeoutMs = action === "start" ? START_MS : SERVICE_MS;
  const done = await runProgram({ argv, env, timeoutMs, killOnlyProcess: true }).done;
  if (done.exit === 0) return;
  const why = done.timedOut
    ? `no result within ${durationText(timeoutMs, "seconds")}`
    : done.stderr.trim();
  throw new CrmError(
    `\`${argv.join(" ")}\` failed: ${why || (done.error ?? `exit code ${done.exit}`)}`,
  );
}

async function until(what: string, isDone: () => boolean): Promise<void> {
  for (let left = CHANGE_MS; !isDone(); left -= POLL_MS) {
    if (left <= 0) throw new CrmError(`${what} within ${durationText(CHANGE_MS, "seconds")}`);
    await sleepMs(POLL_MS);
  }
}

/** The scripts of this host expect the text of crmsh, unless somebody has chosen otherwise. */
function keepCrmshLayout(file: string): void {
  if (existsSync(file)) return;
  makeFolder(dirname(file));
  writeDurably(file, Buffer.from(`${CRMSH_LAYOUT}\n`), { mode: 0o644 });
}

/** Installs our programs, or removes them and restores the files that they replaced. `quorate` itself stays for the way back. */
async function installPrograms(stack: Stack, layout: InstallOptions): Promise<void> {
  const steps = installSteps({ ...layout, isBesideOriginals: true });
  if (stack === "quorate") {
    carryOutInstall(steps, layout.root);
    keepCrmshLayout(`${layout.root}${LAYOUT_FILE}`);
  } else {
    const own = steps.filter(
      (step) =>
        step.kind !== "copy" && !(step.kind === "link" && basename(step.path) === "quorate"),
    );
    carryOutRemoval(removalSteps(own, false), layout.root);
  }
  if (!hasSystemd()) return;
  await runProgram({ argv: ["systemctl", "daemon-reload"], timeoutMs: SERVICE_MS }).done;
}

async function stopManager(): Promise<void> {
  await control("pacemaker", "stop");
  // With a service section in corosync.conf, ours does not belong to the service.
  signalDaemon(PACEMAKERD_PID_FILE, "SIGTERM");
  await until("Pacemaker did not stop", () => runningManager() === undefined);
}

async function start(service: Service, stack: Stack, running: () => Stack | undefined) {
  await control(service, "start");
  const name = `${stackName(stack)}'s ${service}`;
  await until(`${name} did not start`, () => running() === stack);
}

async function stopRing(hasDevice: boolean): Promise<void> {
  if (hasDevice) await control("corosync-qdevice", "stop");
  await control("corosync", "stop");
  await until("corosync did not stop", () => runningRing() === undefined);
  // It stops after corosync, and must have given the watchdog back before the next one opens it.
  await until("sbd did not stop", () => pidOfSbd() === undefined);
}

/** Starts what has stopped with corosync, and does not start with it. */
async function startCompanions(hasDevice: boolean): Promise<void> {
  if (hasDevice) await control("corosync-qdevice", "start");
  if (await isEnabled("corosync-notifyd")) await control("corosync-notifyd", "start");
}

/**
 * Carries out one task of the switch to a stack.
 * @param hasDevice corosync.conf has a quorum device
 * @throws CrmError with the reason if it fails
 */
export async function doJob(
  job: Exclude<NodeJob, "await-pause">,
  goal: Stack,
  layout: InstallOptions,
  hasDevice: boolean,
): Promise<void> {
  switch (job) {
    case "start-ring":
      return await control("corosync", "start");
    case "stop-manager":
      return await stopManager();
    case "swap-ring":
      // Never below a running manager: it would try to stop its resources.
      if (runningManager() !== undefined) await stopManager();
      await stopRing(hasDevice);
      await installPrograms(goal, layout);
      return await start("corosync", goal, runningRing);
    case "start-manager":
      // A power cut may have interrupted the installation.
      await installPrograms(goal, layout);
      await startCompanions(hasDevice);
      return await start("pacemaker", goal, runningManager);
  }
}
