/**
 * Faults that are planted in the core, each of which must be found by some seed in a small range, to prove that the audits
 * work. To be run as `bun test/sim/ring/mutants.ts NAME [SEED SEEDS]` in its own process. It alters the named file while that
 * is loaded, and prints the first violation, or nothing if no seed finds the fault.
 */
import { type Mutant, plant } from "../mutant.ts";

export const mutants: readonly Mutant[] = [
  {
    name: "a departed sender's messages beyond a gap are delivered",
    file: "corosync/totem/operational.ts",
    from: "message?.encapsulated === 2 && from.includes(message.systemFrom)",
    to: "message?.encapsulated === 2",
    violation: /after its sender is gone|delivered \[/,
    seed: 12,
    minutes: 0.1,
  },
  {
    name: "a ring is installed one rotation too early",
    file: "corosync/totem/recovery.ts",
    from: "ring.reachedRotations === 2",
    to: "ring.reachedRotations === 1",
    violation: /installs|delivered \[/,
    seed: 1879,
  },
  {
    name: "a second commit overwrites what was saved of the old ring",
    file: "corosync/totem/commit.ts",
    from: "ring.saved ??=",
    to: "ring.saved =",
    also: { file: "corosync/totem/recovery.ts", from: "  ring.aru = ring.saved.aru;", to: "" },
    violation: /has its old ring up to/,
    seed: 3,
    minutes: 0.1,
  },
  {
    name: "the ring id is not on disk when the commit token goes on",
    file: "corosync/totem/commit.ts",
    from: "ring.reserveRingSeq(token.ringId.seq);",
    to: "",
    violation: /not on disk/,
    seed: 1,
  },
  {
    name: "a token that was here before is taken again",
    file: "corosync/totem/visit.ts",
    from: "sameRing(token.ringId, ring.ringId) && isBefore(ring.tokenSeq, token.tokenSeq)",
    to: "sameRing(token.ringId, ring.ringId)",
    violation: /place|twice|after number|comes back|no end after/,
    seed: 1,
  },
  {
    name: "gaps are never asked for",
    file: "corosync/totem/retransmit.ts",
    from: "if (!listed) entries.push({ ringId, seq: current });",
    to: "void listed;",
    // A ring that makes no progress would be formed again, which would deliver the messages, too.
    also: {
      file: "corosync/totem/progress.ts",
      from: "now - progress.at > (",
      to: "-1 > (",
    },
    violation: /not settled/,
    seed: 4,
  },
  {
    name: "a sender keeps no copy of its own message",
    file: "corosync/totem/visit.ts",
    from: "ring.sortQueue.add({ message, data });",
    to: "void message;",
    violation: /not settled|comes back|delivered \[/,
    seed: 3,
  },
  {
    name: "old messages are not sent again in recovery",
    file: "corosync/totem/recovery.ts",
    from: "if (incomplete) queueOldMessages",
    to: "if (low < 0) queueOldMessages",
    violation: /delivered \[|comes back/,
    seed: 32,
  },
  {
    name: "half of the votes are a quorum",
    file: "corosync/quorum/tally.ts",
    from: "Math.floor((votes + 2) / 2)",
    to: "Math.floor((votes + 1) / 2)",
    violation: /quorate/,
    seed: 6,
  },
  {
    name: "a dead client stays in its group",
    file: "corosync/cpg/cpg.ts",
    from: '    const { group, pid } = client;\n    this.multicast({ kind: "leave", group, pid, reason: CpgReason.processDown });',
    to: "",
    violation: /not settled/,
    seed: 27,
  },
  {
    name: "processes of new members are not added",
    file: "corosync/cpg/cpg.ts",
    from: "this.add(added, CpgReason.nodeUp);",
    to: "",
    violation: /knows \[|not settled|not in \[|is told/,
    seed: 6,
  },
  {
    name: "a message goes to all groups",
    file: "corosync/cpg/cpg.ts",
    from: "if (one.isListening && one.group === group)",
    to: "if (one.isListening)",
    violation: /gets a message|is told/,
    seed: 5,
  },
];

if (import.meta.main) {
  const [name, ...numbers] = process.argv.slice(2);
  const mutant = mutants.find((one) => one.name === name);
  if (mutant === undefined) throw new Error(`no mutant ${name}`);
  plant(mutant);
  const { runSeeds } = await import("./main.ts");
  const [seed = mutant.seed, seeds = 60] = numbers.map(Number);
  const { minutes } = mutant;
  for (let next = seed; next < seed + seeds; next++) {
    const [broken] = runSeeds({ seed: next, seeds: 1, minutes }, () => {}).broken;
    if (broken === undefined) continue;
    console.log(broken);
    break;
  }
}
