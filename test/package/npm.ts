/** Installations with `npm install -g`, into a prefix of their own. They fetch the dependencies from the registry. */
import { mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { VERSION } from "../../lib/base/version.ts";
import { sourceCommit } from "../../lib/features/install/system/source-commit.ts";
import { Lab } from "../e2e/hosts.ts";
import { claimFolder } from "../suite/leftovers.ts";
import { attempt, check, need } from "./run.ts";
import { ADD_ADDRESS, configure, onAll, onDebian, settled } from "./stage.ts";

const root = resolve(import.meta.dir, "../..");

/** Outside this tree, whose node_modules would hide a missing dependency, and outside /tmp, which hosts have for themselves. */
async function inPrefix(play: (prefix: string, quorate: string) => Promise<void>): Promise<void> {
  const prefix = mkdtempSync("/var/cache/quorate-npm-");
  claimFolder(prefix);
  try {
    need(["chmod", "755", prefix]);
    await play(prefix, join(prefix, "bin/quorate"));
  } finally {
    rmSync(prefix, { recursive: true });
  }
}

function install(prefix: string, ...words: readonly string[]): void {
  need(["npm", "install", "-g", "--prefix", prefix, "--no-audit", "--prefer-offline", ...words]);
}

function pack(prefix: string): string {
  return join(prefix, need(["npm", "pack", "--silent", "--pack-destination", prefix], root));
}

/** An ordinary user cannot compile in root's prefix. */
const versionAsNobody = (quorate: string) =>
  attempt(["runuser", "-u", "nobody", "--", quorate, "--version"]);

function checkVersion(quorate: string, commit: string): void {
  const { text } = versionAsNobody(quorate);
  check(text === `Quorate ${VERSION} (commit ${commit})`, `not ${commit}: ${text}`);
}

async function runService(lab: Lab): Promise<void> {
  const first = lab.hosts[0]!;
  await settled(lab, first);
  await lab.must(first, ADD_ADDRESS);
  await settled(lab, first, "service");
}

async function fromGit(prefix: string, quorate: string): Promise<void> {
  const commit = need(["git", "rev-parse", "HEAD"], root);
  // The second time, it replaces an installation.
  for (let time = 1; time <= 2; time++) {
    install(prefix, `git+file://${root}#${commit}`);
    checkVersion(quorate, commit.slice(0, 8));
  }
  const name = `npm${process.pid}`;
  need([quorate, "lab", "up", "2", "--autostart", "-q", "--name", name]);
  try {
    await runService(Lab.attach(name));
  } finally {
    need([quorate, "lab", "down", "--name", name]);
  }
}

async function fromPack(prefix: string, quorate: string): Promise<void> {
  install(prefix, pack(prefix));
  checkVersion(quorate, sourceCommit(root));
  const shared = { folder: prefix };
  await onDebian(shared, 2, async (lab) => {
    await onAll(lab, shared, `${quorate} install && systemctl daemon-reload`);
    await configure(lab);
    await onAll(lab, shared, "systemctl start corosync pacemaker");
    await runService(lab);
  });
}

async function withoutScripts(prefix: string, quorate: string): Promise<void> {
  install(prefix, "--ignore-scripts", pack(prefix));
  const { isOk, text } = versionAsNobody(quorate);
  const advice = /Run this once: sudo -u root (.*)/.exec(text)?.[1];
  check(!isOk && advice !== undefined, `there is no advice:\n${text}`);
  need(["sh", "-c", advice!]);
  checkVersion(quorate, sourceCommit(root));
}

export const npmScenes: Readonly<Record<string, () => Promise<void>>> = {
  "npm installs the last commit from git, and it runs a lab": () => inPrefix(fromGit),
  "npm installs what it has packed, and that installs a cluster": () => inPrefix(fromPack),
  "npm installs without scripts, and the command says what is missing": () =>
    inPrefix(withoutScripts),
};
