/** The exit code of `quorate check`, on which monitoring relies (docs/reference/check.md). */
import { expect, test } from "bun:test";
import check from "../../../../cmd/quorate/check.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const DB = "primitive db ocf:pacemaker:Dummy";
const MONITORED = `${DB} op monitor interval=10s`;

function hostWith(line: string): MemoryHost {
  const host = new MemoryHost();
  Object.assign(host.env, { OCF_ROOT: "/nonexistent", CIB_file: "cib.xml" });
  host.files.set("cib.xml", writeXml(cluster(`nodes a b c\n${line}\nrun db a`).root));
  return host;
}

test.each([
  [MONITORED, ["resources"], 0],
  [DB, ["resources"], 1],
  [`${DB}\nset stonith-enabled=true`, ["resources", "fencing"], 2],
  [DB, ["resorces"], 64],
])("%p, checked for %j: %i; --quiet is silent only if all is well", async (line, topics, code) => {
  const { exit, out, err } = await hostWith(line).run(check, "-x", "cib.xml", "--quiet", ...topics);
  expect([exit, out + err === ""]).toEqual([code, code === 0]);
});

test("an acknowledged finding does not count, until that is withdrawn", async () => {
  const host = hostWith(DB);
  for (const [option, code] of [
    ["--acknowledge", 0],
    ["--withdraw", 1],
  ]) {
    await host.run(check, option, "no-monitor");
    expect((await host.run(check, "-x", "cib.xml", "resources")).exit).toBe(code);
  }
});
