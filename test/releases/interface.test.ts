/** Programs that were written for a release keep working, as far as that shows without a cluster (test/releases/README.md). */
import { describe, expect, test } from "bun:test";
import { existsSync, readFileSync } from "node:fs";
import { statusOf } from "../../lib/adopt/checks.ts";
import { encodeAdoption } from "../../lib/adopt/messages.ts";
import {
  isPaused,
  pause,
  pauseRecord,
  resume,
  transientAttributes,
} from "../../lib/adopt/pause.ts";
import { runningServices } from "../../lib/adopt/running.ts";
import { child, idOf } from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { encodeInvitationMessage } from "../../lib/join/invitation.ts";
import { withSection } from "../../lib/pacemaker/cib/document.ts";
import { mayRun } from "../../lib/pacemaker/manager/activity.ts";
import { loadStored } from "../../lib/pacemaker/manager/cib/load.ts";
import { readChangeNote } from "../../lib/runtime/ring-change-note.ts";
import { encodeHostMessage } from "../../lib/wire/host-exchange.ts";
import { BINARY, ROOT } from "../e2e/hosts.ts";
import { isReleaseMissing, LATEST_RELEASE, RELEASES, releaseDirectory } from "./build.ts";
import { Facts, fixture, lostSinceReleases } from "./facts.ts";
import { observeInvocations, SAMPLE } from "./invocations.ts";
import { noteOutput } from "./shapes.ts";
import { CHANGE } from "./states.ts";
import { observeTables } from "./tables.ts";

const SLOW_MS = 240_000;
const sample = parseXml(readFileSync(SAMPLE, "utf8"));
const record = {
  services: runningServices(statusOf(sample, 0)),
  attributes: transientAttributes(sample),
};

test("all tools, options, subcommands, commands of crm and agents are still there", async () => {
  expect(lostSinceReleases("tables.txt", await observeTables(ROOT))).toEqual([]);
});

test(
  "commands end with the same codes, and print all members with the same types",
  () => {
    expect(lostSinceReleases("invocations.txt", observeInvocations(ROOT))).toEqual([]);
  },
  SLOW_MS,
);

test("a member that is gone or has another type is noticed", () => {
  const [before, after] = [new Facts(), new Facts()];
  noteOutput(before.about("tool"), '{"a":1,"b":[{"c":true}],"d":""}');
  noteOutput(after.about("tool"), '{"a":"1","b":[],"d":"","e":2}');
  expect(before.lostIn(after)).toEqual([
    "tool | . | lost: a:number",
    "tool | .b[] | lost: c:boolean",
  ]);
});

const withAdopt = RELEASES.filter((commit) => existsSync(fixture(commit, "paused.xml")));
test.each(withAdopt)("a change of the stack that %s has begun can be finished", (commit) => {
  const options = parseXml(readFileSync(fixture(commit, "paused.xml"), "utf8"));
  const paused = withSection(sample, "crm_config", () => options);
  expect(isPaused(paused)).toBe(true);
  // 0.1.0 counts connections as services, but began no change of a cluster that has any.
  const { services, ...rest } = pauseRecord(paused);
  const others = services.filter(({ resource }) => !["box-0", "far"].includes(resource));
  expect({ ...rest, services: others }).toEqual(record);
  expect(writeXml(resume(paused))).toBe(writeXml(sample));
});

const withStates = RELEASES.filter((commit) => existsSync(fixture(commit, "states")));
test.each(withStates)("what a manager of %s knew of nodes and changes is still known", (commit) => {
  const folder = fixture(commit, "states");
  const stored = loadStored(folder, (path) => (existsSync(path) ? readFileSync(path) : undefined));
  expect(stored).toMatchObject({ errors: [], managers: ["6", "7", "8"] });
  expect(`v1 ${stored.level}\n`).toBe(readFileSync(`${folder}/quorate.level`, "utf8"));
  expect(stored.identity.standing).toBe("edited");
  expect(readFileSync(`${folder}/quorate.seq`, "utf8")).toContain(stored.identity.id);
  const [far] = stored.remotes.children;
  expect([idOf(far), mayRun(child(far, "lrm"), "up")]).toEqual(["far", true]);
  expect(readChangeNote(`${folder}/corosync.conf`)).toEqual(CHANGE);
});

test("explain says what 2bc6a823 meant by verdicts, scores and the kinds of remedies", () => {
  const nodesOf = (name) => {
    const { stdout } = Bun.spawnSync([BINARY, "explain", name, "-x", SAMPLE, "--output-as=json"]);
    const [{ format, nodes }] = JSON.parse(stdout.toString());
    expect(format).toBe(1);
    return Object.fromEntries(nodes.map((node) => [node.node, node]));
  };
  const plain = nodesOf("plain");
  const cause = { kind: "location", constraint: "cli-ban-plain-on-n1" };
  expect(plain.n1.verdict).toEqual({ kind: "forbidden", by: [cause] });
  expect(plain.n1.reasons).toContainEqual({ cause, before: 0, after: -1000000, change: -1000000 });
  const command = `crm configure delete ${cause.constraint}`;
  expect(plain.n1.remedies).toEqual([
    { kind: "remove-constraint", constraint: cause.constraint, command },
  ]);
  expect(plain.n4).toMatchObject({
    verdict: { kind: "node", state: "standby" },
    remedies: [{ kind: "node", action: "online" }],
  });
  expect(nodesOf("off").n1).toMatchObject({
    decision: { kind: "held" },
    verdict: { kind: "forbidden", by: [{ kind: "next-role", role: "Stopped" }] },
    remedies: [{ kind: "start-it" }],
  });
});

describe.skipIf(isReleaseMissing("the latest release as a reader"))("the latest release", () => {
  test(
    "reads what this version sends, and the record of adopt",
    async () => {
      const old = (path) => import(`${releaseDirectory(LATEST_RELEASE)}/lib/${path}.ts`);
      const question = { id: "q", to: ["n2"], question: { ask: "configuration" } };
      const refusal = { id: "q", answer: { node: "n2", ok: false, text: "why" } };
      const { decodeHostMessage } = await old("wire/host-exchange");
      for (const message of [question, refusal]) {
        expect(decodeHostMessage(encodeHostMessage(message))).toMatchObject(message);
      }
      const request = { kind: "request", request: { name: "n3", networks: [] } };
      const { decodeInvitationMessage } = await old("join/invitation");
      expect(decodeInvitationMessage(encodeInvitationMessage(request))).toMatchObject(request);
      const end = { kind: "end", isDone: false, text: "why" };
      expect((await old("adopt/messages")).decodeAdoption(encodeAdoption(end))).toEqual(end);
      const withBoots = { ...record, boots: [{ node: "n1", bootId: "b" }] };
      expect((await old("adopt/pause")).pauseRecord(pause(sample, withBoots))).toMatchObject(
        record,
      );
    },
    SLOW_MS,
  );
});
