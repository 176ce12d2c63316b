/** Files that the shell replaces. */
import { afterAll, expect, test } from "bun:test";
import {
  chmodSync,
  lstatSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toolbox } from "../../../cmd/applets.ts";
import { realSession } from "../../../lib/runtime/session.ts";
import { openPorts } from "../../../lib/shell/ports.ts";

const folder = mkdtempSync(join(tmpdir(), "system-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("a file keeps its permissions and its link, and no temporary file remains", async () => {
  const { system } = openPorts(realSession("crm", toolbox));
  const [file, link] = [join(folder, "real.conf"), join(folder, "corosync.conf")];
  writeFileSync(file, "old");
  chmodSync(file, 0o640);
  symlinkSync(file, link);
  await system.replace(link, "new", 0o600);
  expect(readFileSync(file, "utf8")).toBe("new");
  expect(statSync(file).mode & 0o777).toBe(0o640);
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  await system.replace(join(folder, "sub/fresh"), "x", 0o600);
  expect(statSync(join(folder, "sub/fresh")).mode & 0o777).toBe(0o600);
  expect(system.names(folder)).toEqual(["corosync.conf", "real.conf", "sub"]);
});
