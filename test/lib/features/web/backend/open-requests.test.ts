/** Work that nobody waits for gives way to requests, but only for a limited time. */
import { expect, test } from "bun:test";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import { OpenRequests } from "../../../../../lib/features/web/backend/open-requests.ts";
import { checkedState, WholeCheck } from "../../../../../lib/features/web/backend/whole-check.ts";
import { statusIn } from "../../../../../lib/host/status-in.ts";
import { cluster } from "../../../pacemaker/scheduler/notation.ts";
import { MemoryHost } from "../../../support/memory-session.ts";

/** Returns how long some pauses take on a clock that only they move. @param answerMs when the one open request is answered */
async function pausedMs({ answerMs = Infinity, patienceMs = 9000, isAwaited = false, count = 1 }) {
  const host = new MemoryHost();
  const begun = host.nowMs;
  const answer = Promise.withResolvers<void>();
  const sleep = async (ms: number) => {
    host.nowMs += ms;
    if (host.nowMs - begun >= answerMs) answer.resolve();
    await Bun.sleep(0);
  };
  const requests = new OpenRequests({ ...host.session("web"), sleep });
  void requests.during(() => answer.promise);
  const pause = requests.pauses(patienceMs, () => isAwaited);
  for (let i = 0; i < count; i++) await pause();
  return host.nowMs - begun;
}

test.each([
  ["until the request is answered", { answerMs: 200 }, 200],
  ["only some seconds for a request that waits for the cluster", {}, 5000],
  ["no longer than its patience, in all its pauses", { patienceMs: 100, count: 3 }, 100],
  ["not at all if a request waits for it", { isAwaited: true }, 0],
])("work pauses %s", async (_, given, ms) => {
  expect(await pausedMs(given)).toBe(ms);
});

test("the whole check pauses between its steps, and has no result before the last", async () => {
  const host = new MemoryHost();
  const doc = cluster("nodes a b\nprimitive R ocf:pacemaker:Dummy\nrun R a");
  host.files.set("/cib.xml", writeXml(doc.root));
  host.env["CIB_file"] = "/cib.xml";
  const session = host.session("web");
  const results = [];
  const check = new WholeCheck(session, {
    pauses: () => async () => void results.push(check.last),
  });
  const status = statusIn(session, doc);
  check.renew(status);
  while (check.last === undefined) await Bun.sleep(5);
  expect(results.length).toBeGreaterThan(2);
  expect(results.filter((one) => one !== undefined)).toEqual([]);
  expect([check.last.state, check.last.error]).toEqual([checkedState(status), undefined]);
});
