/** The details of resources, nodes and tickets, the commands that they offer, and the plans of these commands. */
import { expect, test } from "bun:test";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import { WebBackend } from "../../../../../lib/features/web/backend/backend.ts";
import type { WebAnswer, WebRequest } from "../../../../../lib/features/web/messages.ts";
import { IpcError } from "../../../../../lib/wire/ipc/transport.ts";
import { MemorySession } from "../../../../reference/crm-runner.ts";
import { cluster } from "../../../pacemaker/scheduler/notation.ts";
import { expectDescribed } from "./described.ts";

const CIB = "/memory/cib.xml";
const USUAL = `nodes one two
set stonith-enabled=true
defaults resource-stickiness=10
primitive power stonith:fence_x params pcmk_host_list="one far"
primitive ip ocf:pacemaker:Dummy
primitive web ocf:pacemaker:Dummy description=Shop params passwd=hunter-two url=https://me:hunter-two@db/ op monitor interval=10s
primitive geo ocf:pacemaker:Dummy
group site ip web
tag all-web web
location by-group site 5: one
location by-tag all-web 5: one
location by-pattern /^si/ 5: one
location other geo 5: two
rsc_ticket needs east: geo loss-policy=fence
attr one rack=7
transient one db_password=hunter-two
run power two
run ip one
run web one`;

/** Returns the API of the usual cluster with these lines added. */
function open(...lines: readonly string[]) {
  const memory = new MemorySession();
  memory.files.set(CIB, writeXml(cluster([USUAL, ...lines].join("\n")).root));
  const ipc = { connect: () => Promise.reject(new IpcError("refused", "there are no daemons")) };
  const ask = async (route: WebRequest["route"], name = "", body?: unknown) => {
    const { promise, resolve } = Promise.withResolvers<WebAnswer>();
    const backend = new WebBackend(
      { ...memory.session(), ipc },
      (one) => "id" in one && resolve(one),
    );
    await backend.receive({ id: 1, route, names: { name }, query: {}, body, accept: "" });
    const { status, body: text } = await promise;
    if (status === 200) expectDescribed(route, JSON.parse(text));
    return { status, ...JSON.parse(text) };
  };
  return {
    ask,
    memory,
    preview: (command: string) => ask("preview", "", { command }),
    run: (command: string, plan?: string) => ask("run", "", { command, ...(plan && { plan }) }),
  };
}

test("a resource has its settings, tags and all constraints that apply to it, but no password", async () => {
  const { ask } = open();
  const web = await ask("resourceDetails", "web");
  expect(web).toMatchObject({
    agent: "ocf:pacemaker:Dummy",
    description: "Shop",
    within: ["site"],
    tags: ["all-web"],
    operations: [{ name: "monitor", settings: [{ name: "interval", value: "10s" }] }],
    constraints: [{ id: "by-group" }, { id: "by-tag" }, { id: "by-pattern" }],
  });
  const node = await ask("nodeDetails", "one");
  expect(node.attributes).toEqual([
    { name: "rack", value: "7" },
    { name: "db_password", value: "******", limit: "reboot" },
  ]);
  expect(JSON.stringify([web, node])).not.toContain("hunter-two");
  expect((await ask("resourceDetails", "needs")).status).toBe(404);
  expect((await ask("nodeDetails", "three")).status).toBe(404);
});

test("a setting is taken back where it was made", async () => {
  const { ask, run } = open();
  const offered = async (id: string) => (await ask("resourceDetails", id)).commands;
  expect(await offered("web")).toEqual([
    "crm resource stop web",
    "crm resource restart web",
    "crm resource unmanage web",
    "crm maintenance on web",
  ]);
  await run("crm resource stop web");
  expect(await offered("site")).toContain("crm resource start web");
  await run("crm resource start web");
  await run("crm resource unmanage site");
  expect(await offered("web")).toEqual(["crm resource manage site", "crm maintenance on web"]);
  await run("crm maintenance on site");
  expect(await offered("web")).toEqual(["crm resource manage site", "crm maintenance off site"]);
});

test("a plan names the members that a command for their group leaves out", async () => {
  const { preview, run } = open();
  await run("crm resource stop web");
  expect((await preview("crm resource start site")).notes.at(-1)).toStartWith(
    "web keeps its own target-role=Stopped",
  );
});

test("plans of commands that call other tools change nothing", async () => {
  const { preview, memory } = open("transient two standby=on");
  const before = [...memory.files];
  const grant = await preview("crm site ticket grant east");
  expect(grant.headline).toBe("geo starts, and nothing is interrupted.");
  expect(grant.dangers[0]).toContain("run twice");
  expect((await preview("crm maintenance on")).notes[0]).toContain("Monitoring ends");
  expect((await preview("crm node standby one reboot")).headline).toContain("stop on one");
  expect([...memory.files]).toEqual(before);
});

test("a ticket offers what fits its state, and booth's are neither granted nor revoked", async () => {
  const { ask, run, preview, memory } = open();
  const verbs = async () =>
    (await ask("cluster")).tickets[0].commands.map((command: string) => command.split(" ")[3]);
  expect((await ask("cluster")).tickets[0].dependents).toEqual([
    { id: "geo", lossPolicy: "fence" },
  ]);
  expect(await verbs()).toEqual(["grant"]);
  await run("crm site ticket grant east");
  expect(await verbs()).toEqual(["standby", "revoke"]);
  expect((await preview("crm site ticket revoke east")).dangers[0]).toContain("can fence nodes");
  const cib = memory.files.get(CIB) ?? "";
  memory.files.set(CIB, cib.replace("<ticket_state ", '<ticket_state owner="1" '));
  expect(await verbs()).toEqual(["standby"]);
});

test("the plan for fencing says what moves, and if no device can do it", async () => {
  const { preview } = open("primitive far ocf:pacemaker:remote", "run far two");
  const one = await preview("crm node fence one");
  expect([one.headline, one.dangers.length]).toEqual([
    expect.stringMatching(/^one is fenced\. .*web/),
    1,
  ]);
  expect((await preview("crm node fence two")).dangers[1]).toContain("two cannot be fenced");
  expect((await preview("crm node fence far")).headline).toStartWith("far is fenced.");
});

test("a command is refused if its plan no longer applies, and a failure is no success", async () => {
  const { preview, run, memory } = open();
  const { id } = await preview("crm resource stop ip");
  await memory.run(["configure", "colocation", "near", "inf:", "power", "ip"], "");
  await memory.run(["resource", "stop", "web"], "");
  expect((await run("crm resource stop ip", id)).status).toBe(409);
  const now = await preview("crm resource stop ip");
  expect((await run("crm resource stop ip", now.id)).status).toBe(200);
  expect(await run("crm resource stop nobody")).toMatchObject({
    status: 422,
    exit: 1,
    error: expect.stringContaining("nobody"),
  });
});
