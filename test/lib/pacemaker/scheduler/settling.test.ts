/** Configurations in which every plan could undo the one before: each comes to rest, and in the right state. */
import { expect, test } from "bun:test";
import { schedule } from "../../../../lib/pacemaker/scheduler/schedule.ts";
import { leavesOf } from "../../../../lib/pacemaker/status/tree.ts";
import { tryOut } from "../../../fuzz/plans/carry-out.ts";
import { cluster } from "./notation.ts";
import { NOW } from "./support.ts";

/** Carries out plans until nothing is left to do. Returns what runs where then. */
function atRest(text: string): string {
  const { fault, detail, status } = tryOut(cluster(text).root);
  if (status === undefined) throw new Error(`${fault}: ${detail}`);
  const leaves = status.resources.flatMap((rsc) => [...leavesOf(rsc)]);
  const running = leaves.flatMap(({ name, active }) => active.map((on) => `${name}@${on.name}`));
  return running.sort().join(" ");
}

function clones(nodes: string, copies: number, score: string): string {
  return `nodes ${nodes}
primitive A Dummy
primitive B Dummy
clone As A meta clone-max=${copies}
clone Bs B meta interleave=true
colocation apart ${score}: Bs As`;
}

test("an interleaved clone stays stopped if what it must avoid runs everywhere", () => {
  expect(atRest(clones("a b", 2, "-inf"))).toBe("A@a A@b");
});

test("an interleaved clone runs only on the nodes that the other one leaves free", () => {
  expect(atRest(clones("a b c", 2, "-inf"))).toBe("A@a A@b B@c");
});

test("an interleaved clone that only prefers to be elsewhere goes to the node that is free", () => {
  const text = clones("a b c", 2, "-100").replace("interleave", "clone-max=1 interleave");
  expect(atRest(`${text}\nlocation l Bs 10: b\nlocation m Bs 20: a\nlocation n As -inf: c`)).toBe(
    "A@a A@b B@c",
  );
});

test("a clone stays stopped if a bundle that it must avoid runs everywhere", () => {
  const text = `nodes a b
bundle W podman image=w replicas=2
primitive B Dummy
clone Bs B
colocation apart -inf: Bs W`;
  expect(atRest(text)).toBe("W-podman-0@a W-podman-1@b");
});

test.each([false, true])(
  "what is ordered after an interleaved clone does not restart for an instance without a partner (notify=%p)",
  (notify) => {
    const text = `nodes a b
primitive A Dummy
primitive B Dummy
primitive C Dummy
clone As A meta interleave=true notify=${notify}
clone Bs B meta interleave=true notify=${notify}
location l As -inf: b
location m C 100: b
order o1 Mandatory: As Bs
order o2 Mandatory: Bs C`;
    expect(atRest(text)).toBe("A@a B@a C@b");
  },
);

/** Returns interleaved clones that start in alphabetical order, and the plain clone Zs after them, defined in the given sequence. */
function chain(sequence: string): string {
  const names = [...sequence];
  const define = (name: string): string =>
    `primitive ${name} Dummy\nclone ${name}s ${name} meta interleave=${name !== "Z"}`;
  const sorted = names.toSorted();
  const orders = sorted.slice(1).map((name, i) => `order o${i} Mandatory: ${sorted[i]}s ${name}s`);
  return ["nodes a b", ...names.map(define), ...orders].join("\n");
}

test.each(["ABZ", "ZBA", "BZA", "ABCZ", "ZCBA", "BACZ", "CABZ", "ACBZ", "ABCDZ"])(
  "a clone does not restart for an instance without a partner, whatever is defined first (%s)",
  (sequence) => {
    const onFirstNode = [...sequence].sort().map((name) => `${name}@a`);
    expect(atRest(`${chain(sequence)}\nlocation l As -inf: b`)).toBe(
      `${onFirstNode.join(" ")} Z@b`,
    );
  },
);

test.each([
  ["starts an instance", "run A a\nrun A b"],
  ["restarts one instance and has no partner for the other", "location l As -inf: b"],
])("a clone restarts after an interleaved clone that %s", (_, rest) => {
  const text = `${chain("ABZ")}\n${rest}\nrun B a\nrun Z a\nrun Z b`;
  const { synapses } = schedule(cluster(text), NOW).graph;
  expect(synapses.map(({ actions }) => actions[0].operationKey)).toContain("Zs_stop_0");
});

test("two clones that must not be unpromoted on one node start one after the other", () => {
  const text = `nodes a
primitive A ocf:pacemaker:Stateful
primitive B ocf:pacemaker:Stateful
clone As A meta promotable=true
clone Bs B meta promotable=true
transient a master-A=10 master-B=10
colocation apart -inf: Bs:Unpromoted As:Unpromoted`;
  expect(atRest(text)).toBe("A@a B@a");
});

const BUNDLE = `primitive web Dummy
bundle w podman image=x replicas=1 network control-port=3121 primitive web`;
const BUNDLE_RUNS = "w-0@a w-podman-0@a web@w-0";

test("a colocation of a bundle with its own content has no effect", () => {
  expect(atRest(`nodes a\n${BUNDLE}\ncolocation c inf: w web`)).toBe(BUNDLE_RUNS);
});

test.each(["state b standby", "set stop-orphan-resources=false\nlocation l w -inf: b"])(
  "a history from before a resource was put into a bundle does not hide it there: %j",
  (line) => {
    expect(atRest(`nodes a b\n${BUNDLE}\n${line}`)).toBe(BUNDLE_RUNS);
  },
);

test("an unmanaged resource that has failed does not keep restarting its container", () => {
  const text = `nodes a
primitive C Dummy
primitive R Dummy op monitor interval=10s meta container=C is-managed=false
run C a
run R a
op R_monitor_10000@a=1`;
  expect(atRest(text)).toBe("C@a R@a");
});

test("a stop that has failed in a container restarts the container once", () => {
  const text = `nodes a
primitive C Dummy
primitive R Dummy meta container=C target-role=Stopped
run C a
run R a
op R_stop_0@a=1`;
  expect(tryOut(cluster(text).root)).toMatchObject({
    rounds: 1,
    detail: expect.stringContaining("C_stop_0@a"),
  });
  expect(atRest(text)).toBe("C@a");
});

test("a guest whose connection has failed to stop stays on its next host", () => {
  const text = `nodes a b
primitive C Dummy meta remote-node=g
primitive R Dummy
location moves C -inf: a
location inside R inf: g
run C a
removed g ocf:pacemaker:remote a
op g_stop_0@a=1`;
  expect(atRest(text)).toBe("C@b R@g g@b");
});

test("so does a container that has stopped in the very second of that failure", () => {
  const text = `nodes a b
primitive web Dummy
bundle w podman image=x replicas=1 network control-port=3121 primitive web
location moves w -inf: a
removed w-0 ocf:pacemaker:remote a
removed w-podman-0 ocf:heartbeat:podman a
op w-0_stop_0@a=1
op w-podman-0_stop_0@a=0`;
  expect(atRest(text)).toBe("w-0@b w-podman-0@b web@w-0");
});

test("without fencing, what runs on a guest is known even if the guest's resource reports a promotion", () => {
  const text = `nodes a
property stonith-enabled=false
primitive C Dummy meta remote-node=g is-managed=false
primitive R Dummy
location inside R inf: g
op C_monitor_0@a=8
removed g ocf:pacemaker:remote a`;
  expect(atRest(text)).toBe("C@a R@g g@a");
});

test("a member is stopped under the name that it runs with, if an init script makes its clone anonymous", () => {
  const text = `nodes a b
primitive A Dummy
primitive L lsb:any
group G A L
clone Gs G meta globally-unique=true clone-node-max=1 target-role=Stopped
run A:0 a
run A:0 b`;
  expect(tryOut(cluster(text).root).rounds).toBe(1);
  expect(atRest(text)).toBe("");
});

test("an instance that a rule has put on a bundle's node stays there", () => {
  const text = `nodes a
primitive S ocf:pacemaker:Stateful
clone Ss S meta promotable=true clone-max=3
primitive web Dummy
bundle w podman image=x replicas=1 network control-port=3121 primitive web
location here Ss rule 0: #kind ne remote
transient a master-S=10`;
  expect(atRest(text)).toContain("S@a S@w-0");
});
