/**
 * `npm run demo` runs the walkthrough step by step on three lab hosts, and shows each command, its output and what to look out
 * for. The lab keeps running, and the demo ends with suggestions for what to try next. Progress goes to stderr, everything else
 * to stdout.
 */

import { existsSync } from "node:fs";
import { createConsola } from "consola";
import { messageOf } from "../../lib/base/error.ts";
import {
  absentPackages,
  type DebianPackage,
  unpackedPackages,
  whyNoPackages,
} from "../packages.ts";
import { onInterrupt } from "../suite/leftovers.ts";
import { BINARY, Lab } from "./hosts.ts";
import { type Block, playBlock, type Reporter } from "./story.ts";
import { walkthrough } from "./walkthrough.ts";

const NAME = "demo";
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

/** Prints each step like a terminal session. */
const printing: Reporter = {
  block(block: Block) {
    const at = walkthrough.indexOf(block) + 1;
    const line = "─".repeat(78);
    process.stdout.write(`\n${dim(line)}\n${bold(`${at}. ${block.title}`)}\n`);
    process.stdout.write(`${green(`   see: ${block.see}`)}\n\n`);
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

/** Returns the options that give the lab the programs which the machine lacks. Nothing is installed. */
function addedPrograms(): readonly string[] {
  // apache2 changes to a user of its own. Without it, the hosts serve their page with Quorate's small web server.
  const absent = absentPackages(process.getuid?.() === 0 ? [...NEEDED, "apache2-bin"] : NEEDED);
  const folder = absent.length === 0 ? undefined : unpackedPackages(absent);
  if (folder !== undefined) return ["--usr", `${folder}/usr`];
  const reason = whyNoPackages(NEEDED);
  if (reason !== undefined) throw new Error(`the demo cannot run: ${reason}`);
  if (absent.length > 0) say.warn("apache2 is missing; the hosts use a built-in web server");
  return [];
}

const removeLab = () => Bun.spawnSync([BINARY, "lab", "down", "--name", NAME]);

function openLab(): Lab {
  const programs = addedPrograms();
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
  const end = performance.now() + PAGE_MS;
  while (server.exitCode === null && performance.now() < end) {
    const answer = await fetch(PAGE).catch(() => undefined);
    if (answer?.ok === true && server.exitCode === null) return true;
    await Bun.sleep(100);
  }
  server.kill();
  return false;
}

function printNextSteps(isPageOpen: boolean): void {
  const line = "─".repeat(78);
  process.stdout.write(`\n${dim(line)}\n${bold("See the cluster in a browser:")}
    ${isPageOpen ? PAGE : `${quorate} web --port 8080`}
${bold("The lab is still running. Try it yourself:")}
    ${quorate} shell server6            a shell on a host
    ${quorate} exec server6 crm status  one command
    ${quorate} kill server7             a power cut; \`start server7\` brings it back
    ${quorate} partition server6,server7/server8   split the network; \`heal\` reconnects it
    ${quorate} exec outside curl -s http://172.25.12.200/
${bold("When you are done, remove it completely:")}
    ${quorate} down
`);
}

async function main(): Promise<number> {
  if (!existsSync(BINARY)) {
    say.error(`${BINARY} is missing; \`npm run build\` makes it`);
    return 1;
  }
  onInterrupt(removeLab);
  const started = performance.now();
  let lab: Lab;
  try {
    lab = openLab();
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

process.exit(await main());
