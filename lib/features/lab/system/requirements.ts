/** Finds out what a machine lacks for a lab. Each answer is an item of a list, with its cause and its remedy. */
import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import { DENIED_CAPABILITIES } from "../../../base/denied-capabilities.ts";
import { limits } from "../../../base/limits.ts";
import { table } from "../../../base/table.ts";
import { addToUsr } from "../boot.ts";
import { NAMESPACES, stepPath } from "./namespace.ts";

/** The programs that make a lab, with their packages in Debian. */
const packages = table<string>({
  unshare: "util-linux",
  nsenter: "util-linux",
  setpriv: "util-linux",
  mount: "mount",
  pivot_root: "util-linux",
  ip: "iproute2",
  setsid: "util-linux",
});

function missingPrograms(wanted: Readonly<Record<string, string>>, usr?: string): string[] {
  const PATH = usr === undefined ? stepPath() : `${stepPath()}:${usr}/sbin:${usr}/bin`;
  return Object.entries(wanted)
    .filter(([program]) => Bun.which(program, { PATH }) === null)
    .map(([program, from]) => `the program ${program} (Debian package ${from})`);
}

/** Runs a script in namespaces that end with it. Returns its first complaint; undefined if it succeeds. */
function refusalOf(uid: number, script: string): string | undefined {
  const user = uid === 0 ? [] : ["--user", "--map-root-user"];
  const options = [...user, ...NAMESPACES, "--fork", "--kill-child", "--mount-proc"];
  const trial = Bun.spawnSync(["unshare", ...options, "sh", "-ec", script], {
    env: { ...process.env, PATH: stepPath() },
    stdio: ["ignore", "ignore", "pipe"],
    timeout: limits.labBootMs,
    killSignal: "SIGKILL",
  });
  if (trial.success) return undefined;
  const [said] = trial.stderr.toString().trim().split("\n");
  return said || `unshare ended with ${trial.signalCode ?? trial.exitCode}`;
}

function remedyFor(uid: number): string {
  return uid === 0
    ? "in a container, this needs --privileged"
    : "an administrator can enable them with `sysctl kernel.unprivileged_userns_clone=1` or " +
        "`sysctl kernel.apparmor_restrict_unprivileged_userns=0`, or run this as root";
}

/** Returns what keeps this user from making namespaces. */
export function deniedNamespaces(uid: number): readonly string[] {
  const missing = missingPrograms({ unshare: "util-linux" });
  const said = missing.length > 0 ? undefined : refusalOf(uid, ":");
  if (said === undefined) return missing;
  const what = uid === 0 ? "the permission to create namespaces" : "namespaces for ordinary users";
  return [`${what} (${said}); ${remedyFor(uid)}`];
}

/** Returns what the machine lacks to begin with a lab. @param usr the directory that is added to the lab's /usr */
export function missingRequirements(uid: number, usr: string | undefined): readonly string[] {
  const missing = missingPrograms(packages, usr);
  return missing.length > 0 ? missing : deniedNamespaces(uid);
}

function unwritableFolder(path: string): readonly string[] {
  if (!existsSync(path)) return unwritableFolder(dirname(path));
  try {
    accessSync(path, constants.W_OK);
    return [];
  } catch {
    return [
      `the permission to write in ${path}; a lab keeps its files below $HOME, or below /run for root`,
    ];
  }
}

/** One of each thing that a lab asks of the kernel. These are not the lab's own scripts, so that a mistake in those is not blamed on the machine. */
const TRIAL = `hostname trial
ip link add bridge0 type bridge
ip link add cable0 type veth peer name cable1
nsenter --target 1 --net true
setpriv --bounding-set ${DENIED_CAPABILITIES} true
mount -t tmpfs trial /tmp
cd /tmp
mkdir before
pivot_root . before`;

/**
 * Returns why a lab has not started although its requirements are met; nothing if the machine is not the cause. AppArmor and seccomp
 * can allow namespaces, and deny what is done in them. @param home the folder of the lab
 */
export function hiddenObstacles(
  uid: number,
  usr: string | undefined,
  home: string,
): readonly string[] {
  const lacks = [...unwritableFolder(home), ...missingPrograms({ hostname: "hostname" }, usr)];
  if (lacks.length > 0) return lacks;
  const said = refusalOf(uid, usr === undefined ? TRIAL : `${addToUsr(usr)}\n${TRIAL}`);
  if (said === undefined) return [];
  return [
    `mounts, bridges and veth devices in namespaces (${said}); if they are denied, ${remedyFor(uid)}`,
  ];
}

export function noLabText(lacks: readonly string[]): string {
  return ["this machine cannot run a lab; missing:", ...lacks].join("\n  - ");
}
