/**
 * `npm run demo` runs the walkthrough step by step on three lab hosts, and shows each command, its output and what to look out
 * for. The lab keeps running, and the demo ends with suggestions for what to try next. Progress goes to stderr, everything else
 * to stdout. On a machine that cannot run a lab, it shows a failover in the simulator (demo-simulated.ts).
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { createConsola } from "consola";
import { messageOf } from "../../lib/base/error.ts";
import { labFolder } from "../../lib/features/lab/system/lab.ts";
import {
  deniedNamespaces,
  hiddenObstacles,
  missingRequirements,
  noLabText,
} from "../../lib/features/lab/system/requirements.ts";
import { absentPackages, type DebianPackage, unpackedPackages } from "../packages.ts";
import { answerHelp } from "../suite/help.ts";
import { onInterrupt } from "../suite/leftovers.ts";
import { CLUSTER_FILES, simulatedFailover } from "./demo-simulated.ts";
import { BINARY, Lab, ROOT } from "./hosts.ts";
import { type Block, playBlock, type Reporter } from "./story.ts";
import { within } from "./wait.ts";
import { walkthrough } from "./walkthrough.ts";

const NAME = "demo";
const USAGE = `usage: npm run demo
Builds Quorate, starts three hosts in namespaces, and shows a cluster failing over. The hosts keep running, in place of those of an earlier demo.
Where no hosts can be started, it shows a failover in the simulator.`;
const say = createConsola({ stdout: process.stderr, stderr: process.stderr });
const colour = process.stdout.isTTY === true;
const paint = (code: number, text: string) => (colour ? `\x1b[${code}m${text}\x1b[0m` : text);
const bold = (text: string) => paint(1, text);
const dim = (text: string) => paint(2, text);
const green = (text: string) => paint(32, text);

function indented(text: string): string {
  const lines = text.replace(/\n+$/, "").split("\n");
  return lines.map((line) => `    ${line}\n`).join("");
}

const RULE = dim("─".repeat(78));

function printHeading(title: string, see: string): void {
  process.stdout.write(`\n${RULE}\n${bold(title)}\n${green(`   see: ${see}`)}\n\n`);
}

/** Prints each step like a terminal session. */
const printing: Reporter = {
  block(block: Block) {
    printHeading(`${walkthrough.indexOf(block) + 1}. ${block.title}`, block.see);
  },
  typed(prompt, line, output) {
    process.stdout.write(`${dim(prompt)}${bold(line)}\n`);
    if (output.trim() !== "") process.stdout.write(indented(output));
  },
  act(what) {
    process.stdout.write(dim(`# ${what}\n`));
  },
};

const NEEDED: readonly DebianPackage[] = ["iproute2", "curl"];

/** Returns a directory for the lab's /usr with the programs that the machine lacks, if they can be had. Nothing is installed. */
function addedPrograms(uid: number): string | undefined {
  // apache2 changes to a user of its own. Without it, the hosts serve their page with Quorate's small web server.
  const absent = absentPackages(uid === 0 ? [...NEEDED, "apache2-bin"] : NEEDED);
  const folder = absent.length === 0 ? undefined : unpackedPackages(absent);
  if (folder !== undefined) return `${folder}/usr`;
  if (absent.join() === "apache2-bin")
    say.warn("apache2 is missing; the hosts use a built-in web server");
  return undefined;
}

/** Returns what keeps this machine from running the demo's lab. It does not start one: a fault of Quorate must fail the demo. */
function obstacles(uid: number, usr: string | undefined): readonly string[] {
  const absent = usr === undefined ? absentPackages(NEEDED) : [];
  if (absent.length > 0)
    return absent.map((name) => `the package ${name}, which could not be fetched; install it`);
  const lacks = missingRequirements(uid, usr);
  return lacks.length > 0 ? lacks : hiddenObstacles(uid, usr, labFolder(NAME, uid));
}

const removeLab = () => Bun.spawnSync([BINARY, "lab", "down", "--name", NAME]);

function openLab(usr: string | undefined): Lab {
  const programs = usr === undefined ? [] : ["--usr", usr];
  const standing = Bun.spawnSync([BINARY, "lab", "status", "--name", NAME]);
  if (standing.exitCode === 0) {
    say.info("removing the lab of an earlier demo first");
    removeLab();
  }
  say.start("three hosts: server6, server7, server8 (172.25.12.6 to .8)");
  const lab = Lab.open(NAME, "--bare", ...programs);
  say.success("the hosts are up");
  return lab;
}

const quorate = "dist/quorate lab --name demo";

const PAGE = "http://127.0.0.1:7630/";
const PAGE_MS = 10_000;

/** Serves the cluster's page in the background, until the lab is removed. Returns whether it can be seen. */
async function openPage(): Promise<boolean> {
  const server = Bun.spawn(["setsid", BINARY, "lab", "web", "--name", NAME], {
    stdio: ["ignore", "ignore", "ignore"],
  });
  server.unref();
  const hasEnded = (): boolean => server.exitCode !== null;
  const answers = async () => hasEnded() || (await fetch(PAGE).catch(() => undefined))?.ok;
  if ((await within(PAGE_MS, answers)) && !hasEnded()) return true;
  server.kill();
  return false;
}

function printNextSteps(isPageOpen: boolean): void {
  process.stdout.write(`\n${RULE}\n${bold("See the cluster in a browser:")}
    ${isPageOpen ? PAGE : `${quorate} web --port 8080`}
${bold("The lab is still running. Try it yourself:")}
    ${quorate} shell server6            a shell on a host
    ${quorate} exec server6 crm status  one command
    ${quorate} kill server7             a power cut; \`start server7\` boots the host again
    ${quorate} exec server7 service corosync start   lets it rejoin the cluster then
    ${quorate} partition server6,server7/server8   split the network; \`heal\` reconnects it
    ${quorate} exec outside curl -s http://172.25.12.200/
${bold("When you are done, remove it completely:")}
    ${quorate} down
`);
}

const FILES = "dist/demo";

async function playInSimulator(lacks: readonly string[]): Promise<number> {
  process.stdout.write(`No hosts are started, because ${noLabText(lacks)}

${bold("What follows is a SIMULATION.")} The code of the cluster is real; hosts, network, services and time are simulated.
`);
  for (const [at, { title, see, text }] of (await simulatedFailover()).entries()) {
    printHeading(`${at + 1}. Simulated: ${title}`, see);
    process.stdout.write(indented(text));
  }
  for (const [name, text] of Object.entries(CLUSTER_FILES))
    await Bun.write(join(ROOT, FILES, name), text);
  process.stdout.write(`\n${RULE}\n${bold("That was a simulation. Let the same cluster fail in every other way:")}
    dist/quorate rehearse -x ${FILES}/cluster.crm --corosync-conf ${FILES}/corosync.conf
${bold("For the demo on running hosts, this machine needs:")}
${indented(lacks.join("\n"))}`);
  return 0;
}

async function playInLab(usr: string | undefined): Promise<number> {
  if (!existsSync(BINARY)) {
    say.error(`${BINARY} is missing; \`npm run build\` makes it`);
    return 1;
  }
  onInterrupt(removeLab);
  const started = performance.now();
  let lab: Lab;
  try {
    lab = openLab(usr);
  } catch (error) {
    say.error(messageOf(error));
    // Ctrl-C also ends `lab up`, which then leaves a part of the lab.
    removeLab();
    return 1;
  }
  const world = { lab, facts: {} };
  for (const [at, block] of walkthrough.entries()) {
    say.start(`${at + 1} of ${walkthrough.length}: ${block.title}`);
    try {
      await playBlock(block, world, printing);
    } catch (error) {
      say.error(`"${block.title}" failed:`);
      say.log(messageOf(error));
      say.info(
        `the lab is still running: investigate with ${quorate} shell server6, then remove it with ${quorate} down`,
      );
      return 1;
    }
  }
  say.success(`the walkthrough took ${((performance.now() - started) / 1000).toFixed(0)} s`);
  printNextSteps(await openPage());
  return 0;
}

function main(): Promise<number> {
  answerHelp(USAGE);
  if (process.argv.length > 2) {
    console.error(USAGE);
    return Promise.resolve(64);
  }
  const uid = process.getuid();
  // Nothing is downloaded for a lab that cannot start.
  const denied = deniedNamespaces(uid);
  if (denied.length > 0) return playInSimulator(denied);
  const usr = addedPrograms(uid);
  const lacks = obstacles(uid, usr);
  return lacks.length > 0 ? playInSimulator(lacks) : playInLab(usr);
}

process.exit(await main());
