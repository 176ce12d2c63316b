/** Takes out of the probe's output what differs between two runs on the same daemon. */

const RING = /(?<= ring=\d+\.)[1-9]\d*/;

const connectionOf = (line: string): string | undefined => line.split(" ")[0];

/** Leaves out the rings that form for a moment while nodes find each other, with the votes that were reported for them. */
function withLastRings(lines: readonly string[]): readonly string[] {
  const rings = lines.map((line) => RING.exec(line)?.[0]);
  const last = new Map<string | undefined, string>();
  for (const [index, ring] of rings.entries()) {
    if (ring !== undefined) last.set(connectionOf(lines[index]!), ring);
  }
  let isPassing = false;
  return lines.filter((line, index) => {
    const ring = rings[index];
    if (ring !== undefined) isPassing = ring !== last.get(connectionOf(line));
    else isPassing &&= line.includes(" quorum context=");
    return !isPassing;
  });
}

/** Both daemons sometimes report the same votes twice in a row. */
function withoutRepeats(lines: readonly string[]): readonly string[] {
  return lines.filter(
    (line, at) => line !== lines[at - 1] || !/^\S+ (quorum|expected) /.test(line),
  );
}

export class Comparable {
  /** The numbers of the rings, in the order in which they were first printed. */
  private readonly rings: string[] = [];

  /** @param names the names of processes, by their pids */
  constructor(private readonly names: ReadonlyMap<number, string>) {}

  /** Returns the output of one step, with names for pids and letters for the numbers of rings. */
  lines(printed: readonly string[]): readonly string[] {
    return withoutRepeats(withLastRings(printed)).map((line) =>
      line
        .replace(/pid(\d+)/g, (_, pid) => this.names.get(Number(pid)) ?? pid)
        .replace(RING, (number) => this.letterOf(number))
        // corosync lists the processes of a node that returns in the order in which it hears of them.
        .replace(/(?<=joined=\[)[^\]]*:4(?=\])/, (list) => list.split(" ").sort().join(" ")),
    );
  }

  private letterOf(ring: string): string {
    if (!this.rings.includes(ring)) this.rings.push(ring);
    return String.fromCharCode("A".charCodeAt(0) + this.rings.indexOf(ring));
  }
}
