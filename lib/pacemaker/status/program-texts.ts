/** Versions and protocol levels in words: the same in the log, crm_mon, explain, check and the web UI. */
import { listText } from "../../base/list-text.ts";
import type { LevelRange, Program, ProtocolState } from "./programs.ts";

/** Returns "0.2.0 (commit 0123abcd)". */
export function programText({ version, commit }: Program): string {
  if (version === "") return "older than 0.1.0";
  return commit === "" ? version : `${version} (commit ${commit})`;
}

/** Returns "level 4" or "levels 4 to 5". */
export function rangeText({ lowest, highest }: LevelRange): string {
  return lowest === highest ? `level ${lowest}` : `levels ${lowest} to ${highest}`;
}

/** Says why a node does not take part. */
export function outsiderText(name: string, program: Program, level: number): string {
  if (program.isForeign === true) {
    return `${name} stays out of the cluster: its configuration belongs to another cluster than that of the other nodes`;
  }
  const speaks = `its Quorate, ${programText(program)}, speaks protocol ${rangeText(program)}`;
  return `${name} stays out of the cluster: ${speaks}, but the cluster works at level ${level}`;
}

/** The levels that this program has given up, each with the release that brought it and the next one. */
const FORMER_LEVELS = [
  { level: 4, release: "0.1.0", next: "0.2.0" },
  { level: 5, release: "0.2.0", next: "0.3.0" },
  { level: 6, release: "0.3.0", next: "0.4.0" },
  { level: 7, release: "0.4.0", next: "0.5.0" },
  { level: 8, release: "0.5.0", next: "0.6.0" },
] as const;

const formerLevel = (wanted: number) => FORMER_LEVELS.find(({ level }) => level === wanted);

/** Names the releases between such a level and this program; undefined for a later level. */
function wayText(from: number): string | undefined {
  const steps = FORMER_LEVELS.filter(({ level }) => level >= from);
  const [first, through] = [steps[0], listText(steps.map(({ next }) => next))];
  return (
    first &&
    `the way to and from level ${first.level} and Quorate ${first.release} leads through ${through}`
  );
}

/** Says why a cluster cannot be limited to a level; undefined if it can. */
export function limitProblem(limit: number | undefined): string | undefined {
  const way = limit === undefined ? undefined : wayText(limit);
  const { level, next } = FORMER_LEVELS.at(-1)!;
  return (
    way &&
    `level ${limit} is not possible: ${way}. Downgrade all nodes to ${next} at level ${level + 1} first`
  );
}

/** Says how such a node can take part. */
export function outsiderRemedy(name: string, program: Program, level: number): string {
  if (program.isForeign === true) {
    return `run "quorate accept" on the nodes that are to give up their configuration, such as ${name}; a copy is kept`;
  }
  const former = formerLevel(level);
  if (former !== undefined && program.lowest > level) {
    const rest = program.lowest > level + 1 ? "do the same with each later release, " : "";
    return `bring the other nodes to level ${program.lowest} (${wayText(level)}): upgrade them to ${former.next} if they are older, run "quorate protocol raise" and "quorate protocol waive ${name}" there, ${rest}and restart the cluster on ${name}`;
  }
  if (formerLevel(program.highest) !== undefined) {
    return `stop the cluster on ${name}, and upgrade Quorate there (${wayText(program.highest)})`;
  }
  const back =
    program.highest === level - 1
      ? `; for a downgrade, run "quorate protocol lower ${program.highest}" on another node, and restart ${name}`
      : "";
  return program.highest < level
    ? `upgrade Quorate on ${name} and restart it, or stop the cluster there${back}`
    : `install the other nodes' version on ${name}, or upgrade all nodes in maintenance mode with a full stop`;
}

/** Says that the cluster has no configuration. */
export function unusableText(problem: string): string {
  return `no node has a usable configuration, so nothing is started or changed (${problem})`;
}

export const UNUSABLE_REMEDY =
  'correct that file and restart the cluster there, start a node with a good copy, or run "quorate accept" there to begin with an empty configuration';

/** Says what it means for the rest of the status that nodes do not take part; undefined if that is still true. */
export function conditionText({ condition }: ProtocolState): string | undefined {
  if (condition === "working") return undefined;
  return condition === "outside"
    ? "This node runs no resources, and does not know what the other nodes run"
    : "No resources are started or moved until that node is upgraded or stopped, as it may still run some";
}

const wayToLimit = ({ level, limit }: ProtocolState): string | undefined =>
  limit !== undefined && limit < level ? wayText(limit) : undefined;

/**
 * Returns whether the limit matters. One below our levels does so at the highest level too: members with the latest release follow it
 * as soon as they are among themselves, and then keep this one out.
 */
export function isLimited(state: ProtocolState): boolean {
  const { level, highest, limit } = state;
  return (
    wayToLimit(state) !== undefined || (level < highest && limit !== undefined && limit <= level)
  );
}

/** Returns the level, and why it is not higher. */
export function levelText(state: ProtocolState): string {
  const { level, limit, awaited } = state;
  const way = wayToLimit(state);
  if (way !== undefined) return `${level} (limited to ${limit} by an administrator, but ${way})`;
  if (isLimited(state)) return `${level} (limited by an administrator)`;
  return awaited.length === 0
    ? String(level)
    : `${level} (a higher one waits for ${listText(awaited)})`;
}
