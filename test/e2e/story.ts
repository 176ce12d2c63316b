/** The blocks and steps of the walkthrough, and how they are run, checked and reported. */

import { type Lab, until } from "./hosts.ts";
import { compare } from "./match.ts";

/** The lab, and what earlier steps have found out: which host has the address, which node is in standby. */
export interface World {
  readonly lab: Lab;
  readonly facts: Record<string, string>;
  /**
   * Translates an expected text of the walkthrough into the wording of this cluster's stack. Without it, the text is not
   * changed.
   */
  readonly dialect?: (text: string) => string;
}

type Of<T> = T | ((world: World) => T);

/** A command typed into a shell on a host. */
export interface TypeStep {
  readonly kind: "type";
  readonly on: Of<string>;
  readonly command: Of<string>;
  /** Expected text (test/e2e/match.ts); the values of its named placeholders become facts. */
  readonly show?: Of<string>;
  /** Expected exit code; 0 by default, "any" if it does not matter. */
  readonly exit?: number | "any";
  /** Repeat the command for up to this time until the output matches, because the cluster may still be busy. */
  readonly settleMs?: number;
  /** A further check, which returns what is wrong. */
  readonly check?: (output: string, world: World) => string | undefined;
}

/** Lines typed into an interactive crm. */
export interface CrmStep {
  readonly kind: "crm";
  readonly on: Of<string>;
  readonly lines: readonly CrmLine[];
}

export interface CrmLine {
  readonly type: Of<string>;
  /** The level that the prompt shows after this line: "", "configure", …; "?" if crm asks a question. */
  readonly level: string;
  readonly show?: Of<string>;
  readonly settleMs?: number;
  readonly check?: (output: string, world: World) => string | undefined;
}

/** Something other than a typed command, such as editing a file or copying it to another host. */
export interface ActStep {
  readonly kind: "act";
  readonly what: string;
  readonly act: (world: World) => Promise<void>;
}

export type Step = TypeStep | CrmStep | ActStep;

export interface Block {
  readonly title: string;
  /** What to look out for. */
  readonly see: string;
  readonly steps: readonly Step[];
}

/** Reports what happens: the demo prints it, the test does nothing. */
export interface Reporter {
  block(block: Block): void;
  /** A prompt, the line typed after it, and the output. */
  typed(prompt: string, line: string, output: string): void;
  act(what: string): void;
}

export const silent: Reporter = { block: () => {}, typed: () => {}, act: () => {} };

function value<T extends string>(of: Of<T>, world: World): T {
  return typeof of === "function" ? of(world) : of;
}

/** `init` and `join` print this only on a busy machine. */
const LONG_WAIT = /^Waiting (for corosync and Pacemaker|until this host is online).*\n?/m;

/** Returns what is wrong with an output; undefined if nothing is. Stores the facts that a correct output contains. */
function problemIn(
  step: Pick<CrmLine, "show" | "check">,
  output: string,
  world: World,
): string | undefined {
  if (step.show !== undefined) {
    const expected = value(step.show, world);
    const result = compare(output.replace(LONG_WAIT, ""), world.dialect?.(expected) ?? expected);
    if (result.difference !== undefined) return result.difference;
    Object.assign(world.facts, result.found);
  }
  return step.check?.(output, world);
}

async function playType(step: TypeStep, world: World, reporter: Reporter): Promise<void> {
  const host = value(step.on, world);
  const command = value(step.command, world);
  let wrong: string | undefined;
  const once = async (): Promise<true | undefined> => {
    const done = await world.lab.sh(host, command);
    const expected = step.exit ?? 0;
    wrong =
      expected !== "any" && done.exit !== expected
        ? `exit ${done.exit}, expected ${expected}\n${done.text}`
        : problemIn(step, done.text, world);
    if (wrong !== undefined) return undefined;
    reporter.typed(`[root@${host} ~]# `, command, done.text);
    return true;
  };
  const what = `${host}# ${command}`;
  if (step.settleMs !== undefined) {
    await until(what, step.settleMs, once, async () => wrong ?? "");
  } else if ((await once()) === undefined) {
    throw new Error(`${what}\n${wrong}`);
  }
}

/** Returns the pattern of a level's prompt, which is that of crm 1.2.6. */
function promptOf(level: string): RegExp {
  if (level === "?") return /[^\n]*\? $/;
  return new RegExp(`crm\\(live\\)${level}# $`);
}

async function playCrm(step: CrmStep, world: World, reporter: Reporter): Promise<void> {
  const host = value(step.on, world);
  const shell = world.lab.talk(host, "crm");
  await shell.expect(promptOf(""));
  reporter.typed(`[root@${host} ~]# `, "crm", "");
  let prompt = shell.prompt;
  for (const line of step.lines) {
    const typed = value(line.type, world);
    let wrong: string | undefined;
    const once = async (): Promise<string | undefined> => {
      const output = await shell.type(typed, promptOf(line.level));
      wrong = problemIn(line, output, world);
      return wrong === undefined ? output : undefined;
    };
    const what = `${host}: ${prompt}${typed}`;
    const output =
      line.settleMs === undefined
        ? await once()
        : await until(what, line.settleMs, once, async () => wrong ?? "");
    if (output === undefined) throw new Error(`${what}\n${wrong}`);
    reporter.typed(prompt, typed, output);
    prompt = shell.prompt;
  }
  shell.press("quit\r");
  const exit = await shell.ended();
  reporter.typed(prompt, "quit", "bye\n");
  if (exit !== 0) throw new Error(`crm ended with ${exit}`);
}

/** Runs one block; throws an error that shows what differed. */
export async function playBlock(block: Block, world: World, reporter: Reporter): Promise<void> {
  reporter.block(block);
  for (const step of block.steps) {
    if (step.kind === "type") await playType(step, world, reporter);
    else if (step.kind === "crm") await playCrm(step, world, reporter);
    else {
      reporter.act(step.what);
      await step.act(world);
    }
  }
}

const LEVELS = new Set(["configure", "resource", "node", "ra", "options"]);
const BACK = new Set(["cd", "up", "end"]);
/** Lines that change nothing, or that batch mode handles by itself. */
const IDLE = /^(commit|verify|show|status|help|y)\b/;

/** Returns the crm lines of a block as batch commands such as `crm configure primitive …`, each with its host. */
export function batchCommands(block: Block, world: World): readonly (readonly [string, string])[] {
  const commands: [string, string][] = [];
  for (const step of block.steps) {
    if (step.kind !== "crm") continue;
    const host = value(step.on, world);
    let level = "";
    for (const line of step.lines) {
      const typed = value(line.type, world).trim();
      if (LEVELS.has(typed)) level = typed;
      else if (BACK.has(typed)) level = "";
      else if (!IDLE.test(typed)) commands.push([host, `crm ${level} ${typed}`]);
    }
  }
  return commands;
}
