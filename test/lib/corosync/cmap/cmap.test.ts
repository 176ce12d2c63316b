import { describe, expect, test } from "bun:test";
import { CmapService } from "../../../../lib/corosync/cmap/service.ts";
import type { CmapValue } from "../../../../lib/wire/cmap.ts";
import { readHeader } from "../../../../lib/wire/fields.ts";
import { CsError } from "../../../../lib/wire/ipc/cs-error.ts";
import {
  type CmapRequest,
  CmapTrack,
  decodeCmapEvent,
  decodeCmapGet,
  decodeCmapHandle,
  decodeCmapIterated,
  encodeCmapRequest,
} from "../../../../lib/wire/ipc/services-cmap.ts";

const u32 = (value: number): CmapValue => ({ type: "u32", value });

function ask(service: CmapService, request: CmapRequest, client = 1) {
  const effects = service.request(client, encodeCmapRequest(request));
  const [answer, ...events] = effects;
  if (answer?.kind !== "respond") throw new Error("no answer");
  return { message: answer.message, error: readHeader(answer.message).error, events };
}

describe("the configuration map", () => {
  test("warns that an entry of corosync.conf has no effect when it is set here", () => {
    const warns = (key: string) =>
      ask(new CmapService(), { op: "set", key, value: u32(1) }).events.some(
        (e) => e.kind === "log",
      );
    const idle = ["totem.token", "quorum.expected_votes", "logging.to_syslog"];
    const others = ["logging.debug", "quorum.cancel_wait_for_all", "totem.version", "a.key"];
    expect([...idle, ...others].filter(warns)).toEqual(idle);
  });

  test("sets, gets, adjusts, deletes", () => {
    const service = new CmapService();
    expect(ask(service, { op: "set", key: "a.key", value: u32(5) }).error).toBe(CsError.ok);
    expect(
      decodeCmapGet(ask(service, { op: "get", key: "a.key", bufferBytes: 0 }).message),
    ).toMatchObject({
      lengthBytes: 4,
      value: undefined,
    });
    expect(ask(service, { op: "adjust", key: "a.key", step: -6 }).error).toBe(CsError.ok);
    const got = decodeCmapGet(ask(service, { op: "get", key: "a.key", bufferBytes: 4 }).message);
    expect(got.value).toEqual(u32(0xffffffff));
    expect(ask(service, { op: "delete", key: "a.key" }).error).toBe(CsError.ok);
    expect(ask(service, { op: "get", key: "a.key", bufferBytes: 0 }).error).toBe(CsError.notExist);
    expect(ask(service, { op: "delete", key: "a.key" }).error).toBe(CsError.notExist);
  });

  test("refuses names that are too short or invalid, and keys that belong to the daemon", () => {
    const service = new CmapService();
    const error = (key: string) => ask(service, { op: "set", key, value: u32(1) }).error;
    expect(error("ab")).toBe(CsError.nameTooLong);
    expect(error("a b c")).toBe(CsError.nameTooLong);
    expect(error("totem.version")).toBe(CsError.access);
    expect(error("nodelist.node.0.nodeid")).toBe(CsError.access);
    expect(error("runtime.config.totem.token")).toBe(CsError.access);
    expect(error("uidgid.gid.105")).toBe(CsError.ok);
  });

  test("a buffer that is too small is an error", () => {
    const service = new CmapService();
    service.put("a.key", { type: "string", value: "long text" });
    const { error } = ask(service, { op: "get", key: "a.key", bufferBytes: 3 });
    expect(error).toBe(CsError.invalidParameter);
  });

  test("iterates in byte order, even if keys are deleted in the meantime", () => {
    const service = new CmapService();
    for (const key of ["b.two", "a.one", "b.one", "c.one"]) service.put(key, u32(1));
    const { handle } = decodeCmapHandle(ask(service, { op: "iterate", prefix: "b." }).message);
    const next = () => decodeCmapIterated(ask(service, { op: "iterate-next", handle }).message);
    expect(next().key).toBe("b.one");
    service.remove("b.two");
    expect(next().error).toBe(CsError.noSections);
    expect(ask(service, { op: "iterate-end", handle }, 2).error).toBe(CsError.badHandle);
    expect(ask(service, { op: "iterate-end", handle }).error).toBe(CsError.ok);
  });

  test("notifies trackers of what has changed, and only of that", () => {
    const service = new CmapService();
    const bits = CmapTrack.add | CmapTrack.modify | CmapTrack.delete | CmapTrack.prefix;
    const { handle } = decodeCmapHandle(
      ask(service, { op: "track", key: "a.", bits, cookie: 7n }, 3).message,
    );
    const events = [
      ...service.put("a.key", u32(1)),
      ...service.put("a.key", u32(1)),
      ...service.put("other.key", u32(1)),
      ...service.put("a.key", u32(2)),
      ...service.remove("a.key"),
    ].map((e) => (e.kind === "send-event" ? [e.client, decodeCmapEvent(e.message)] : []));
    expect(events).toEqual([
      [
        3,
        { cookie: 7n, key: "a.key", event: CmapTrack.add, newValue: u32(1), oldValue: undefined },
      ],
      [
        3,
        { cookie: 7n, key: "a.key", event: CmapTrack.modify, newValue: u32(2), oldValue: u32(1) },
      ],
      [
        3,
        {
          cookie: 7n,
          key: "a.key",
          event: CmapTrack.delete,
          newValue: undefined,
          oldValue: u32(2),
        },
      ],
    ]);
    expect(ask(service, { op: "untrack", handle }, 4).error).toBe(CsError.badHandle);
    service.dropClient(3);
    expect(service.put("a.key", u32(9))).toEqual([]);
  });

  test("creates the map of statistics on request; only its clear keys can be written", () => {
    let made = 0;
    const cleared: string[] = [];
    const service = new CmapService({
      all: () => new Map([["stats.srp.x", { type: "u64", value: BigInt(++made) }]]),
      clear: (what) => cleared.push(what),
    });
    expect(ask(service, { op: "select-map", map: 1 }).error).toBe(CsError.ok);
    const got = decodeCmapGet(
      ask(service, { op: "get", key: "stats.srp.x", bufferBytes: 8 }).message,
    );
    expect(got.value).toEqual({ type: "u64", value: 1n });
    const write = (key: string) => ask(service, { op: "set", key, value: u32(1) }).error;
    expect(write("a.key")).toBe(CsError.access);
    expect(write("stats.clear.nothing")).toBe(CsError.notSupported);
    expect(write("stats.clear.ipc")).toBe(CsError.ok);
    expect(cleared).toEqual(["ipc"]);
    expect(ask(service, { op: "select-map", map: 2 }).error).toBe(CsError.notExist);
  });
});

test("Quorate's own statistics reach only a client that asks for them by name", () => {
  const all = new Map(["stats.quorate.listened_ms", "stats.srp.x"].map((key) => [key, u32(1)]));
  const service = new CmapService({ all: () => all, clear: () => {} });
  ask(service, { op: "select-map", map: 1 });
  const firstKey = (prefix) => {
    const { handle } = decodeCmapHandle(ask(service, { op: "iterate", prefix }).message);
    return decodeCmapIterated(ask(service, { op: "iterate-next", handle }).message).key;
  };
  expect(["", "stats.", "stats.quorate"].map(firstKey)).toEqual([
    "stats.srp.x",
    "stats.srp.x",
    "stats.quorate.listened_ms",
  ]);
  const bits = CmapTrack.prefix | CmapTrack.add | CmapTrack.delete;
  ask(service, { op: "track", key: "stats.", bits, cookie: 1n });
  all.set("stats.quorate.sender.192.0.2.1", u32(1)).set("stats.srp.y", u32(1));
  const events = service.statisticsEvents(2000).map(({ message }) => decodeCmapEvent(message).key);
  expect(events).toEqual(["stats.srp.y"]);
});
