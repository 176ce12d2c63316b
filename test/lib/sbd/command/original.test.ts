/**
 * The commands of `sbd` print what the original printed for the same commands on the same disks (golden/sbd/original.txt). Ours
 * also say what is wrong, instead of referring to the log.
 */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CrmError } from "../../../../lib/base/error.ts";
import { Prng } from "../../../../lib/base/prng.ts";
import { parseOptions } from "../../../../lib/cli/options.ts";
import { runOnDisks } from "../../../../lib/sbd/command/commands.ts";
import type { SbdContext } from "../../../../lib/sbd/command/disks.ts";
import { sbdOptions } from "../../../../lib/sbd/command/options.ts";
import { MemoryDisk } from "../../support/memory-disk.ts";

const path = join(import.meta.dir, "../../../golden/sbd/original.txt");
const SEE_LOGS = "! sbd failed; please check the logs.";

const UUID = "11111111-2222-3333-4444-555555555555";

/** Runs a command line. Returns the lines on stdout with the exit code, and those on stderr with "! ". */
async function run(
  line: string,
  disks: ReadonlyMap<string, MemoryDisk>,
): Promise<{ readonly out: string[]; readonly err: string[] }> {
  const options = parseOptions(sbdOptions, line.split(" ").slice(1), "getopt");
  const out: string[] = [];
  const err: string[] = [];
  const context: SbdContext = {
    devices: options.list("d"),
    nodeName: options.value("n") ?? "server6",
    openDisk: async (device) => {
      const disk = disks.get(device);
      if (disk === undefined) throw new CrmError("No such file or directory");
      return disk;
    },
    newUuid: () => UUID,
    pause: async () => {},
    print: (text) => out.push(text.replaceAll(UUID, "UUID")),
    complain: (text) => err.push(`! ${text}`),
  };
  const [command = "", ...words] = options.positionals;
  let isDone: boolean | undefined;
  try {
    isDone = await runOnDisks(command, words, options, context);
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    err.push(`! sbd: ${error.message}`);
  }
  out.push(`exit ${isDone === true ? 0 : 1}`);
  return { out, err };
}

test("each command has the output and exit code of the original", async () => {
  const disks = new Map([
    ["/d0", new MemoryDisk()],
    ["/d1", new MemoryDisk()],
    ["/d2", new MemoryDisk(4096)],
  ]);
  for (const part of readFileSync(path, "utf8").trim().split("\n\n")) {
    const [head = "", ...lines] = part.split("\n");
    const { out, err } = await run(head.slice(2), disks);
    const expected = lines.filter((line) => !line.startsWith("! "));
    expect([head, ...out]).toEqual([head, ...expected]);
    const complaints = lines.filter((line) => line.startsWith("! ") && line !== SEE_LOGS);
    for (const line of complaints) expect(err).toContain(line);
    // Where the original refers to its log, there is a reason.
    if (lines.includes(SEE_LOGS)) expect(err.join("\n")).toMatch(/^! sbd: /m);
  }
});

test("a damaged disk never causes an unexpected error, nor output that looks like something else", async () => {
  const disk = new MemoryDisk();
  const disks = new Map([["/d", disk]]);
  await run("sbd -d /d create", disks);
  await run("sbd -d /d allocate server6", disks);
  await run("sbd -d /d allocate server7", disks);
  const good = disk.bytes.slice();
  const random = new Prng(1);
  for (let turn = 0; turn < 500; turn++) {
    disk.bytes.set(good);
    // Near the beginning of one of the first sectors, where all fields are.
    for (let changes = random.between(1, 8); changes > 0; changes--) {
      disk.bytes[512 * random.below(6) + random.below(70)] = random.below(256);
    }
    for (const command of ["dump", "list", "allocate server8", "message server7 off"]) {
      const { out, err } = await run(`sbd -d /d ${command}`, disks);
      expect(out.join("").replaceAll("\t", "")).not.toMatch(/\p{Cc}/u);
      if (out.at(-1) === "exit 1") expect(err.join("\n")).toMatch(/^! sbd: /m);
      if (command !== "list" || out.length === 1) continue;
      for (const row of out.slice(0, -1)) expect(row.split("\t")).toHaveLength(4);
    }
  }
});
