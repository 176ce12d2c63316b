/** Which attribute of which node the tools read and change (lib/tools/TOOLS.md "crm_attribute", "Which node"). */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { DaemonHost } from "../daemon-host.ts";
import { called, changed, type Effects, FileHost, printed, type Row } from "../effects.ts";

const doc = cluster(`nodes node1 a b
  set x=option
  defaults x=default
  attr node1 x=here
  attr a x=forever xy=2 standby=no
  attr b x=there
  capacity node1 x=4
  transient a x=reboot standby=yes master-db=5
  transient b standby=on fail-count-d.b#start_0=2 fail-count-d.b#monitor_5000=3 fail-count-d.b#monitor_50000=4 fail-count-d.b2#start_0=50 fail-count-dxb=100`);
const usage = (why: string): Effects => ({ exit: 64, err: expect.stringContaining(why) });
const MISSING = { exit: 105, err: "Error performing operation: No such device or address" };

test.each<Row>([
  ["crm_attribute -n x", printed("scope=crm_config name=x value=option")],
  ["crm_attribute -qn x -t rsc_defaults", printed("default")],
  ["crm_attribute -qn x -l forever", printed("here")],
  ["crm_attribute -qn x -N a -d other", printed("forever")],
  ["crm_attribute -qn x -N a -l reboot", printed("reboot")],
  ["crm_attribute -qn x -N a -t status", printed("reboot")],
  ["crm_attribute -qn x -z", printed("4")],
  ["crm_attribute -q -N a", printed("forever", "2", "no")],
  ["crm_attribute -qG -N a -P ^x", printed("forever", "2")],
  ["crm_attribute -q -N a -i nodes-a-xy", printed("2")],
  ["crm_attribute -q -N a -p db", printed("5")],
  ["crm_attribute -q -N a -p db -l forever", MISSING],
  ["crm_attribute -qn x -s other", MISSING],
  ["crm_attribute -qn y -d other", printed("other")],
  ["crm_attribute -qn x -D -G", printed("option")],
  ["crm_attribute -N a -P ^x -v 7", changed("node a attributes x=7 xy=7 standby=no")],
  ["crm_attribute -N a -P ^z -v 7", MISSING],
  [
    "crm_attribute -N a -n x -D",
    {
      out: "Deleted nodes attribute: id=nodes-a-x name=x",
      changes: ["node a attributes xy=2 standby=no"],
    },
  ],
  ["crm_attribute -N c -n x -v 1", { exit: 105, err: "Could not map name=c to a UUID" }],
  ["crm_attribute -N b -D", usage("pattern to delete")],
  ["crm_attribute -N b -v 1", usage("pattern to update")],
  ["crm_attribute -n x -P x -D", usage("at the same time")],
  ["crm_attribute -P x", usage("pattern can only be used")],
  ["crm_attribute -n x 5", usage("non-option")],
  ["crm_attribute -n x -t typo", usage("no section 'typo'")],
  ["crm_attribute -p", usage("resource ID")],
  ["crm_master -r db -N b -v 9", changed("node b attributes x=there master-db=9")],
  ["crm_master -r db -N a -l reboot -q", printed("5")],
  ["crm_master -r db -N a -l reboot -D; crm_master -r db -N a -l reboot", MISSING],
  ["crm_standby -N a", printed("scope=nodes  name=standby value=no")],
  ["crm_standby -N a -l reboot", printed("scope=status  name=standby value=yes")],
  ["crm_standby -N b", printed("scope=status  name=standby value=on")],
  ["crm_standby -N b -l forever", printed("scope=nodes  name=standby value=off")],
  ["crm_standby -N a -v on", changed("node a attributes x=forever xy=2 standby=on")],
  [
    "crm_standby -N a -D -l reboot",
    printed("Deleted status attribute: id=status-a-standby name=standby"),
  ],
  [
    "crm_standby -N a -D; crm_standby -q -N a",
    { out: "off", changes: ["node a attributes x=forever xy=2"] },
  ],
  ["crm_failcount -q -r d.b -N b", printed("9")],
  ["crm_failcount -q -r d.b -N a", printed("0")],
  ["crm_failcount -q -r d.b -N b -n start", printed("2")],
  [
    "crm_failcount -r d.b -N b -n monitor -I 5s",
    printed("scope=status  name=fail-count-d.b#monitor_5000 value=3"),
  ],
  ["crm_failcount -r d.b -v 1", usage("only be set to 0")],
])("%s", async (line, effects) => {
  expect(await new FileHost(doc).type(line)).toEqual(effects);
});

test.each(["-G", "-v 3", "-D"])("%s refuses a name that is in two sets", async (words) => {
  const host = new FileHost(doc);
  await host.type("crm_attribute -n x -s second -v 2");
  const { exit, changes } = await host.type(`crm_attribute -n x ${words}`);
  expect([exit, changes]).toEqual([109, undefined]);
});

test.each([
  ["", "", "", "here"],
  ["a", "", "", "forever"],
  ["a", "host", "", "there"],
  ["a", "host", "-N node1", "here"],
])(
  "an agent on %j with the attribute target %j and %j reads %s",
  async (node, target, words, out) => {
    const host = new FileHost(doc, {
      OCF_RESKEY_CRM_meta_on_node: node,
      OCF_RESKEY_CRM_meta_container_attribute_target: target,
      OCF_RESKEY_CRM_meta_physical_host: "b",
    });
    expect(await host.type(`crm_attribute -qn x -l forever ${words}`)).toEqual({ out });
  },
);

test.each<Row>([
  [
    "crm_attribute -N b -l reboot -n y -v value++ -s s --wait=local",
    called("update name=y value=y++ host=b set=s section=status sync_point=local"),
  ],
  [
    "crm_attribute -N b -l reboot -n y -v values -z",
    called("update name=y value=values host=b section=utilization"),
  ],
  ["crm_attribute -v 5 -p", called("update name=master-own value=5 host=node1 section=status")],
  ["crm_attribute -v 5 -p db", called("update name=master-db value=5 host=node1 section=status")],
  ["crm_master -l reboot -v 5", called("update name=master-own value=5 host=node1 section=status")],
  ["crm_attribute -N c -l reboot -n y -v 1", { exit: 105, err: "Could not map name=c to a UUID" }],
  [
    "attrd_updater -n x -U 1 -N b -d 5s -s s -p",
    called("update name=x value=1 host=b dampening=5s set=s is_private=1"),
  ],
  [
    "attrd_updater -n x -B 1 -d 5s -z",
    called("update-both name=x value=1 dampening=5s section=utilization"),
  ],
  [
    "attrd_updater -n x -Y",
    { calls: ["update-delay name=x"], err: "Warning: 'Y' command given without required --delay" },
  ],
  ["attrd_updater -P ^x -U 1 -D", called("update regex=^x")],
  ["attrd_updater -n x", called("query name=x host=a")],
  ["attrd_updater -n x -N b", called("query name=x host=b")],
  ["attrd_updater -n x -A", called("query name=x")],
  ["attrd_updater -R", called("refresh")],
  ["attrd_updater -R -P x", usage("pattern can only")],
  ["attrd_updater -n x -P x -D", usage("at the same time")],
])("on a running cluster, %s", async (line, effects) => {
  expect(await new DaemonHost(doc, { OCF_RESOURCE_INSTANCE: "own" }).type(line)).toEqual(effects);
});
