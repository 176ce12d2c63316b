/** The init scripts and the units get the same settings from a file, however it was saved. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellQuote } from "../../../../lib/base/shell-quote.ts";
import {
  environmentLines,
  loadSettings,
} from "../../../../lib/features/install/service-settings.ts";

const directory = mkdtempSync(join(tmpdir(), "settings-"));
afterAll(() => rmSync(directory, { recursive: true }));

const main = join(import.meta.dir, "../../../../cmd/main.ts");
writeFileSync(
  join(directory, "quorate"),
  `#!/bin/sh\nexec ${shellQuote(process.execPath)} ${shellQuote(main)} "$@"\n`,
  {
    mode: 0o755,
  },
);
const files = [join(directory, "missing"), join(directory, "pacemaker")];
writeFileSync(
  files[1]!,
  Buffer.from("\xef\xbb\xbfexport A = standby\r\n# B\xfcro\r\nB=a; b\r\nexit 1\r\n", "latin1"),
);
const WARNING = `warning: ${files[1]}:4: the line is ignored`;

test("an init script exports the values, and runs nothing that is in the file", () => {
  const done = Bun.spawnSync(["sh", "-c", `${loadSettings(directory, files)}\nprintenv A B`]);
  expect(done.stdout.toString()).toBe("standby\na; b\n");
  expect(done.stderr.toString()).toStartWith(WARNING);
});

test("the last file that a unit reads has the same values", () => {
  const unit = environmentLines(directory, join(directory, "unit.env"), files);
  const done = Bun.spawnSync(/^ExecStartPre=-(.*)/m.exec(unit)![1]!.split(" "));
  const last = [...unit.matchAll(/^EnvironmentFile=-(.*)/gm)].at(-1)![1]!;
  expect(readFileSync(last, "utf8")).toBe('A="standby"\nB="a; b"\n');
  expect(done.stderr.toString()).toStartWith(WARNING);
});
