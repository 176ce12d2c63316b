/** The client of the quorum device as a core: between a votequorum and a server that the tests play. */

import { describe, expect, test } from "bun:test";
import type { QdeviceSettings } from "../../../../lib/qdevice/client/api.ts";
import { commandWords } from "../../../../lib/qdevice/client/heuristics.ts";
import { answerTool } from "../../../../lib/qdevice/client/status.ts";
import type { QnetdMessage, QnetdMessageType } from "../../../../lib/wire/qnetd.ts";
import { FIRST, NET, Scene, SECOND, settingsOf } from "./scene.ts";

const typesOf = (messages: readonly QnetdMessage[]): readonly QnetdMessageType[] =>
  messages.map(({ type }) => type);

test("a session begins like that of the original", () => {
  const messages = new Scene().connect().sent();
  expect(typesOf(messages)).toEqual([
    "preinit",
    "init",
    "set-option",
    "node-list",
    "echo-request",
    "node-list",
  ]);
  expect(messages[1]).toMatchObject({ nodeId: 6, algorithm: "ffsplit", heartbeatMs: 8000 });
  expect(messages.at(-1)).toMatchObject({ listType: "membership", ringId: FIRST });
});

test("a lost vote is confirmed only when votequorum knows", () => {
  const scene = new Scene().connect();
  scene.decide("ack");
  expect(scene.polls()).toEqual(["vote 9"]);
  scene.post({ kind: "poll-answered" });
  expect(typesOf(scene.sent())).toEqual(["vote-info-reply"]);
  scene.decide("nack", FIRST, 2);
  expect(typesOf(scene.sent())).toEqual([]);
  scene.post({ kind: "poll-answered" });
  expect(scene.sent()).toMatchObject([{ type: "vote-info-reply", seq: 2 }]);
});

test("the vote for the last ring is repeated until the server has decided about the new one", () => {
  const scene = new Scene().connect();
  scene.decide("ack");
  scene.post({ kind: "poll-answered" });
  scene.post({ kind: "ring", ringId: SECOND, members: [6] });
  scene.did();
  scene.pass(4000);
  expect(new Set(scene.polls())).toEqual(new Set(["vote 9"]));
  scene.decide("ack", FIRST, 2);
  expect(scene.polls()).toEqual([]);
  scene.decide("ack", SECOND, 3);
  expect(scene.polls()).toEqual(["vote 13"]);
});

test("without answers of the server, the vote is not repeated, and withdrawn after a heartbeat", () => {
  const scene = new Scene().connect();
  scene.decide("ack");
  scene.post({ kind: "poll-answered" });
  scene.pass(1000);
  scene.did();
  scene.pass(6000, { corosync: true, server: false });
  expect(scene.polls()).toEqual([]);
  scene.pass(4000, { corosync: true, server: false });
  expect(scene.polls()[0]).toBe("none 9");
});

test("if corosync does not answer, the server is left, so that others can get the vote", () => {
  const scene = new Scene().connect();
  scene.decide("ack");
  scene.did();
  scene.pass(7000, { corosync: false, server: true });
  const effects = scene.did();
  expect(effects.filter(({ kind }) => kind === "disconnect").length).toBe(1);
  expect(effects.filter(({ kind }) => kind === "poll")).toEqual([]);
  scene.post({ kind: "poll-answered" });
  expect(scene.polls()).toEqual(["none 9"]);
});

test("a reload ends the session only if the server has to know about the change", () => {
  const scene = new Scene().connect();
  scene.decide("ack");
  scene.did();
  const reload = (device: string) => {
    scene.post({ kind: "configure", settings: settingsOf(device) as QdeviceSettings });
    return scene.did().some(({ kind }) => kind === "disconnect");
  };
  expect(reload(HEURISTICS)).toBeFalse();
  expect(reload("net {\n host: qnetd\n tie_breaker: highest\n }")).toBeTrue();
});

test("after a reload with a shorter timeout, the next tick already follows that", () => {
  const scene = new Scene().connect();
  scene.post({
    kind: "configure",
    settings: settingsOf(`timeout: 1250\n${NET}`) as QdeviceSettings,
  });
  scene.did();
  scene.post({ kind: "poll-answered" });
  scene.pass(250);
  expect(scene.polls()).toEqual(["none 9"]);
});

test("a refused connection is tried again after a second or two", () => {
  const scene = new Scene();
  scene.post({ kind: "start" });
  scene.post({ kind: "server-gone", reason: "Connection refused" });
  scene.did();
  scene.pass(2000);
  expect(scene.did().some(({ kind }) => kind === "connect")).toBeTrue();
});

describe("encryption", () => {
  const answer = (tls: string, server: "no" | "yes" | "required", hasCertificate: boolean) => {
    const scene = new Scene(`net {\n host: qnetd\n tls: ${tls}\n }`, hasCertificate);
    scene.post({ kind: "start" });
    scene.post({ kind: "server-connected" });
    scene.did();
    scene.serve({ type: "preinit-reply", seq: 1, tls: server });
    const kinds = scene.did().map(({ kind }) => kind);
    if (kinds.includes("start-tls")) return "encrypted";
    return kinds.includes("disconnect") ? "refused" : "plain";
  };

  test.each([
    ["off", "no", true, "plain"],
    ["off", "yes", true, "plain"],
    ["off", "required", true, "refused"],
    ["on", "no", true, "plain"],
    ["on", "yes", true, "encrypted"],
    ["on", "yes", false, "plain"],
    ["on", "required", true, "encrypted"],
    ["on", "required", false, "refused"],
    ["required", "no", true, "refused"],
    ["required", "yes", true, "encrypted"],
    ["required", "yes", false, "refused"],
  ] as const)("tls %s, server %s, certificate %p: %s", (tls, server, certificate, result) => {
    expect(answer(tls, server, certificate)).toBe(result);
  });
});

const HEURISTICS = `${NET}\n heuristics {\n mode: on\n exec_ping: /bin/ping -c 1 "10.0.0.1"\n }`;

test("the server gets to know a ring with the result of the heuristics, and later changes", () => {
  const scene = new Scene(HEURISTICS).connect();
  const run = scene.did().find((effect) => effect.kind === "run-heuristics");
  expect(run).toMatchObject({ timeoutMs: 15_000 });
  scene.post({ kind: "heuristics-done", run: 1, result: "pass" });
  expect(scene.sent()).toMatchObject([{ listType: "membership", heuristics: "pass" }]);
  const status = (line) => answerTool(scene.core, line, String).answer;
  expect(status("status ")).toContain("Heuristics result:\tPass\n");
  expect(status("status verbose ")).toContain("Heuristics result:\tPass (regular: ");
  scene.pass(30_000);
  scene.post({ kind: "heuristics-done", run: 2, result: "fail" });
  expect(scene.sent().at(-1)).toMatchObject({ type: "heuristics-change", heuristics: "fail" });
});

test("a command of the heuristics is divided into words as a shell does", () => {
  expect(commandWords('/bin/test "a b"c \\"x\\ y  z')).toEqual(["/bin/test", "a bc", '"x y', "z"]);
});

describe("settings that cannot work are refused", () => {
  test.each([
    ["no host", "", /Qdevice net daemon address is not defined/],
    ["ffsplit with several votes", `votes: 2\n ${NET}`, /50:50 split algorithm works only if/],
  ])("%s", (_, device, text) => {
    expect(settingsOf(device)).toMatch(text);
  });
});

describe("entries of corosync.conf", () => {
  const net = (entry) => `net {\n host: qnetd\n ${entry}\n }`;

  test("timeout, algorithm, tie_breaker and keep_active_partition_tie_breaker go to the server", () => {
    const told = (device) => new Scene(device).connect().sent().slice(1, 3);
    const [init, option] = told(NET);
    const entries = "algorithm: lms\n tie_breaker: 7";
    const [own] = told(`timeout: 5000\n ${net(entries)}`);
    expect([init, own]).toMatchObject([
      { heartbeatMs: 8000, algorithm: "ffsplit", tieBreaker: "lowest" },
      { heartbeatMs: 4000, algorithm: "lms", tieBreaker: 7 },
    ]);
    const [, other] = told(net("keep_active_partition_tie_breaker: off"));
    expect([option.keepActivePartition, other.keepActivePartition]).toEqual([true, false]);
  });

  test("connect_timeout ends an attempt to connect", () => {
    const scene = new Scene(net("connect_timeout: 1500"));
    scene.post({ kind: "start" });
    const givesUpWithin = (ms) => {
      scene.pass(ms);
      return scene.did().some(({ kind }) => kind === "disconnect");
    };
    expect([givesUpWithin(1400), givesUpWithin(200)]).toEqual([false, true]);
  });

  test("mode, sync_timeout, interval and timeout of the heuristics time their runs", () => {
    const entries = "exec_a: /bin/true\n sync_timeout: 1100\n interval: 1200\n timeout: 1300";
    const runs = (mode) => {
      const scene = new Scene(`${NET}\n heuristics {\n mode: ${mode}\n ${entries}\n }`).connect();
      scene.post({ kind: "heuristics-done", run: 1, result: "pass" });
      scene.pass(1250);
      return scene.did().flatMap((e) => (e.kind === "run-heuristics" ? e.timeoutMs : []));
    };
    expect(["off", "sync", "on"].map(runs)).toEqual([[], [1100], [1100, 1300]]);
  });
});

test("the server hears of each new version of corosync.conf", () => {
  const scene = new Scene().connect();
  scene.did();
  const settings = { ...scene.core.settings, configVersion: 4n };
  for (const _ of "12") scene.post({ kind: "configure", settings });
  expect(scene.sent()).toMatchObject([{ listType: "changed", configVersion: 4n }]);
});

test("a node that the server does not list says so, until it gets the vote", () => {
  const scene = new Scene().connect();
  const notes = () => scene.did().filter(({ kind }) => kind === "note-unlisted");
  const status = () => answerTool(scene.core, "status", String).answer;
  scene.serve({ type: "vote-info", seq: 1, vote: "nack", ringId: FIRST, error: 18 });
  expect(notes()).toMatchObject([{ isUnlisted: true }]);
  expect(status()).toMatch(/Refused:.*does not list this node.*--forget -c lab" on qnetd/);
  scene.serve({ type: "node-list-reply", seq: 4, vote: "ack", ringId: FIRST });
  expect(notes()).toMatchObject([{ isUnlisted: false }]);
  expect(status()).not.toContain("Refused");
});
