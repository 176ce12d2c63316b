/** The sign of a cluster is its quorum: a disc for each vote that is present, a ring for each that is missing; many votes are strokes. */
import { countText } from "../../base/count-text.ts";

/** Above this, discs would be too small. */
const MOST_DISCS = 3;

/** One vote in the sign. */
export interface VoteShape {
  readonly shape: "disc" | "stroke";
  readonly isPresent: boolean;
  /** Its centre, from 0 to 1 of the width. */
  readonly x: number;
}

/** Returns the votes as shapes, from left to right. */
export function quorumSign(votes: readonly boolean[]): readonly VoteShape[] {
  const shape = votes.length > MOST_DISCS ? "stroke" : "disc";
  return votes.map((isPresent, i) => ({ shape, isPresent, x: (i + 0.5) / votes.length }));
}

/** Returns the same in words: "2 of 3 votes". */
export const votesText = (votes: readonly boolean[]) =>
  `${votes.filter(Boolean).length} of ${countText(votes.length, "vote")}`;

/** Returns the sign as an SVG picture, for the window's tab. @param isCalm whether nobody is needed */
export function signPicture(votes: readonly boolean[], isCalm: boolean): string {
  const color = isCalm ? "#0a8375" : "#d9480f";
  const step = 32 / Math.max(1, votes.length);
  const shapes = quorumSign(votes).map(({ shape, isPresent, x }) => {
    const at = (32 * x).toFixed(1);
    if (shape === "stroke") {
      const width = Math.max(1, step * 0.6);
      const height = isPresent ? 24 : 6;
      const left = (32 * x - width / 2).toFixed(1);
      return `<rect x="${left}" y="${28 - height}" width="${width.toFixed(1)}" height="${height}"/>`;
    }
    const radius = Math.min(9, step * 0.42).toFixed(1);
    const line = isPresent ? "" : ` fill="none" stroke="${color}" stroke-width="2"`;
    return `<circle cx="${at}" cy="16" r="${radius}"${line}/>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32" fill="${color}">${shapes.join("")}</svg>`;
}
