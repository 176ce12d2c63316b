/** The constraints of --move, --ban and --clear (lib/tools/TOOLS.md "Moving resources"). */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost, printed } from "../effects.ts";

const doc = cluster(`nodes a b c
  primitive db Dummy
  primitive idle Dummy
  primitive twice Dummy
  primitive data Dummy
  clone pair data meta promotable=true
  primitive ping Dummy
  clone pings ping
  run db a
  run twice a
  run twice b
  run data a
  run data b promoted
  run ping a
  run ping b`);
const ban = (id: string, node: string, role = "Started"): string =>
  `location cli-ban-${id}-on-${node} ${id} role=${role} -inf: ${node}`;
const prefer = (id: string, node: string, role = "Started"): string =>
  `location cli-prefer-${id} ${id} role=${role} inf: ${node}`;
const quietly = (lines: string): string => lines.replace(/^|; /g, "$&crm_resource -Q ");

test.each<[string, string[]]>([
  ["-B -r db", [ban("db", "a")]],
  ["-M -r db", [ban("db", "a")]],
  ["-B -r db -N B", [ban("db", "b")]],
  ["-B -r db --promoted", [ban("db", "a")]],
  ["-B -r pair --promoted", [ban("pair", "b", "Promoted")]],
  ["-M -r db -N b", [prefer("db", "b")]],
  ["-M -r db -N b -f", [prefer("db", "b"), ban("db", "a")]],
  ["-M -r db -N a -f", [prefer("db", "a")]],
  ["-M -r idle -N b -f", [prefer("idle", "b")]],
  ["-M -r twice -N c -f", [prefer("twice", "c")]],
  ["-M -r pings -N a", [prefer("pings", "a")]],
  [
    "-M -r data -N a --promoted -f",
    [prefer("pair", "a", "Promoted"), ban("pair", "b", "Promoted")],
  ],
  ["-M -r db -N b -u PT1H; -M -r db -N c", [prefer("db", "c")]],
  ["-B -r db -N b -u PT1H; -B -r db -N c; -M -r db -N b", [ban("db", "c"), prefer("db", "b")]],
  ["-B -r idle -N b; -M -r db -N b -f; -U -r db", [ban("idle", "b")]],
  ["-M -r db -N b -f; -U -r db -N a", [prefer("db", "b")]],
])("%s", async (lines, changes) => {
  const effects = await new FileHost(doc).type(quietly(lines));
  expect([effects.exit, effects.changes]).toEqual([undefined, changes]);
});

test.each([
  ["-M -r db -N a", 108, "already exists"],
  ["-M -r pair -N b", 108, "already exists"],
  ["-M -r twice -N c", 109, "Multiple items"],
  ["-B -r idle", 64, "active in 0 locations."],
  ["-B -r pings", 64, "active in 2 locations."],
  ["-B -r db -N d", 105, "Node 'd' not found"],
  ["-B -r typo", 105, "Resource 'typo' not found"],
  ["-B -r db -u soon", 2, "Invalid duration"],
  ["-B -r ping:0 -N c", 2, "instance 'ping:0'"],
  ["-M -r ping:0 -N c", 2, "instance 'ping:0'"],
  ["-U -r ping:0", 2, "instance 'ping:0'"],
  ["-U", 64, "Must supply a resource"],
  ["-B -r db --expired", 64, "requires --clear"],
  ["-B -r db b", 64, "[1 of 1] b"],
])("%s is refused with %i", async (line, exit, why) => {
  expect(await new FileHost(doc).type(quietly(line))).toEqual({
    exit,
    err: expect.stringContaining(why),
  });
});

test.each<[string, string[]]>([
  ["--expired", ["cli-prefer-db", "cli-ban-db-on-a", "cli-ban-idle-on-a"]],
  ["--expired -r idle", ["cli-ban-idle-on-a"]],
  ["--expired -N b", ["cli-prefer-db"]],
])("after 90 minutes, --clear %s removes %j", async (words, ids) => {
  const host = new FileHost(doc);
  await host.type(
    quietly(
      "-M -r db -N b -f -u PT1H; -B -r idle -N a -u PT1H; -B -r idle -N b -u PT2H; -B -r idle -N c",
    ),
  );
  host.nowMs += 90 * 60_000;
  expect(await host.type(`crm_resource --clear ${words}`)).toEqual({
    ...printed(...ids.map((id) => `Removing constraint: ${id}`)),
    changes: ids.map((id) => `-${id}`),
  });
});

test("--clear keeps the administrator's own constraints", async () => {
  const host = new FileHost(cluster("nodes a\nprimitive db Dummy\nlocation cli-mine db -inf: a"));
  expect(await host.type("crm_resource --clear -r db")).toEqual({});
});
