/** The three stacks that a benchmark can compare: the originals, the latest release, and this build. */
import type { Stack } from "../compare/systems.ts";
import { BINARY, Lab } from "../e2e/hosts.ts";
import { LATEST_RELEASE, releaseProgram } from "../releases/build.ts";
import type { Measure } from "./table.ts";

export type Contender = "original" | "release" | "quorate";

export const programOf = (who: Contender): string =>
  who === "release" ? releaseProgram(LATEST_RELEASE) : BINARY;

export const stackOf = (who: Contender): Stack => (who === "original" ? who : "quorate");

export function openLab(who: Contender, name: string, ...words: readonly string[]): Lab {
  return Lab.openWith(programOf(who), name, ...words, "--stack", stackOf(who));
}

/** Returns the figures of one row. */
export function columns(
  figureOf: (who: Contender) => number | undefined,
): Pick<Measure, "original" | "release" | "ours"> {
  return {
    original: figureOf("original"),
    release: figureOf("release"),
    ours: figureOf("quorate"),
  };
}
