/** --max-outage never passes a service that stays down or was not simulated, and each form of the report says what it does not know. */
import { expect, setDefaultTimeout, test } from "bun:test";
import rehearseTool from "../../../../cmd/quorate/rehearse.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { MemoryHost } from "../../support/memory-session.ts";
import { THREE_NODES } from "./clusters.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const WEB = "primitive web ocf:heartbeat:Dummy op monitor interval=5s";
const STOPPED = `${WEB} meta target-role=Stopped`;
const GUARD = "location guard web rule -inf: not_defined rack";

function rehearse(text: string, words: string, change = "") {
  const host = new MemoryHost();
  host.env["OCF_ROOT"] = "/nonexistent";
  host.files.set("c", `${THREE_NODES}${text}\n`);
  host.files.set("change", `${change}\n`);
  return host.run(rehearseTool, "-x", "c", ...words.split(" "));
}

test.each([GUARD, STOPPED])(
  "a change that stops a service is worse, and too long: %s",
  async (change) => {
    const words = "--faults=service --change=change --max-outage=60s";
    const { exit, out, err } = await rehearse(WEB, words, change);
    expect(exit).toBe(1);
    expect(out).toContain("worse: web, without any failure: runs → does not run");
    expect(out).not.toMatch(/better|No service was down/);
    expect(err).toContain("too long: web does not run");
  },
);

test("a change that deletes a service is worse, and too long", async () => {
  const words = "--faults=service --change=change --max-outage=60s";
  const { exit, out, err } = await rehearse(WEB, words, "delete web");
  expect(exit).toBe(1);
  expect(out).toContain("worse: web, without any failure: runs → is not configured");
  expect(err).toContain(
    "too long: web is not configured, even without a failure: the change deletes it",
  );
});

test("a change that lets a service run twice says so first", async () => {
  const change = "property stonith-enabled=false no-quorum-policy=ignore";
  const { out } = await rehearse(WEB, "--faults=network --change=change", change);
  expect(out).toStartWith("What the change does:\n  worse: web runs on two nodes after ");
});

test("a service that may not be promoted breaks its limit", async () => {
  const text =
    "primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true target-role=Unpromoted";
  const { exit, out, err } = await rehearse(
    text,
    "--faults=service --minutes=0 --max-outage=db=60s",
  );
  expect(exit).toBe(1);
  expect(err).toContain("too long: db has no primary");
  expect(out).not.toContain("never gets a primary");
});

test("--minutes keeps every trial that has run", async () => {
  const text = `${WEB}\nlocation pin web rule -inf: #uname ne gamma`;
  const { exit, err } = await rehearse(text, "--faults=power --minutes=0 --max-outage=web=60s");
  expect(exit).toBe(1);
  expect(err).toContain("web does not come back after gamma loses power");
});

test("a service that was stopped on purpose breaks only a limit of its own", async () => {
  const exitWith = async (limit: string) =>
    (await rehearse(STOPPED, `--faults=service --max-outage=${limit}`)).exit;
  expect([await exitWith("60s"), await exitWith("web=60s")]).toEqual([0, 1]);
});

test("a service without a verdict breaks a limit, gets no advice, and is named in each form", async () => {
  const text = `${WEB}\n${GUARD}\nprimitive probe ocf:site:Probe op monitor interval=5s`;
  const words = "--faults=service --minutes=1 --max-outage=60s --output-as=";
  const [plain, json, html] = [
    await rehearse(text, `${words}text`),
    await rehearse(text, `${words}json`),
    await rehearse(text, `${words}html`),
  ];
  expect([plain.exit, json.exit, html.exit]).toEqual([1, 1, 1]);
  expect(plain.err).toContain("no verdict: web: its rules test rack");
  expect(plain.out).not.toMatch(/never runs|Nothing in the configuration|^web +–/m);
  const report = JSON.parse(json.out);
  expect(report).toMatchObject({
    neverStarted: [],
    unsimulated: [{ service: "web" }],
    beyond: [{ service: "web", fault: "" }],
  });
  expect(report.assumptions.map(({ id }) => id)).toEqual([
    "times",
    "fencing-switch",
    "boot",
    "ring",
  ]);
  expect(html.out).toContain("<h1>There is no verdict on web.</h1>");
  for (const { out } of [plain, html])
    expect(out).toMatch(/Assumptions.*Fencing with power works/s);
});

test("a rehearsal that its budget cuts short says what it has not tried, and does not pass", async () => {
  const late = (words: string) => {
    const host = new MemoryHost();
    Object.defineProperty(host, "nowMs", {
      get: (
        (ms) => () =>
          (ms += 1000)
      )(host.nowMs),
    });
    host.env["OCF_ROOT"] = "/nonexistent";
    host.files.set("c", `${THREE_NODES}${WEB}\n`);
    host.files.set("change", "rsc_defaults resource-stickiness=1\n");
    return host.run(rehearseTool, "-x", "c", "--faults=service,power,all", "--budget=1s", words);
  };
  const text = await late("--max-outage=60s");
  expect(text.exit).toBe(124);
  expect(text.out).toContain("Incomplete: ");
  expect(text.out).toContain("Not tried: power cut: alpha, beta and gamma\n");
  const { cutShort } = JSON.parse((await late("--output-as=json")).out);
  expect(cutShort.neverTried).toEqual({ power: ["alpha", "beta", "gamma"], all: [""] });
  expect((await late("--output-as=html")).out).toContain("This rehearsal was cut short");
  expect((await late("--max-outage=1ms")).exit).toBe(1);
  expect((await late("--change=change")).out).toContain("What the change does:\n  Unknown: ");
});

test("a budget that is enough changes nothing", async () => {
  const plain = await rehearse(WEB, "--faults=service");
  expect(await rehearse(WEB, "--faults=service --budget=1h")).toEqual(plain);
  expect((await rehearse(WEB, "--budget=soon")).exit).toBe(64);
});
