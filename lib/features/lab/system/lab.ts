/**
 * Manages the labs on this machine: checks requirements, starts and stops labs, and runs commands on their hosts. Between two calls,
 * the id and specification of a lab are stored in HOME/lab.json.
 */

import { randomBytes, randomUUID } from "node:crypto";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { formatOfJson, refuseNewerFile } from "../../../base/formats.ts";
import { table } from "../../../base/table.ts";
import { ownBinary } from "../../install/system/own-binary.ts";
import { downSteps, readyFile, upSteps } from "../boot.ts";
import { hostNamed, hostPath, type LabSpec } from "../spec.ts";
import type { LabStep } from "../steps.ts";
import { powerLog } from "../switch.ts";
import {
  type ContainerSet,
  carryOut,
  containerPid,
  runInContainer,
  type ServerProcess,
  startInContainer,
} from "./namespace.ts";
import { hiddenObstacles, noLabText } from "./requirements.ts";

export interface Lab {
  readonly id: string;
  readonly spec: LabSpec;
}

/** The name of the lab's outer container (with the bridge and the address 172.25.12.250) for exec and shell. */
export const OUTSIDE = "outside";

/** Returns the folder of a lab. @throws CrmError for an invalid name */
export function labFolder(name: string, uid: number): string {
  if (!/^[a-z0-9][a-z0-9-]{0,30}$/.test(name)) {
    throw new CrmError(`"${name}" is not a valid name for a lab; use a-z, 0-9 and -`, Exit.usage);
  }
  return uid === 0 ? `/run/quorate-lab/${name}` : join(homedir(), ".quorate/lab", name);
}

function namespaceSet(lab: Lab): ContainerSet {
  return {
    id: lab.id,
    unprivileged: lab.spec.unprivileged,
    readyFile: (host) => readyFile(lab.spec, host),
  };
}

/** Returns the lab with this name. @throws CrmError if there is none, or a newer version has made it */
export function readLab(name: string, uid: number): Lab {
  const path = join(labFolder(name, uid), "lab.json");
  if (!existsSync(path)) {
    throw new CrmError(`there is no lab "${name}"; \`quorate lab up\` starts one`, Exit.noSuch);
  }
  const lab = JSON.parse(readFileSync(path, "utf8")) as Lab;
  refuseNewerFile("lab", formatOfJson(lab), path);
  return lab;
}

/** Returns the log of the lab's power switch, with one line for each request. */
export function readPowerLog(lab: Lab): string {
  const path = powerLog(lab.spec);
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

/** Returns the real folder of the compiled binary, or undefined if it is missing and not needed. @throws CrmError */
export function binaryFolder(needed: boolean): string | undefined {
  try {
    return dirname(realpathSync(ownBinary()));
  } catch (error) {
    if (!needed) return undefined;
    if ((error as { code?: string }).code !== "EACCES") throw error;
    const text =
      "this user cannot read the directory of the quorate binary; move the binary to a directory that everyone can read";
    throw new CrmError(text, Exit.insufficientPrivileges);
  }
}

/** Programs that a system needs for `--root`, with their packages in Debian. */
const systemPrograms = table<string>({
  "sbin/init": "systemd-sysv",
  "sbin/ip": "iproute2",
  "usr/bin/setpriv": "util-linux",
});

/** Returns the folder with the system that the hosts start from. @throws CrmError if it cannot start */
export function systemFolder(given: string | undefined, uid: number): string | undefined {
  if (given === undefined) return undefined;
  if (uid !== 0) throw new CrmError("--root needs root", Exit.insufficientPrivileges);
  const folder = resolve(given);
  if (/[,:\\]/.test(folder)) {
    throw new CrmError(`--root ${folder}: the path must not contain , : or \\`, Exit.usage);
  }
  const programs = Object.entries(systemPrograms);
  // The file can be a link that is only valid inside.
  const missing = programs.filter(
    ([path]) => lstatSync(join(folder, path), { throwIfNoEntry: false }) === undefined,
  );
  if (missing.length === 0) return folder;
  const list = missing.map(([path, name]) => `${path} (Debian package ${name})`).join(", ");
  throw new CrmError(`--root ${folder}: this system has no ${list}`, Exit.notInstalled);
}

/** Returns the directory that is added to the lab's /usr. @throws CrmError if there is none */
export function addedFolder(given: string | undefined): string | undefined {
  if (given === undefined) return undefined;
  const folder = resolve(given);
  if (existsSync(`${folder}/.`)) return folder;
  throw new CrmError(`--usr ${folder}: there is no such directory`, Exit.usage);
}

/** Returns the pid of a host's first process, or of the lab's own if no host is given. Returns undefined if it is not running. */
export function runningPid(lab: Lab, host?: string): number | undefined {
  return containerPid(namespaceSet(lab), host);
}

export type StepPrinter = (step: Pick<LabStep, "title">) => void;

/** Carries out steps, and gives each to `print` when it begins. */
export async function carryOutSteps(
  lab: Lab,
  steps: readonly LabStep[],
  print?: StepPrinter,
): Promise<void> {
  await carryOut(namespaceSet(lab), steps, print);
}

/** Starts a lab with its hosts. If that fails, everything is removed again. @throws CrmError */
export async function startLab(spec: LabSpec, uid: number, print?: StepPrinter): Promise<void> {
  const path = join(spec.home, "lab.json");
  if (existsSync(path)) {
    const old = readLab(spec.name, uid);
    if (runningPid(old) !== undefined) {
      throw new CrmError(
        `the lab "${spec.name}" is already running; \`quorate lab down\` stops it`,
        Exit.exists,
      );
    }
    await carryOutSteps(old, downSteps(old.spec));
  }
  const lab: Lab = { id: randomUUID(), spec };
  mkdirSync(spec.home, { recursive: true, mode: 0o755 });
  writeFileSync(path, JSON.stringify(lab));
  try {
    await carryOutSteps(lab, upSteps(spec, randomBytes(128).toString("base64")), print);
  } catch (error) {
    await stopLab(spec.name, uid);
    if (!(error instanceof CrmError)) throw error;
    const lacks = hiddenObstacles(uid, spec.usr, spec.home);
    throw lacks.length === 0 ? error : new CrmError(`${error.message}\n${noLabText(lacks)}`);
  }
}

/** Stops a lab and removes all its files. */
export async function stopLab(name: string, uid: number): Promise<void> {
  const lab = readLab(name, uid);
  await carryOutSteps(lab, downSteps(lab.spec));
  removeEmptyParents(lab.spec.home, uid);
}

/** Removes the folders that were made for the folder of a lab, if that was the last one. */
export function removeEmptyParents(home: string, uid: number): void {
  const parent = dirname(home);
  const parents = uid === 0 ? [parent] : [parent, dirname(parent)];
  for (const folder of parents) {
    try {
      rmdirSync(folder);
    } catch {
      // Another lab is in it, or has just ended and removed it.
      break;
    }
  }
}

const hostEnvironment = (lab: Lab): Record<string, string> => ({
  PATH: hostPath(lab.spec),
  HOME: "/root",
  USER: "root",
  LOGNAME: "root",
  SHELL: "/bin/sh",
  LANG: process.env["LANG"] ?? "C.UTF-8",
});

/** Runs a command on a host, connected to this terminal. Returns its exit code. */
export async function enterHost(lab: Lab, name: string, argv: readonly string[]): Promise<number> {
  const host = name === OUTSIDE ? undefined : hostNamed(lab.spec, name).name;
  const env = hostEnvironment(lab);
  for (const key of ["TERM", "COLUMNS", "LINES", "EDITOR", "PAGER"]) {
    const value = process.env[key];
    if (value !== undefined) env[key] = value;
  }
  if (process.env["TERM"] !== undefined) env["PS1"] = `[root@${name} \\W]# `;
  return await runInContainer(namespaceSet(lab), host, argv, env);
}

/** Starts a server on a host, which ends when this process does. */
export function startServer(lab: Lab, host: string, argv: readonly string[]): ServerProcess {
  return startInContainer(namespaceSet(lab), host, argv, hostEnvironment(lab));
}

/** Returns the command line of an interactive shell. */
export function shellArguments(): readonly string[] {
  return existsSync("/bin/bash") ? ["bash", "--norc", "-i"] : ["sh", "-i"];
}
