/**
 * The steps that build, disrupt and repair a lab, as data. lib/features/lab/system/namespace.ts carries them out in order and stops at the first
 * one that fails.
 */
import { shellQuote } from "../../base/shell-quote.ts";

/**
 * Where a step runs: on the machine itself, in the outer container of the lab with the bridges, or on a host. With `peer`, $HOST_PID
 * is the pid 1 of that host as seen from the outer container.
 */
export type StepTarget =
  | { readonly at: "machine" }
  | { readonly at: "lab"; readonly peer?: string }
  | { readonly at: "host"; readonly host: string };

/** A set of namespaces with its own pid 1. */
export type Container = Exclude<StepTarget, { readonly at: "machine" }>;

/** Runs a script with `/bin/sh -eu`. */
export interface ScriptStep {
  readonly kind: "script";
  readonly title: string;
  readonly place: StepTarget;
  readonly script: string;
}

/** Starts a container (the outer one or a host). Its pid 1 runs `script` and then reaps orphaned processes. */
export interface BootStep {
  readonly kind: "boot";
  readonly title: string;
  readonly place: Container;
  readonly script: string;
}

/** Kills pid 1 of a container. The kernel then ends everything in it at once, as in a power cut. */
export interface KillStep {
  readonly kind: "kill";
  readonly title: string;
  readonly place: Container;
}

export type LabStep = ScriptStep | BootStep | KillStep;

/** Returns a command line, with its words quoted. */
export function command(...argv: readonly string[]): string {
  return argv.map(shellQuote).join(" ");
}

/** Returns the commands that write a file with exactly this text. */
export function writeFile(path: string, text: string, mode: number): string {
  return `printf %s ${shellQuote(text)} > ${shellQuote(path)}\nchmod ${mode.toString(8)} ${shellQuote(path)}`;
}
