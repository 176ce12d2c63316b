/**
 * What `quorate remove server8` asks of the hosts, and when (lib/features/join/CHANGES.md). The simulator has no
 * corosync.conf to replace, so the hosts keep theirs in memory.
 */
import { expect, test } from "bun:test";
import { withoutHost } from "../../../../../lib/features/join/command/node-changes.ts";
import { makeChange } from "../../../../../lib/features/join/command/ring-configuration.ts";
import { CONF, dummy, SimulatedHost, UNFENCED } from "../../../support/simulated-host.ts";

const MAINTENANCE = "property maintenance-mode=true";

/** @param odd what server7 answers to some questions instead */
function open(odd = {}) {
  const host = new SimulatedHost([UNFENCED, dummy("db"), "location l db 5: server8"], { nodes: 3 });
  const { stage } = host;
  /** The steps that hosts have taken, with where db ran then. */
  const steps = new Set<string>();
  for (const sim of stage.world.nodes) {
    const state = {
      text: host.files.get(CONF),
      pending: undefined,
      ageMs: 0,
      isInUse: true,
      keys: {},
    };
    host.ring.addHost(sim.id, sim.name, ({ ask, change }) => {
      if (sim.name === "server7" && ask in odd) return odd[ask];
      if (ask === "configuration") return { ok: true, text: state.text };
      if (ask === "change") return { ok: true, text: JSON.stringify(state) };
      steps.add(ask === "apply" ? `apply with db on ${stage.hostsOf("db")}` : ask);
      if (ask === "leave") stage.world.terminate(sim);
      else if (ask === "apply") state.text = state.pending.after;
      else state.pending = ask === "stage" ? change : undefined;
      return { ok: true, text: "" };
    });
  }
  const configure = (line: string): void => {
    stage.configure(line);
    stage.pass(1);
  };
  return { host, steps, configure };
}

// After a whole removal, the command would edit root's keys on this machine.
const FULL = { stage: { ok: false, text: "its disk is full" } };

test("the checks come before any change, and --force accepts all but a second copy", async () => {
  const odd = { ...FULL };
  const { host, steps, configure } = open(odd);
  const exitOf = async (words: string) => (await host.type(`remove ${words}`)).exit;
  expect([await exitOf("server6"), await exitOf("server9")]).toEqual([64, 68]);
  odd.configuration = { ok: true, text: "totem {\n}" };
  expect(await exitOf("server8 --force")).toBe(78);
  delete odd.configuration;
  configure(MAINTENANCE);
  expect(await exitOf("server8 --force")).toBe(107);
  configure("property maintenance-mode=false symmetric-cluster=false");
  expect(await exitOf("server8")).toBe(107);
  expect([...steps]).toEqual([]);
  const { err } = await host.type("remove server8 --force");
  expect(err).toContain("nothing was changed, because of server7: its disk is full");
  expect([...steps]).toEqual(["stage", "forget"]);
});

function remove(host: SimulatedHost, mostMs?: number): Promise<void> {
  const before = host.files.get(CONF);
  const after = withoutHost({ path: CONF, text: before }, "server8");
  const change = {
    id: "1",
    what: "remove",
    nodes: ["server6", "server7"],
    before,
    after,
    removes: "server8",
  };
  return makeChange(host.session("remove"), change, { mostMs });
}

test("the file is replaced only when the node has stopped its services, and then the CIB forgets it", async () => {
  const { host, steps } = open();
  host.durations.set("stop db", 3);
  await remove(host);
  expect([...steps]).toEqual(["stage", "leave", "apply with db on server6", "forget"]);
  expect(await host.configuration()).not.toMatch(/^node .*server8/m);
});

test.each([
  ["db would stay active", ["stage"], {}, ({ configure }) => configure(MAINTENANCE)],
  [
    "server8 has not stopped",
    ["stage", "leave"],
    {},
    ({ host }) => host.durations.set("stop db", 15),
  ],
  [
    "taken back: server7 does not answer",
    ["stage", "drop", "forget"],
    { change: undefined },
    undefined,
  ],
])("no file is replaced: %s", async (text, expected, odd, prepare) => {
  const made = open(odd);
  prepare?.(made);
  await expect(remove(made.host, 2000)).rejects.toThrow(text);
  expect([...made.steps]).toEqual(expected);
});
