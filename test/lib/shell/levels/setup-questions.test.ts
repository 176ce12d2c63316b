import { expect, test } from "bun:test";
import { passThrough } from "../../../../lib/cli/options.ts";
import { askForInit } from "../../../../lib/shell/levels/setup-questions.ts";
import { MemoryCluster } from "../../crm/memory-ports.ts";

test("init asks again after a wrong port, disk or virtual address", async () => {
  const cluster = new MemoryCluster();
  cluster.answers = [true, true, false];
  const typed = ["10.0.0.1", "54o5", "5415", "sdb", "/dev/sdb", "10.0.0", "10.0.0.9"];
  const shell = cluster.shell();
  Object.assign(shell.terminal, { ask: async () => typed.shift() });
  const words = await askForInit(shell, passThrough([]), { addresses: ["10.0.0.1"], disks: [] });
  expect(words).toEqual(["--port=5415", "--sbd-device=/dev/sdb", "--admin-ip=10.0.0.9"]);
  expect(cluster.err).toContain("'54o5' is not valid");
});
