/** Plays a scene on lab hosts, and writes down what they answer. */
import { appendFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import type { Output } from "../e2e/host.ts";
import { BINARY, Lab } from "../e2e/hosts.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { within } from "../e2e/wait.ts";
import type { Scene, Step } from "./scene.ts";

const COMMAND_MS = 180_000;
const PATIENCE_MS = 75_000;
const PAUSE_MS = 2000;

export interface Staging {
  /** The folder with the system of the hosts. */
  readonly system: string;
  /** The commands that install the cluster on a host. */
  readonly installation: string;
  /** The file for all commands and their output. */
  readonly transcript: string;
  /** Whether the scene goes on after a step that has failed, unless that was its preparation. */
  readonly goesOn: boolean;
}

/** Returns what is wrong with the answer to a step; undefined if it is right. */
function objection({ sign, patterns }: Step, { exit, text }: Output): string | undefined {
  if ((exit === 0) === (sign === "!")) return `exit code ${exit}`;
  const wrong = patterns.find(({ pattern, isWanted }) => pattern.test(text) !== isWanted);
  return wrong && `${wrong.pattern} is ${wrong.isWanted ? "missing" : "there"}`;
}

/** Returns the complaint about a step on one host, if there is one. */
async function playStep(
  lab: Lab,
  host: string,
  step: Step,
  variables: string,
  transcript: string,
): Promise<readonly string[]> {
  const started = performance.now();
  let output!: Output;
  const isRight = async () => {
    output = await lab.host(host).attempt(`set -e; ${variables}; ${step.command}`, COMMAND_MS);
    return objection(step, output) === undefined;
  };
  await within(step.sign === "?" ? PATIENCE_MS : 0, isRight, PAUSE_MS);
  const seconds = Math.round((performance.now() - started) / 1000);
  const said = `${host}${step.sign} ${step.command} (${seconds} s)\n${output.text}`;
  const wrong = objection(step, output);
  const complaint = wrong && `WRONG at ${step.place}: ${wrong}\n${said}`;
  appendFileSync(transcript, complaint ?? said);
  return complaint === undefined ? [] : [complaint];
}

/** Adds the journals of the cluster's services to the transcript. */
async function addJournals(lab: Lab, transcript: string): Promise<void> {
  const line = "journalctl --no-pager -n 400 -u 'corosync*' -u 'pacemaker*' -u '*sbd*'";
  for (const host of lab.hosts) {
    appendFileSync(
      transcript,
      `JOURNAL of ${host}\n${(await lab.host(host).attempt(line, COMMAND_MS)).text}`,
    );
  }
}

/** Returns the complaints about a scene; none if it went right. */
export async function play(scene: Scene, staging: Staging): Promise<readonly string[]> {
  const { system, installation, transcript, goesOn } = staging;
  const needsDisk = scene.steps.some(({ command }) => command.includes("$DISK"));
  const disk = needsDisk ? new SharedDisk() : undefined;
  const binds = [dirname(BINARY), disk?.folder].flatMap((path) => (path ? ["--bind", path] : []));
  const variables = `QUORATE=${shellQuote(BINARY)} DISK=${disk?.path ?? ""}`;
  const complaints: string[] = [];
  let lab: Lab | undefined;
  const remove = (): void => {
    lab?.down();
    disk?.remove();
  };
  process.on("exit", remove);
  writeFileSync(transcript, "");
  try {
    const running = Lab.open(`pcs${process.pid}`, "--root", system, ...binds, `${scene.hostCount}`);
    lab = running;
    await Promise.all(running.hosts.map((host) => running.must(host, installation, COMMAND_MS)));
    for (const step of scene.steps) {
      const hosts = step.hosts.includes("all") ? running.hosts : step.hosts;
      const found = hosts.map((host) => playStep(running, host, step, variables, transcript));
      complaints.push(...(await Promise.all(found)).flat());
      if (complaints.length > 0 && (!goesOn || step.place.startsWith("parts/"))) break;
    }
    if (complaints.length > 0) await addJournals(running, transcript);
    return complaints;
  } finally {
    process.off("exit", remove);
    remove();
  }
}
