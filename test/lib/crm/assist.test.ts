/** Commands that create several objects at once, and those that try something without changing the cluster. */
import { expect, test } from "bun:test";
import { MemoryCluster } from "./memory-ports.ts";

async function withResources(): Promise<MemoryCluster> {
  const cluster = new MemoryCluster();
  const lines = ["a", "b"].map((id) => `primitive ${id} IPaddr params ip=10.0.0.1`);
  await cluster.run("configure", ...lines);
  cluster.writes = 0;
  return cluster;
}

test("a template adopts the agent of its primitives", async () => {
  const cluster = await withResources();
  expect(await cluster.run("configure assist template a b")).toBe(true);
  await cluster.run("configure show a template-ipaddr-1");
  expect(cluster.out).toContain("rsc_template template-ipaddr-1 ocf:heartbeat:IPaddr");
  expect(cluster.out).toContain('primitive a @template-ipaddr-1 \\\n\tparams ip="10.0.0.1"');
  expect(await cluster.run("configure assist template a b")).toBe(false);
  expect(cluster.err).toContain("a already uses the template template-ipaddr-1");
});

test("a weak bond connects resources through one that does nothing", async () => {
  const cluster = await withResources();
  const dummy = cluster.agents.get("IPaddr");
  if (dummy !== undefined) cluster.agents.set("Dummy", { ...dummy, name: "Dummy", parameters: [] });
  expect(await cluster.run("configure", "assist weak-bond a b", "commit force")).toBe(true);
  await cluster.run("configure show place-constraint-1");
  expect(cluster.out).toContain("colocation place-constraint-1 inf: ( a b ) place-dummy-1");
});

test("rsctest stops what it has started in reverse order, even after a failure", async () => {
  const cluster = await withResources();
  expect(await cluster.run("configure rsctest a b")).toBe(true);
  const all = ["a start", "a check", "b start", "b check", "b stop", "a stop"];
  expect(cluster.out).toBe(all.map((step) => `${step}: ok\n`).join(""));
  cluster.out = "";
  cluster.answer = (argv) => ({
    exit: argv.join(" ").includes("b start") ? 1 : 0,
    out: "",
    err: "",
  });
  expect(await cluster.run("configure rsctest a b")).toBe(false);
  expect(cluster.out).toBe("a start: ok\na check: ok\nb start: FAILED\nb stop: ok\na stop: ok\n");
  cluster.running = { a: [{ node: "server7", promoted: false }] };
  expect(await cluster.run("configure rsctest a")).toBe(false);
  expect(cluster.err).toContain("a is running on server7");
});

test("validate-all passes the edited parameters to the agent, including those of a template", async () => {
  const cluster = await withResources();
  const given: string[] = [];
  const ports = cluster.ports();
  const validate: typeof ports.agents.validate = async (_agent, parameters) => {
    given.push(...[...parameters].map((pair) => pair.join("=")));
    return { exit: 6, text: "no" };
  };
  cluster.ports = () => ({ ...ports, agents: { ...ports.agents, validate } });
  const lines = [
    "rsc_template t IPaddr params ip=10.0.0.1 nic=eth0",
    "primitive c @t params nic=eth1",
  ];
  expect(await cluster.run("configure", ...lines, "validate-all c")).toBe(false);
  expect(given).toEqual(["ip=10.0.0.1", "nic=eth1"]);
});

test("a simulated state does not change the cluster", async () => {
  const cluster = await withResources();
  await cluster.run("configure monitor a 10s");
  cluster.writes = 0;
  const shell = cluster.shell();
  await shell.runLine("cib");
  await shell.runLine("cibstatus");
  for (const line of ["node server7 unclean", "op monitor a not_running server6", "quorum false"]) {
    expect(await shell.runLine(line)).toBe(true);
  }
  expect(cluster.commands).toEqual([
    '{"nodesFailed":["server7"]}',
    '{"operations":["a_monitor_10000@server6=7"]}',
    '{"quorum":"false"}',
  ]);
  await shell.runLine("show changed");
  expect(cluster.out).toContain("node server7 unclean\nop monitor a not_running server6\n");
  expect(await shell.runLine("op start a generic")).toBe(false);
  expect(cluster.writes).toBe(0);
});
