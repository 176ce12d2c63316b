/** What would hold up a restart of several nodes. test/long/crm-cluster.test.ts has the refusal on hosts. */
import { expect, test } from "bun:test";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import { restartObstacles } from "../../../../../lib/features/setup/command/leaving.ts";
import { cluster } from "../../../pacemaker/scheduler/notation.ts";
import { MemoryHost } from "../../../support/memory-session.ts";

const RUNNING = "nodes a b c; primitive db ocf:pacemaker:Dummy; run db a";
const BLOCKED = `${RUNNING}; op db_stop_0@a=1`;
const app = (meta: string) => `primitive app ocf:pacemaker:Dummy meta ${meta}`;

function obstacles(lines: string, names = ["a", "b", "c"]): Promise<string | undefined> {
  const host = new MemoryHost();
  host.env.CIB_file = "/cib.xml";
  host.files.set("/cib.xml", writeXml(cluster(lines.replaceAll("; ", "\n")).root));
  return restartObstacles(host.session("crm"), names);
}

test("a blocked resource is named with its node, and with what helps", async () => {
  expect(await obstacles(BLOCKED)).toBe(
    "db would hold up the restart of a: it failed and is blocked; to unblock it, run: crm resource cleanup db",
  );
});

test("so is an unmanaged resource for which another must wait", async () => {
  const group = `${RUNNING}; ${app("is-managed=false")}; group g db app; run app a`;
  expect(await obstacles(group)).toMatch(/^app would hold up the restart of a: it is unmanaged/);
});

test("a blocked resource on a node that stays holds up only what is ordered after it", async () => {
  const both = `${BLOCKED}; ${app("priority=1")}; run app b`;
  expect(await obstacles(both, ["b", "c"])).toBeUndefined();
  const ordered = `${both}; order o Mandatory: app db`;
  expect(await obstacles(ordered, ["b", "c"])).toStartWith("db would hold up the restart of b");
});

test.each([
  ["a healthy resource", RUNNING],
  ["an unmanaged resource by itself", `${RUNNING}; ${app("is-managed=false")}; run app a`],
  ["a blocked resource in maintenance mode", `${BLOCKED}; set maintenance-mode=true`],
  ["a blocked resource on a node in maintenance", `${BLOCKED}; state a maintenance`],
  [
    "a resource on a node that is still joining",
    `${RUNNING}; ${app("priority=1")}; run app b; order o Mandatory: db app; state b pending`,
  ],
])("%s is no obstacle", async (_, lines) => {
  expect(await obstacles(lines)).toBeUndefined();
});
