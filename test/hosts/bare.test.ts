/**
 * Runs the README's two commands in a clone of HEAD, in a minimal Debian that has only this machine's Node and npm. A machine that has
 * run other tests cannot show what they need. The system shares this machine's network, because npm and the demo download packages.
 */
import { expect } from "bun:test";
import { appendFileSync, cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { whyNoNamespaces } from "../e2e/rights.ts";
import { IN_OTHER_SYSTEM, minimalSystem } from "../package/debian.ts";
import { need } from "../package/run.ts";
import { whyNoPackages } from "../packages.ts";
import { testScenes } from "../suite/scenes.ts";
import { ROOT } from "../suite/stages.ts";

const CERTIFICATES = "/etc/npm-certificates.pem";

/** A process in a chroot may not make the user namespaces of a lab, so the system becomes the root of a mount namespace. */
const ENTER = `mount --bind "$0" "$0"; cd "$0"
mount -t proc proc proc; mount --rbind /sys sys; mount --rbind /dev dev
mount -t tmpfs tmpfs dev/shm; mount -t tmpfs -o mode=755 tmpfs run
pivot_root . mnt; cd /; umount --lazy /mnt; "$@"`;

/** Copies Node and npm into a system, with their way to the registry. Returns the variables that they need there. */
function addNode(system: string): readonly string[] {
  const pathOf = (program: string) => realpathSync(Bun.which(program));
  cpSync(pathOf("node"), `${system}/usr/local/bin/node`);
  cpSync(join(pathOf("npm"), "../.."), `${system}/usr/local/lib/npm`, { recursive: true });
  need(["ln", "-s", "../lib/npm/bin/npm-cli.js", `${system}/usr/local/bin/npm`]);
  cpSync("/etc/resolv.conf", `${system}/etc/resolv.conf`, { dereference: true });
  appendFileSync(`${system}/etc/hosts`, "127.0.0.1 localhost\n");
  const certificates = process.env["NODE_EXTRA_CA_CERTS"];
  if (certificates) cpSync(certificates, `${system}${CERTIFICATES}`, { dereference: true });
  return [
    `npm_config_registry=${need(["npm", "config", "get", "registry"], ROOT)}`,
    ...(certificates ? [`NODE_EXTRA_CA_CERTS=${CERTIFICATES}`] : []),
  ];
}

/** Returns the exit code and the output of each line. Whatever a line leaves running ends with it. */
function runAs(user: string, home: string, lines: readonly string[]) {
  const system = mkdtempSync(join(tmpdir(), "bare-"));
  const unshare = ["unshare", "--mount", "--pid", "--ipc", "--fork", "--kill-child"];
  const inside = [...IN_OTHER_SYSTEM, ...unshare, "sh", "-ec", ENTER, system];
  try {
    need(["cp", "-aT", minimalSystem(), system]);
    const path = `PATH=/usr/local/bin:/usr/bin:/bin${user === "root" ? ":/usr/sbin:/sbin" : ""}`;
    const variables = [path, `HOME=${home}`, `USER=${user}`, ...addNode(system)];
    if (user !== "root") need([...inside, "useradd", "--create-home", user]);
    need(["git", "clone", "--quiet", "--depth=1", `file://${ROOT}`, `${system}${home}/quorate`]);
    need([...inside, "chown", "-R", `${user}:`, home]);
    const asUser = ["setpriv", `--reuid=${user}`, `--regid=${user}`, "--init-groups"];
    const shell = [...inside, ...asUser, "env", "-C", `${home}/quorate`, ...variables, "sh", "-c"];
    return lines.map((line) => {
      const { exitCode, stdout } = Bun.spawnSync([...shell, `exec 2>&1; ${line}`]);
      console.log(`${user}$ ${line}\n${stdout}`);
      return { exitCode, text: stdout.toString() };
    });
  } finally {
    rmSync(system, { recursive: true });
  }
}

/** Returns the output of the demo. */
function expectBothToPass(user: string, home: string): string {
  const [demo, tests] = runAs(user, home, ["npm run demo", "npm test"]);
  expect([demo.exitCode, tests.exitCode]).toEqual([0, 0]);
  expect(tests.text.trimEnd().split("\n").slice(-2).join()).toMatch(/; 0 skipped,\d+ passed, 0 f/);
  return demo.text;
}

testScenes(
  {
    root: () => expect(expectBothToPass("root", "/root")).toContain("The lab is still running"),
    // Where the kernel denies user namespaces, the demo uses the simulator.
    "ordinary user": () => expectBothToPass("visitor", "/home/visitor"),
  },
  () => whyNoNamespaces() ?? whyNoPackages(["debootstrap"]),
);
