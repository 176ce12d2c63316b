/** Realistic configurations and edits from end to end: text in, CIB and exit code out. */
import { expect, test } from "bun:test";
import { MemorySession } from "../../reference/crm-runner.ts";

const CIB = "/memory/cib.xml";
const FILE = "/memory/file";

function cibOf(sections: string, schema = "pacemaker-3.9"): string {
  const given = new Set(
    [...sections.matchAll(/<(crm_config|nodes|resources|constraints)>/g)].map((m) => m[1]),
  );
  const others = ["crm_config", "nodes", "resources", "constraints"].filter((s) => !given.has(s));
  const empty = others.map((s) => `<${s}/>`).join("");
  return `<cib crm_feature_set="3.16.1" validate-with="${schema}" admin_epoch="0" epoch="1" num_updates="0"><configuration>${sections}${empty}</configuration><status/></cib>`;
}

const NO_FENCING =
  '<crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>';
const NODES = '<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>';
const dummy = (id: string) =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;

/** A host whose CIB is a file. */
class Host {
  readonly memory = new MemorySession();

  constructor(sections = NODES, schema?: string) {
    this.memory.files.set(CIB, cibOf(NO_FENCING + sections, schema));
  }

  get cib(): string {
    return (this.memory.files.get(CIB) ?? "").replace(/\s+/g, " ");
  }

  /** Runs one command and returns its exit code. */
  async crm(line: string, file?: string): Promise<number> {
    if (file !== undefined) this.memory.files.set(FILE, file);
    return await this.memory.run(line.split(" "), undefined);
  }
}

test("the lines of a file can be in any order", async () => {
  const host = new Host();
  const text = `
order o1 0: cl m:promote
ms m db meta notify=true
clone cl g
group g a b
primitive b ocf:heartbeat:Dummy
primitive a ocf:heartbeat:Dummy
monitor db:Master 10s:20s
primitive db ocf:pacemaker:Stateful`;
  expect(await host.crm(`configure load update ${FILE}`, text)).toBe(0);
  expect(host.cib).toMatch(/<clone id="cl"> <group id="g"> <primitive id="a".*<primitive id="b"/);
  expect(host.cib).toContain('id="db-monitor-10s"');
  expect(host.cib).toContain('<rsc_order id="o1" kind="Optional" first="cl" then="m"');
});

test("an id that a file defines twice is refused", async () => {
  const host = new Host();
  const before = host.cib;
  const text = "primitive a ocf:heartbeat:Dummy\nprimitive a ocf:pacemaker:Stateful";
  expect(await host.crm(`configure load update ${FILE}`, text)).toBe(1);
  expect(host.memory.err).toContain("line 2: a is defined twice");
  expect(host.cib).toBe(before);
});

test("load push removes what is not in the file", async () => {
  const host = new Host(`${NODES}<resources>${dummy("a")}${dummy("b")}</resources>`);
  const text = "node 1: node1\nprimitive b ocf:heartbeat:Dummy\nproperty stonith-enabled=no";
  expect(await host.crm(`configure load push ${FILE}`, text)).toBe(0);
  expect(host.cib).toContain('<primitive id="b"');
  expect(host.cib).not.toMatch(/id="a"|node2|"false"/);
});

test("loading a text without a remote node's entry does not delete its resource", async () => {
  const remote = '<primitive id="rem1" class="ocf" provider="pacemaker" type="remote"/>';
  const host = new Host(
    `<nodes><node id="rem1" type="remote" uname="rem1"/></nodes><resources>${remote}</resources>`,
  );
  const text = "primitive rem1 ocf:pacemaker:remote\nproperty stonith-enabled=no";
  expect(await host.crm(`-F configure load push ${FILE}`, text)).toBe(0);
  expect(host.cib).toContain('<primitive id="rem1"');
  expect(host.cib).not.toContain("<node ");
});

test("node sets only the named attributes of an existing node", async () => {
  const host = new Host();
  expect(await host.crm("configure node node1 utilization cores=2")).toBe(0);
  expect(await host.crm("configure node 1: node1 attributes standby=on")).toBe(0);
  expect(await host.crm("configure node node1 attributes standby=off rack=3")).toBe(0);
  expect(await host.crm("configure node node1")).toBe(0);
  expect(host.cib).toContain('<nvpair name="cores" value="2" id="node1-utilization-cores"/>');
  expect(host.cib).toContain('<nvpair name="standby" value="off"');
  expect(host.cib).toContain('<nvpair name="rack" value="3"');
});

test("a file from another cluster does not change node ids", async () => {
  const host = new Host();
  expect(await host.crm(`configure load update ${FILE}`, "node 7: node1 attributes x=1")).toBe(0);
  expect(host.cib).toMatch(/<node id="1" uname="node1">.*name="x"/);
  expect(host.cib).not.toContain('id="7"');
});

test("two monitors with the same interval cause a warning, and existing errors do not prevent a change", async () => {
  const host = new Host();
  const twice = "op monitor interval=10s role=Master op monitor interval=10s role=Slave";
  expect(await host.crm(`configure primitive db ocf:pacemaker:Stateful ${twice}`)).toBe(0);
  expect(host.memory.err).toContain("warning: is_op_dup");
  const wrong =
    '<meta_attributes id="m"><nvpair id="n" name="target-role" value="Up"/></meta_attributes>';
  const flawed = new Host(
    `<resources>${dummy("a").replace("/>", `>${wrong}</primitive>`)}</resources>`,
  );
  expect(await flawed.crm("configure property cluster-delay=30s")).toBe(0);
  expect(flawed.cib).toContain("cluster-delay");
  expect(await flawed.crm("configure verify")).toBe(1);
});

test("delete removes the resource, not the remote node with the same name", async () => {
  const remote = '<primitive id="rem1" class="ocf" provider="pacemaker" type="remote"/>';
  const host = new Host(
    `<nodes><node id="rem1" type="remote" uname="rem1"/></nodes><resources>${remote}</resources><constraints><rsc_location id="l" rsc="rem1" node="node1" score="5"/></constraints>`,
  );
  expect(await host.crm("configure delete rem1")).toBe(0);
  expect(host.cib).toContain('<node id="rem1"');
  expect(host.cib).not.toMatch(/<primitive|<rsc_location/);
});

test("the exit code is 1 if nothing was written, even with an old schema", async () => {
  const host = new Host(NODES, "pacemaker-1.2");
  expect(await host.crm("configure primitive a ocf:heartbeat:Dummy params nosuch=1")).toBe(1);
});

/** Different ways to write a line → what the CIB stores. */
const STORED: Readonly<Record<string, string>> = {
  "order x inf: a b": '<rsc_order id="x" kind="Mandatory" first="a" then="b"/>',
  "order x advisory: a b symmetrical=no":
    '<rsc_order id="x" kind="Optional" first="a" then="b" symmetrical="false"/>',
  "colocation x inf: a b influence=off":
    '<rsc_colocation id="x" score="INFINITY" rsc="a" with-rsc="b" influence="false"/>',
  "location x a 10: node1 role=Started":
    '<rsc_location id="x" rsc="a" score="10" node="node1" role="Started"/>',
  "location x a rule $id-ref=l": '<rule id-ref="l-rule"/>',
  "primitive p ocf:heartbeat:Dummy operations $id=p-ops op monitor interval=9":
    'id="p-ops-monitor-9"',
  "fencing_topology node1: a node1: b":
    '<fencing-level target="node1" devices="b" index="2" id="fencing-0"/>',
  "primitive p ocf:heartbeat:Dummy op monitor $id=mine interval=9": '<op name="monitor" id="mine"',
  "location x a +5: node1": 'score="5"',
  "schema pacemaker-3.5": 'validate-with="pacemaker-3.5"',
  "property a=1 a=2": '<nvpair name="a" value="2" id="o-a"/> </cluster',
  "group x a b": '<rsc_colocation id="set" score="1" rsc="x" with-rsc="c"/>',
};

test("different ways to write a line are stored in one form", async () => {
  const sections = `${NODES}<resources>${["a", "b", "c"].map(dummy).join("")}</resources><constraints>
    <rsc_location id="l" rsc="b"><rule id="l-rule" score="1"><expression id="e" attribute="x" operation="defined"/></rule></rsc_location>
    <rsc_colocation id="set" score="1"><resource_set id="s0"><resource_ref id="a"/><resource_ref id="b"/></resource_set><resource_set id="s1"><resource_ref id="c"/></resource_set></rsc_colocation>
    </constraints>`;
  for (const [line, stored] of Object.entries(STORED)) {
    const host = new Host(sections);
    expect([line, await host.crm(`configure ${line}`), host.memory.err]).toEqual([
      line,
      0,
      expect.any(String),
    ]);
    expect(host.cib).toContain(stored);
  }
});

test("mistakes are refused, not stored", async () => {
  for (const line of [
    "primitive p ocf:heartbeat:Dummy op monitor 10s",
    "primitive p ocf:heartbeat:Dummy op_params a=1",
    "property cluster-name=",
    "rsc_ticket x T: a loss-policy=explode",
    "rsc_ticket x T: a loss-policy=fence",
    "colocation x inf: a node1 foo=bar",
  ]) {
    const host = new Host(`${NODES}<resources>${dummy("a")}</resources>`);
    const before = host.cib;
    expect([line, await host.crm(`configure ${line}`)]).toEqual([line, 1]);
    expect(host.cib).toBe(before);
  }
});

test("a second fencing topology does not replace the first", async () => {
  const host = new Host();
  await host.crm("-F configure fencing_topology node1: a");
  expect(await host.crm("-F configure fencing_topology node2: b")).toBe(1);
  expect(host.cib).toContain('target="node1"');
});

test("the help of a level works without a cluster", async () => {
  const host = new Host();
  host.memory.files.delete(CIB);
  expect(await host.crm("configure help")).toBe(0);
  expect(host.memory.out).toContain("primitive");
});
