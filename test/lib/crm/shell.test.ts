/** The shell with an in-memory cluster: nothing is written before the commit, concurrent changes, questions, refusals. */
import { expect, test } from "bun:test";
import {
  element,
  mapElements,
  replaceElement,
  withAppended,
  withAttr,
} from "../../../lib/base/xml/node.ts";
import { appendToSection, cibDoc, sectionOf } from "../../../lib/pacemaker/cib/document.ts";
import { complete } from "../../../lib/shell/levels/complete.ts";
import { levels } from "../../../lib/shell/levels/levels.ts";
import { Shell } from "../../../lib/shell/levels/shell.ts";
import { MemoryCluster } from "./memory-ports.ts";

const WEBIP = "primitive webip IPaddr params ip=172.25.12.200";

/** Another administrator renames server7's entry. */
function changedElsewhere(cluster: MemoryCluster): void {
  cluster.set((doc) =>
    cibDoc(
      mapElements(doc.root, (el) =>
        el.attrs.get("uname") === "server7" ? withAttr(el, "uname", "other") : el,
      ),
    ),
  );
}

test("nothing reaches the cluster before commit", async () => {
  const cluster = new MemoryCluster();
  const shell = cluster.shell();
  await shell.runLine("configure");
  await shell.runLine(WEBIP);
  expect(cluster.writes).toBe(0);
  expect(await shell.runLine("commit")).toBe(true);
  expect(cluster.writes).toBe(1);
  expect(cluster.xml()).toContain('<primitive id="webip" class="ocf" provider="heartbeat"');
});

test("a script commits when it leaves configure, but a person is asked", async () => {
  const script = new MemoryCluster();
  expect(await script.run("configure", WEBIP)).toBe(true);
  expect(script.writes).toBe(1);
  const person = new MemoryCluster();
  person.answers = [false];
  await person.run("configure", WEBIP, "cd");
  expect(person.questions).toEqual(["There are changes pending. Do you want to commit them? "]);
  expect(person.writes).toBe(0);
  // A single command from outside the level is committed without a question.
  await person.run(`configure ${WEBIP}`);
  expect([person.questions.length, person.writes]).toEqual([1, 1]);
});

test("a concurrent change is not overwritten, and the message names both versions", async () => {
  const cluster = new MemoryCluster();
  cluster.answers = [false, false];
  const shell = cluster.shell();
  await shell.runLine("configure");
  await shell.runLine(WEBIP);
  changedElsewhere(cluster);
  expect(await shell.runLine("commit")).toBe(false);
  expect(cluster.err).toContain("read version 0.1.0, now 0.2.0");
  expect(cluster.writes).toBe(0);
  expect(cluster.xml()).not.toContain("webip");
});

/** The manager starts: it adds a node, and its version to the cluster options. */
function managerWrites(cluster: MemoryCluster): void {
  cluster.set((doc) => {
    const node = element("node", { id: "99", uname: "server99" });
    const pair = element("nvpair", { id: "x-dc-version", name: "dc-version", value: "9" });
    const root = appendToSection(doc.root, "nodes", node);
    const set = sectionOf(root, "crm_config")?.children[0];
    if (set === undefined) {
      const made = element("cluster_property_set", { id: "cib-bootstrap-options" }, [pair]);
      return cibDoc(appendToSection(root, "crm_config", made));
    }
    return cibDoc(replaceElement(root, set, withAppended(set, pair)));
  });
}

test("what the manager itself writes in the meantime is kept and does not prevent a commit", async () => {
  const cluster = new MemoryCluster();
  const shell = cluster.shell();
  await shell.runLine("configure");
  await shell.runLine(WEBIP);
  await shell.runLine("property no-quorum-policy=stop");
  managerWrites(cluster);
  expect(await shell.runLine("commit")).toBe(true);
  for (const text of ["server99", "x-dc-version", "no-quorum-policy", '"webip"']) {
    expect(cluster.xml()).toContain(text);
  }
  expect(cluster.xml().split('id="cib-bootstrap-options"').length).toBe(2);
});

test.each([
  ["#watchdog", true],
  ["site", false],
])(
  "at a prompt, a commit after the node attribute %s has changed needs no answer: %p",
  async (name, isMerged) => {
    const cluster = new MemoryCluster();
    await cluster.run("configure node 9: server9");
    cluster.answers = [];
    for (const value of ["10", "20"]) {
      const shell = cluster.shell();
      await shell.runLine("configure");
      await shell.runLine(`property cluster-delay=${value}`);
      expect(await cluster.shell().runLine(`node attribute server9 set '${name}' ${value}`)).toBe(
        true,
      );
      expect(await shell.runLine("commit")).toBe(isMerged);
      expect(cluster.xml()).toContain(`name="${name}" value="${value}"`);
      expect(cluster.xml().includes(`name="cluster-delay" value="${value}"`)).toBe(isMerged);
    }
  },
);

test("an option of the manager that both sides have changed is not overwritten", async () => {
  const cluster = new MemoryCluster();
  const shell = cluster.shell();
  await shell.runLine("configure");
  await shell.runLine("property dc-version=mine");
  managerWrites(cluster);
  expect(await shell.runLine("commit")).toBe(false);
  expect(cluster.writes).toBe(0);
});

test("a person can look at the other change and then apply their own on top of it", async () => {
  const cluster = new MemoryCluster();
  cluster.answers = [true, true];
  const shell = cluster.shell();
  await shell.runLine("configure");
  await shell.runLine(WEBIP);
  changedElsewhere(cluster);
  expect(await shell.runLine("commit")).toBe(true);
  expect(cluster.out).toContain('node $id="server7" other');
  expect(cluster.xml()).toContain('uname="other"');
  expect(cluster.xml()).toContain('id="webip"');
});

test("a concurrent change of another option in the same set is kept", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure property stonith-enabled=false");
  cluster.answers = [false, true];
  const shell = cluster.shell();
  await shell.runLine("configure");
  await shell.runLine("property no-quorum-policy=ignore");
  cluster.answers = undefined;
  await cluster.run("configure property cluster-delay=30s");
  expect(await shell.runLine("commit")).toBe(true);
  for (const name of ["stonith-enabled", "no-quorum-policy", "cluster-delay"]) {
    expect(cluster.xml()).toContain(`name="${name}"`);
  }
});

test("an empty required parameter is a warning", async () => {
  const cluster = new MemoryCluster();
  expect(await cluster.run("configure", "primitive webip IPaddr params ip=", "commit")).toBe(true);
  expect(cluster.err).toContain("WARNING: webip: required parameter ip is empty");
});

test("a commit with errors needs force", async () => {
  const cluster = new MemoryCluster();
  expect(await cluster.run("configure", "primitive webip IPaddr", "commit")).toBe(false);
  expect(cluster.err).toContain("ERROR: webip: required parameter ip not defined");
  expect(cluster.writes).toBe(0);
  await cluster.run("configure", "primitive webip IPaddr", "commit force");
  expect(cluster.writes).toBe(1);
  expect(cluster.err).toContain("INFO: commit forced");
});

test("delete waits for a resource that is still stopping, and for no other", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  cluster.running = { webip: [{ node: "server6", promoted: false }] };
  const shell = cluster.shell();
  shell.ports.cluster.settle = async () => {
    cluster.running = {};
  };
  expect(await shell.runLine("configure delete webip")).toBe(false);
  await shell.runLine("resource stop webip");
  expect(await shell.runLine("configure delete webip")).toBe(true);
  expect(cluster.xml()).not.toContain('id="webip"');
});

test.each([
  ["configure delete webip", false],
  ["configure rename webip other", false],
  ["configure erase", false],
  ["resource restart webip", true],
  ["resource move webip", true],
  ["resource ban webip", true],
])("%s sees what the previous command has just caused", async (line, willRun) => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  await cluster.run("configure upgrade force");
  const running = { webip: [{ node: "server6", promoted: false }] };
  cluster.running = willRun ? {} : running;
  const shell = cluster.shell();
  shell.ports.cluster.catchUp = async () => {
    cluster.running = willRun ? running : {};
  };
  expect(await shell.runLine(line), cluster.err).toBe(true);
});

test.each([
  [
    "date gt 2026-13-45",
    "WARNING: l: 2026-13-45 is not a valid date, so this condition is never met\n",
  ],
  ["date gt 2026-12-24", ""],
  ["date spec hours=9-16", ""],
])("a rule's date is checked: %s", async (rule, text) => {
  const cluster = new MemoryCluster();
  expect(await cluster.run("configure", WEBIP, `location l webip rule -inf: ${rule}`)).toBe(true);
  expect(cluster.err).toBe(text);
});

test("a running resource is deleted only by force", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  cluster.running = { webip: [{ node: "server6", promoted: false }] };
  expect(await cluster.run("configure delete webip")).toBe(false);
  expect(cluster.err).toContain("resource webip is running, can't delete it");
  await cluster.shell({ force: true }).runLine("configure delete webip");
  expect(cluster.xml()).not.toContain('id="webip"');
  await cluster.run("configure", WEBIP);
  cluster.running = {};
  expect(await cluster.run("configure delete webip")).toBe(true);
  expect(cluster.xml()).not.toContain("webip");
});

test("a template is kept as long as a resource made from it is running", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", "rsc_template t IPaddr", "primitive webip @t params ip=10.0.0.1");
  cluster.running = { webip: [{ node: "server6", promoted: false }] };
  expect(await cluster.run("configure delete t")).toBe(false);
  expect(cluster.err).toContain("resource webip is running, can't delete t");
  expect(cluster.xml()).toContain('template="t"');
});

test("migrate without a node moves a resource away from the one where it is promoted", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  const on = (node: string, promoted: boolean) => ({ node, promoted });
  cluster.running = { webip: [on("server6", false), on("server7", true), on("server8", false)] };
  expect(await cluster.run("resource migrate webip")).toBe(true);
  expect(cluster.xml()).toContain('id="cli-ban-webip-on-server7"');
  cluster.running = { webip: [on("server6", false), on("server8", false)] };
  expect(await cluster.run("resource migrate webip")).toBe(false);
  expect(cluster.err).toContain("webip is running on 2 nodes; specify a node");
});

test("standby without a name applies to this host", async () => {
  const cluster = new MemoryCluster();
  expect(await cluster.run("node standby")).toBe(true);
  expect(cluster.xml()).toContain('<nvpair id="nodes-server6-standby" name="standby" value="on"/>');
});

test("levels nest, a single command does not change the level, and unknown words are refused", async () => {
  const cluster = new MemoryCluster();
  const shell = cluster.shell();
  expect(shell.prompt()).toBe("crm(live)# ");
  await shell.runLine("configure");
  expect(shell.prompt()).toBe("crm(live)configure# ");
  await shell.runLine("cib");
  expect(shell.prompt()).toBe("crm(live)configure cib# ");
  await shell.runLine("cd ../../node");
  expect(shell.prompt()).toBe("crm(live)node# ");
  await shell.runLine("cd");
  await shell.runLine("configure show server6");
  expect(shell.prompt()).toBe("crm(live)# ");
  expect(cluster.out).toBe("node server6\n");
  expect(await shell.runLine("frobnicate")).toBe(false);
  expect(cluster.err).toBe('ERROR: syntax: frobnicate; "help" lists all commands\n');
});

test("messages of a script contain the line number", async () => {
  const cluster = new MemoryCluster();
  const shell = cluster.shell();
  shell.line = 7;
  await shell.runLine("configure delete nosuch");
  expect(cluster.err).toBe("ERROR: 7: object nosuch does not exist\n");
});

test("save and load give the same configuration", async () => {
  const cluster = new MemoryCluster();
  const lines = [WEBIP, "location l webip 100: server6", "property stonith-enabled=false"];
  await cluster.run("configure", ...lines, "save /tmp/saved");
  const other = new MemoryCluster();
  other.files.set("/tmp/saved", cluster.files.get("/tmp/saved") ?? "");
  expect(await other.run("configure load replace /tmp/saved")).toBe(true);
  expect(other.xml()).toBe(cluster.xml());
  other.files.set("/tmp/bad", "primitive\nfrob x");
  expect(await other.run("configure load update /tmp/bad")).toBe(false);
  expect(other.err).toContain("/tmp/bad: not loaded");
});

test("TAB completes levels, commands, ids, agents and parameters, and shows their help", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  const shell = cluster.shell();
  const candidates = async (line: string) => (await complete(shell, line)).candidates;
  expect(await candidates("conf")).toEqual(["configure"]);
  expect(await candidates("resource st")).toEqual(["status", "start", "stop"]);
  expect(await candidates("resource stop ")).toEqual(["webip"]);
  await shell.runLine("configure");
  expect(await candidates("delete we")).toEqual(["webip"]);
  expect(await candidates("primitive x ocf:")).toEqual(["ocf:heartbeat:"]);
  expect(await candidates("primitive x ocf:heartbeat:IP")).toEqual(["ocf:heartbeat:IPaddr"]);
  expect(await candidates("primitive x IPaddr params i")).toEqual(["ip="]);
  expect(await candidates("primitive x IPaddr op mo")).toEqual(["monitor"]);
  expect(await candidates("property stonith-en")).toEqual(["stonith-enabled="]);
  expect((await complete(shell, "primitive x IPaddr params ip=")).help).toBe(
    "ip* (string): the ip\n    more about ip",
  );
});

test("help lists a level, describes a command, and fails for unknown words", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("help", "configure help", "help primitive", "help topics");
  expect(cluster.out).toContain("\tresource         resources management\n");
  expect(cluster.out).toContain("\tmonitor          add monitor operation to a primitive\n");
  expect(cluster.out).toContain("primitive webip IPaddr params ip=172.25.12.200");
  expect(await cluster.run("help nosuch")).toBe(false);
});

test("changes that have been undone leave nothing to commit", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP, "delete webip", "commit");
  expect(cluster.writes).toBe(0);
  expect(cluster.err).toContain("INFO: apparently there is nothing to commit");
});

test("check-mode decides which errors prevent a commit", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", "primitive a IPaddr", "commit");
  expect(cluster.writes).toBe(0);
  await cluster.run("options check-mode relaxed", "configure", "primitive a IPaddr", "commit");
  expect(cluster.err).toContain("WARNING: a: required parameter ip not defined");
  expect(cluster.writes).toBe(1);
});

test("a cluster with running resources is not erased", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  cluster.running = { webip: [{ node: "server6", promoted: false }] };
  expect(await cluster.run("configure erase")).toBe(false);
  expect(cluster.err).toContain("resources are running: webip");
});

test("cleanup without a name clears all failures, with a resource only its own", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", WEBIP);
  expect(await cluster.run("resource cleanup")).toBe(true);
  expect(await cluster.run("resource cleanup webip server6")).toBe(true);
  expect(await cluster.run("resource cleanup server7 force")).toBe(true);
  expect(cluster.out.split("\n")).toEqual([
    'cleanup {"force":false}',
    'cleanup {"resource":"webip","node":"server6","force":false}',
    'cleanup {"node":"server7","force":true}',
    "",
  ]);
  expect(await cluster.run("resource cleanup nobody")).toBe(false);
});

test("a set contains a group once, however many of its resources have moved into the group", async () => {
  const cluster = new MemoryCluster();
  const dummies = ["a", "b", "c", "d"].map((id) => `primitive ${id} IPaddr params ip=10.0.0.1`);
  await cluster.run("configure", ...dummies, "colocation c1 inf: a b c d", "group g a b");
  const colocation = /<rsc_colocation[\s\S]*<\/rsc_colocation>/.exec(cluster.xml())?.[0] ?? "";
  expect([...colocation.matchAll(/resource_ref id="(\w+)"/g)].map(([, id]) => id)).toEqual([
    "g",
    "c",
    "d",
  ]);
});

test("upgrade force converts an older schema to the newest; without force nothing changes", async () => {
  const cluster = new MemoryCluster();
  cluster.set((doc) => cibDoc(withAttr(doc.root, "validate-with", "pacemaker-1.2")));
  await cluster.run("configure", "upgrade");
  expect(cluster.xml()).toContain('validate-with="pacemaker-1.2"');
  await cluster.run("configure", "upgrade force");
  expect(cluster.xml()).toContain('validate-with="pacemaker-4.0"');
});

test("a single command saves the preferences, even on a terminal", async () => {
  const cluster = new MemoryCluster();
  const terminal = { out: () => {}, err: () => {}, columns: 80, confirm: async () => true };
  const switches = { force: false, wait: false, display: "plain" } as const;
  const saved = async (line: string) => {
    await new Shell(levels, cluster.ports(), terminal, switches).runLine(line);
    return [...cluster.files.values()].join("");
  };
  expect(await saved("options editor joe")).toContain("joe");
  expect(await saved("options reset")).not.toContain("joe");
});

const ACLS = [
  "primitive vip IPaddr params ip=10.0.0.1",
  "role look read ref:vip",
  "role work write ref:vip",
  "acl_target bob look work",
  "acl_group staff look",
];

test("a renamed role or resource has its new name everywhere", async () => {
  const cluster = new MemoryCluster();
  expect(
    await cluster.run("configure", ...ACLS, "rename look watch", "rename vip ip", "show"),
  ).toBe(true);
  expect(cluster.out).toContain("role watch \\\n\tread ref:ip\n");
  expect(cluster.out).toContain("acl_target bob watch work\nacl_group staff watch\n");
});

test("a deleted role is removed from its users, and those without another role are deleted", async () => {
  const cluster = new MemoryCluster();
  expect(await cluster.run("configure", ...ACLS, "delete look", "show")).toBe(true);
  expect(cluster.err).toContain("INFO: role references in acl_target:bob updated\n");
  expect(cluster.err).toContain("INFO: hanging acl_group:staff deleted\n");
  expect(cluster.out).toContain("acl_target bob work\n");
  expect(cluster.out).not.toContain("staff");
});
