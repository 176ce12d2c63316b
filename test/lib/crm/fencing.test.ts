/** Fence devices in the shell: missing, misspelled and invalid values, nodes that cannot be fenced, secrets, manual fencing. */
import { beforeEach, expect, test } from "bun:test";
import { asFenceDevice } from "../../../lib/pacemaker/ocf/fence-agent.ts";
import { readMetadata } from "../../../lib/pacemaker/ocf/metadata.ts";
import { complete } from "../../../lib/shell/levels/complete.ts";
import { MemoryCluster } from "./memory-ports.ts";

/** Metadata as fence agents print it: each parameter has two names, and both are required. */
const VIRSH = `<resource-agent name="fence_virsh" shortdesc="Fence agent for virsh"><parameters>
  <parameter name="action" required="1"><content type="string" default="reboot"/></parameter>
  <parameter name="ip" required="1" obsoletes="ipaddr"/>
  <parameter name="ipaddr" required="1" deprecated="1"/>
  <parameter name="ipport" required="1"><content type="integer" default="22"/></parameter>
  <parameter name="method"><content type="select"><option value="onoff"/><option value="cycle"/></content></parameter>
  <parameter name="password" obsoletes="passwd"/>
  <parameter name="passwd" deprecated="1"/>
  <parameter name="plug" required="1" obsoletes="port"/>
  <parameter name="port" required="1" deprecated="1"/>
</parameters><actions><action name="reboot"/><action name="monitor"/></actions></resource-agent>`;

const DEVICE = "primitive f stonith:fence_virsh params ip=192.0.2.7";

let cluster: MemoryCluster;

beforeEach(() => {
  cluster = new MemoryCluster();
  cluster.agents.set("fence_virsh", asFenceDevice(readMetadata(VIRSH, "fence_virsh")));
});

/** Returns the messages for these lines of configure, each only once, because a commit repeats those of verify. */
async function messagesOf(...lines: readonly string[]): Promise<string> {
  cluster.err = "";
  await cluster.run("configure", ...lines, "verify");
  return [...new Set(cluster.err.split("\n"))].join("\n");
}

test("a parameter can be set by its new or old name, its default or the fencer", async () => {
  for (const name of ["ip", "ipaddr"]) {
    const line = `primitive ${name} stonith:fence_virsh params ${name}=192.0.2.7`;
    expect(await cluster.run("configure", line, "commit")).toBe(true);
  }
  expect(await cluster.run("configure", "primitive f fence_virsh", "commit")).toBe(false);
  expect(new Set(cluster.err.trim().split("\n"))).toEqual(
    new Set([
      "ERROR: f: required parameter ip not defined",
      "ERROR: nothing was committed because of these errors",
    ]),
  );
});

test.each([
  ["fence_virhs", "; did you mean fence_virsh?"],
  ["fence_vir", "; did you mean fence_virsh?"],
  ["fence_xvm", ""],
  ["external/ec2", "; use fence_aws instead"],
])("an agent that is not installed: %s", async (type, hint) => {
  const text = await messagesOf(`primitive f stonith:${type}`);
  expect(text).toContain(`ERROR: stonith:${type}: no such resource agent${hint}\n`);
});

test("start, stop and monitor are operations of a device, reboot is not", async () => {
  const operations = ["start", "stop", "monitor", "reboot"].map((name) => `op ${name} timeout=60s`);
  const text = await messagesOf(`${DEVICE} ${operations.join(" ")}`);
  expect(text.match(/action \w+ not advertised/g)).toEqual(["action reboot not advertised"]);
});

test("parameters that all devices have are known; for a misspelled one, there is a suggestion", async () => {
  const older = "provides=unfencing priority=1 stonith-timeout=9";
  expect(await messagesOf(`${DEVICE} pcmk_off_timeout=90s pcmk_host_check=none ${older}`)).toBe("");
  expect(await messagesOf("delete f", `${DEVICE} pcmk_hostlist=server6`)).toContain(
    "WARNING: f: parameter pcmk_hostlist does not exist; did you mean pcmk_host_list?",
  );
  expect(await messagesOf("delete f", `${DEVICE} pasword=x`)).toContain(
    "ERROR: f: parameter pasword does not exist; did you mean password?",
  );
});

test.each([
  ["pcmk_host_map=server6", "pcmk_host_map has no plug for server6"],
  ["pcmk_host_map=server6:1;server9:2", "pcmk_host_map: there is no node server9"],
  ["pcmk_host_list=server9,server6", "pcmk_host_list: there is no node server9"],
  ["pcmk_delay_base=server6:5s;server7:soon", 'pcmk_delay_base contains the invalid time "soon"'],
  ["pcmk_delay_max=soon", 'pcmk_delay_max contains the invalid time "soon"'],
  ["pcmk_off_retries=often", "pcmk_off_retries must be a number, not often"],
  ["pcmk_host_check=static", "pcmk_host_check must be dynamic-list or"],
  ["action=cycle", "action has no effect"],
  ["method=of", "method must be onoff or cycle, not of"],
])("an invalid value causes a warning: %s", async (parameter, text) => {
  expect(await messagesOf(`${DEVICE} "${parameter}"`)).toContain(`WARNING: f: ${text}`);
});

test.each([
  ["a cluster without a device", [], "no node can be fenced: there is no fence device"],
  [
    "a node that no device can fence",
    [`${DEVICE} pcmk_host_list=server6`],
    "server7 cannot be fenced",
  ],
  [
    "a device that can only run on its target",
    [`${DEVICE} pcmk_host_list="server6 server7"`, "location l f -inf: server7"],
    "server6 cannot be fenced: constraints ban f from all other nodes",
  ],
  [
    "a device without targets",
    [`${DEVICE} pcmk_host_check=static-list`],
    "f cannot fence any node of this cluster; check its pcmk_host_list",
  ],
])("verify warns about %s", async (_name, lines, text) => {
  expect(await messagesOf(...lines)).toContain(`WARNING: ${text}`);
});

test("if all devices are stopped, there is only a warning about that", async () => {
  expect(await messagesOf(`${DEVICE} meta target-role=Stopped`)).toBe(
    'WARNING: f is stopped and cannot fence any node; "resource start f" starts it\n',
  );
});

test.each([
  ["the defaults", [DEVICE, "rsc_defaults target-role=Stopped"]],
  ["its group", [DEVICE, "group g f meta target-role=Stopped"]],
  ["its clone", [DEVICE, "clone c f meta target-role=Stopped"]],
  [
    "its template",
    [
      "rsc_template t stonith:fence_virsh meta target-role=Stopped",
      "primitive f @t params ip=192.0.2.7",
    ],
  ],
])("a device is also stopped by %s", async (_name, lines) => {
  expect(await messagesOf(...lines)).toContain("WARNING: f is stopped and cannot fence any node");
});

test("nothing is claimed about targets that depend on a rule", async () => {
  const ruled = "params 2: rule site eq b pcmk_host_list=server7 params 1: pcmk_host_list=server6";
  expect(await messagesOf(`${DEVICE} ${ruled}`)).not.toContain("cannot be fenced");
});

test("a device's own target-role wins over the defaults", async () => {
  const lines = [`${DEVICE} meta target-role=Started`, "rsc_defaults target-role=Stopped"];
  expect(await messagesOf(...lines)).toBe("");
});

test("verify accepts a device for every node, a watchdog, or disabled fencing", async () => {
  expect(await messagesOf(DEVICE)).toBe("");
  expect(await messagesOf("delete f", "property stonith-watchdog-timeout=10s")).toBe("");
  expect(await messagesOf("property stonith-watchdog-timeout=0 stonith-enabled=false")).toBe("");
});

test("unknown devices and targets in levels cause warnings, and so does deleting a device that they use", async () => {
  const levels = "server6: f,g server9: f pattern:^x f attr:rack=1 f";
  const text = await messagesOf(DEVICE, `fencing_topology ${levels}`, "commit force");
  for (const part of [
    "resource g does not exist",
    "target server9 not a node",
    "no node matches ^x",
    "no node has the attribute rack=1",
  ]) {
    expect(text).toContain(`WARNING: fencing_topology: ${part}`);
  }
  expect(await messagesOf("delete f")).toContain("WARNING: fencing_topology still uses f");
});

test("an incomplete level is refused, and a resource can be called fencing", async () => {
  expect(await messagesOf(DEVICE, "fencing_topology server6: f, f")).toContain("missing device");
  expect(await messagesOf("fencing_topology attr:rack f")).toContain(
    "not of the form attr:NAME=VALUE or",
  );
  expect(
    await messagesOf(
      DEVICE,
      "fencing_topology server6: f",
      `primitive fencing ${DEVICE.slice(12)}`,
    ),
  ).toBe("");
  expect(cluster.xml()).toContain('index="1" id="fencing-0"');
});

test("an unknown option causes a warning only if it looks misspelled", async () => {
  expect(await messagesOf(DEVICE, "property stonith-enabeld=true hana_site=a")).toBe(
    "WARNING: cib-bootstrap-options: unknown option stonith-enabeld; did you mean stonith-enabled?\n",
  );
});

test("show hides passwords, save does not, and loading the asterisks keeps the stored value", async () => {
  await cluster.run("configure", `${DEVICE} password=secret`, "show", "show xml", "save /saved");
  expect(cluster.out).toContain('ip="192.0.2.7" password="******"');
  expect(cluster.out).not.toContain("secret");
  expect(cluster.files.get("/saved")).toContain('password="secret"');
  cluster.files.set("/shown", cluster.out.slice(0, cluster.out.indexOf("<?xml")));
  expect(await cluster.run("configure load replace /shown")).toBe(true);
  expect(cluster.xml()).toContain('value="secret"');
  cluster.out = "";
  await cluster.run(
    "configure show obscure:none",
    "options obscure-pattern ip|x",
    "configure show",
  );
  expect(cluster.out.match(/password="secret"/g)).toHaveLength(2);
  expect(cluster.out).toContain('ip="******"');
  expect(await messagesOf("primitive g fence_virsh params ip=192.0.2.8 password=******")).toContain(
    "ERROR: g: the value of password is hidden by asterisks",
  );
});

test("TAB completes devices, their parameters and values", async () => {
  await cluster.run("configure", DEVICE);
  const shell = cluster.shell();
  await shell.runLine("configure");
  const candidates = async (line: string) => (await complete(shell, line)).candidates;
  expect(await candidates("primitive g stonith:fe")).toEqual(["stonith:fence_virsh"]);
  expect(await candidates("primitive g fen")).toEqual(["fence_virsh"]);
  expect(await candidates("primitive g stonith:fence_virsh params ip")).toEqual(["ip=", "ipport="]);
  expect(await candidates("primitive g fence_virsh params pcmk_host_l")).toEqual([
    "pcmk_host_list=",
  ]);
  expect(await candidates("primitive g fence_virsh params method=")).toEqual([
    "method=onoff",
    "method=cycle",
  ]);
  expect(await candidates("primitive g fence_virsh params pcmk_host_map=")).toEqual([
    "pcmk_host_map=server6:",
    "pcmk_host_map=server7:",
  ]);
  expect(await candidates("property stonith-action=o")).toEqual(["stonith-action=off"]);
  expect(await candidates("fencing_topology server6: f")).toEqual(["f"]);
});

test("node fence asks, then lets the cluster do it; without a device it is refused", async () => {
  cluster.answers = [true];
  expect(await cluster.run("node fence server7")).toBe(false);
  expect(cluster.err).toContain("fence server7: there is no fence device");
  cluster.answers = undefined;
  await cluster.run("configure", DEVICE);
  cluster.answers = [false, true];
  expect(await cluster.run("node fence server7")).toBe(false);
  expect(await cluster.run("node fence server7")).toBe(true);
  cluster.answers = [true];
  expect(await cluster.run("node fence server6")).toBe(true);
  // Only server6 is online.
  expect(cluster.commands).toEqual(["fence server7", "server6 terminate=true"]);
});

test("node clearstate asks, and refuses a node that is online", async () => {
  cluster.answers = [true];
  expect(await cluster.run("node clearstate server6")).toBe(false);
  expect(cluster.err).toContain("clearstate server6: it is online");
  expect(await cluster.run("node clearstate server7")).toBe(true);
  expect(cluster.commands).toEqual(["server7 is down"]);
});
