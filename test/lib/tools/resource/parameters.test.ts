/** lib/tools/TOOLS.md "Where a parameter goes". */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { changed, FileHost, type Row } from "../effects.ts";

const doc = cluster(`nodes a
  primitive db Dummy params port=1
  primitive ip Dummy meta m=1
  primitive web Dummy
  group site ip web
  primitive ping Dummy meta m=1
  clone pings ping
  primitive near Dummy
  primitive nearer Dummy
  primitive far Dummy
  colocation c1 inf: near db
  colocation c2 5: nearer near
  colocation c3 -5: far db`);
const DB = "primitive db params port=1";

test.each<Row>([
  ["db -p port -v 2", changed("primitive db params port=2")],
  ["db -z -p cpu -v 2", changed(`${DB} utilization cpu=2`)],
  ["db -m -p m -v 2", changed(`${DB} meta m=2`)],
  [
    "db -m -p m -v 2 --recursive",
    changed(`${DB} meta m=2`, "primitive near meta m=2", "primitive nearer meta m=2"),
  ],
  ["db -p x -v 2 --recursive", changed(`${DB} x=2`)],
  ["ping -p x -v 2", changed("primitive ping meta m=1 params x=2")],
  ["ping -m -p n -v 2", changed("clone pings ping meta n=2")],
  ["ping -m -p n -v 2 -f", changed("primitive ping meta m=1 n=2")],
  ["ping -m -p m -v 2", changed("primitive ping meta m=2")],
  ["pings -m -p m -v 2", changed("primitive ping meta m=2")],
  ["pings -m -p n -v 2", changed("clone pings ping meta n=2")],
  ["web -m -p n -v 2", changed("primitive web meta n=2")],
  ["site -m -p m -v 2", changed("group site ip web meta m=2", "primitive ip meta m=2")],
  ["site -m -p m -v 2 -f", changed("group site ip web meta m=2")],
  [
    "web -p m -v 2",
    { exit: 109, err: expect.stringContaining("meta attribute for 'site' called 'm'") },
  ],
  ["web -p m -v 2 -f", changed("primitive web params m=2")],
  ["db -p port", { exit: 64, err: "You need to supply a value with the -v option" }],
  ["ping:0 -p x -v 1", { exit: 2, err: expect.stringContaining("instance") }],
  ["ping:0 -m -d m", { exit: 2, err: expect.stringContaining("instance") }],
  ["db -d port -s other", {}],
  ["db -d port -i other", {}],
  ["db -m -d port", {}],
  ["site -m -d m -f", {}],
  ["db --element -d provider", { exit: 2, err: expect.stringContaining("cannot be deleted") }],
  ["web -D -t primitive", changed("group site ip", "-web")],
  ["web -D", { exit: 64, err: "You need to specify a resource type with -t" }],
])("-r %s", async (words, effects) => {
  expect(await new FileHost(doc).type(`crm_resource -Q -r ${words}`)).toEqual(effects);
});

test.each([
  ["db -p port -v 2", "Set 'db' option: id=db-instance_attributes-port name=port value=2"],
  ["db -p port -v 2 -s own", "Set 'db' option: id=own-port set=own name=port value=2"],
  ["db -m -p m -v 2 -i own", "Set 'db' option: id=own set=db-meta_attributes name=m value=2"],
  ["site -m -d m", "Deleted 'ip' option: id=ip-meta_attributes-m name=m"],
])("-r %s names the pair", async (words, out) => {
  expect(await new FileHost(doc).type(`crm_resource -r ${words}`)).toEqual({
    out,
    changes: [expect.any(String)],
  });
});
