/** For scenes that are played in several settings. With MATRIX=sample, as in a release, each scene gets one of them, in turn. */
const isSample = process.env["MATRIX"] === "sample";

/** @param turn the number of the scene */
export const settingsFor = <T>(turn: number, all: readonly T[]): readonly T[] =>
  isSample ? [all[turn % all.length]!] : all;
