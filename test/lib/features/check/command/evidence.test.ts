/** How the answer of a host about a failure is worded. */
import { expect, test } from "bun:test";
import { askEvidence } from "../../../../../lib/features/check/command/evidence.ts";
import { memorySession } from "../../../client/memory-ipc.ts";
import { MemoryRing } from "../../../client/memory-ring.ts";

const NOW = Date.parse("2027-01-02T10:00:00Z");
const HEADING = expect.stringMatching(/^Written on n2 during the failed start \(.* 2027\):$/);

/** @param kept what the host has; undefined if it is silent */
async function shown(kept, ring = new MemoryRing()) {
  const text = JSON.stringify({ now: NOW, found: [{ at: NOW, ...kept }] });
  ring.addHost(2, "n2", () => kept && { ok: true, text });
  const session = { ...memorySession(ring.from(1), { hostName: "n1" }), sleep: () => Bun.sleep(0) };
  const wanted = {
    kind: "failure",
    leaf: { name: "db" },
    node: { name: "n2", kind: "member", online: true },
    ask: { resource: "db", actions: ["start"] },
    when: "during the failed start",
    notBefore: 0,
  };
  const found = await askEvidence(session, { resources: [], now: NOW / 1000 }, [wanted]);
  return found
    .flatMap(({ lines }) => lines)
    .map((line) => line.replace(/(?<=^ +)[\d:]{8}/, "TIME"));
}

test("a source is named once, above its lines", async () => {
  const lines = [
    { at: NOW, source: "/srv/db.log", text: "first" },
    { at: NOW, source: "journal of db", text: "second" },
    { at: NOW, source: "/srv/db.log", text: "third" },
  ];
  expect(await shown({ lines })).toEqual([
    HEADING,
    "  /srv/db.log:",
    "    TIME first",
    "    TIME third",
    "  journal of db:",
    "    TIME second",
  ]);
});

test("a host that has found nothing says where it has looked, and which source was late", async () => {
  expect(await shown({ lines: [], searched: ["/opt", "/srv"], late: ["/nfs"] })).toEqual([
    HEADING,
    "  Nothing was found in /opt and /srv.",
    "  No answer came in time from /nfs.",
  ]);
});

test("nothing is said after a cause, or for a release that names no places", async () => {
  expect(await shown({ lines: [] })).toEqual([]);
});

test("a host that is late is told from one that cannot be asked", async () => {
  expect((await shown(undefined))[1]).toBe("  Not known, as n2 did not answer in time.");
  const plain = Object.assign(new MemoryRing(), { settings: {} });
  expect((await shown({ lines: [] }, plain))[1]).toBe("  To see it, ask as root on n2.");
});
