/** The options, reasons and companions on the screen "Why", for a service that runs on b. */
import { expect, test } from "bun:test";
import { explain } from "../../../../../lib/diagnosis/explain/explain.ts";
import { companionsOf } from "../../../../../lib/features/web/why/companions.ts";
import { movesIn } from "../../../../../lib/features/web/why/moves.ts";
import type { WhyView } from "../../../../../lib/features/web/why/schema.ts";
import { foresee, whyView } from "../../../../../lib/features/web/why/why-view.ts";
import { scheduleStatus } from "../../../../../lib/pacemaker/scheduler/schedule.ts";
import { statusOf } from "../../../diagnosis/findings/short-cluster.ts";
import { historyOf } from "../history/short-entries.ts";

function viewOf(text: string, meta = ""): WhyView {
  const status = statusOf(`nodes a b; primitive web Dummy ${meta}; run web b; ${text}`);
  const plan = scheduleStatus(status, { traceCauses: true });
  const explanations = explain(plan, "web");
  return whyView(foresee(explanations[0]!, plan, status.now), {
    status,
    explanations,
    history: [],
    formatTime: String,
  });
}

test("a service that runs and does not work says so before all else", () => {
  const mark = "meta quorate-service=www";
  const service = `group www web; primitive www-check ocf:quorate:Fitness params url=http://localhost/ attribute=www-check ${mark}; run www-check b`;
  expect(viewOf(`${service}; attr b www-check=0`, mark).detail).toStartWith("www runs on b, but");
});

test.each([
  ["100: a", 0, "101"],
  ["100: a", 30, "101"],
  ["100: a; location m web 40: b", 30, "61"],
  ["100: a", 100, ""],
  ["inf: a", 30, ""],
])("against the location %s, a stickiness of %d must become %j", (location, stickiness, needed) => {
  const { options } = viewOf(
    `state a standby; defaults resource-stickiness=${stickiness}; location l web ${location}`,
  );
  const stay = options.find(({ title }) => title === "Keep it on b for good");
  expect(stay?.advice[0]?.command ?? "").toBe(
    needed && `crm resource meta web set resource-stickiness ${needed}`,
  );
});

const ONLY = "the only node where it can run now";
const BEST = "the best node for it";

test.each([
  ["", "as good as a", "next, just as good", "Move it to a now", ""],
  ["location l web 5: b", BEST, "next, 5 behind", "Move it to a now", "It prefers b"],
  ["location l web inf: b", BEST, "next, far behind", "Move it to a now", "It belongs on b"],
  [
    "location cli-prefer-web web inf: b",
    BEST,
    "next, far behind",
    "Move it to a now",
    "It was moved by hand to b",
  ],
  ["location l web -5: a", ONLY, "not possible below 0", "Let it run on a", "It avoids a"],
  [
    "location cli-ban-web-on-a web -inf: a",
    ONLY,
    "not possible",
    "Let it run on a",
    "It was banned from a",
  ],
  ["state a maintenance", ONLY, "not while it is in maintenance", "End the maintenance of a", ""],
  ["state a offline", ONLY, "not until it is back", "Bring a back", ""],
])("with %j, b is %s", (text, reason, result, option, factor) => {
  const { headline, nodes, options, factors } = viewOf(text);
  expect([headline, nodes[0]?.result, options[0]?.title, factors[0]?.title ?? ""]).toEqual([
    `web runs on b, ${reason}.`,
    result,
    option,
    factor,
  ]);
});

test.each([
  ["order o Mandatory: db web", "db starts before it; web"],
  ["order o Mandatory: web db", "web; db starts after it"],
  ["colocation c inf: web db", "web; db decides where it runs"],
  ["colocation c -5: db web", "web; db is kept away from it"],
  ["order o Mandatory: web db ip", "web; db bound by order o; ip bound by order o"],
  ["order o Mandatory: db ip; colocation c inf: ( db ip )", ""],
])("%s: %s", (constraint, expected) => {
  const status = statusOf(
    `primitive web Dummy; primitive db Dummy; primitive ip Dummy; ${constraint}`,
  );
  const { companions } = companionsOf(status, status.resources[0]!);
  expect(companions.map(({ id, text }) => `${id} ${text}`.trim()).join("; ")).toBe(expected);
});

test.each([
  ["1 start web; 2 stop web; 3 start web", false, "started again on a; started on a"],
  ["1 start web; 2 migrate_from web b", false, "a → b; started on a"],
  ["1 start web; 2 start web b", true, "started on b; started on a"],
  ["1 plan b gone; 60 plan attribute master-db; 61 start db", true, "started on a: b gone"],
  ["1 plan b gone; 2 plan c gone; 3 start db", true, "started on a: c gone"],
])("the moves in %s", (history, isClone, expected) => {
  expect(
    movesIn(historyOf(history), isClone)
      .map(({ text }) => text)
      .join("; "),
  ).toBe(expected);
});

test("a move has the cause of the plan that began it, in plain words", () => {
  const entries = historyOf("1 plan configuration 0.26; 2 plan the last plan; 3 start web");
  const textWith = (number: number) =>
    movesIn(entries.with(1, { ...entries[1], number }), false)[0]?.text;
  expect(textWith(2)).toBe("started on a: the configuration was changed to 0.26");
  expect(textWith(7)).toBe("started on a");
});
