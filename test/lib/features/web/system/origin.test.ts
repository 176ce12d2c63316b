/** Which requests count as coming from the page itself. */
import { expect, test } from "bun:test";
import { originProblem } from "../../../../../lib/features/web/system/origin.ts";

const FOREIGN = { "sec-fetch-site": "cross-site" };

test.each<[string, Record<string, string>, boolean, boolean]>([
  ["POST", {}, false, true],
  ["POST", { host: "" }, false, false],
  ["GET", {}, true, false],
  ["GET", { host: "[::1]:7630" }, true, true],
  ["POST", { origin: "https://NODE1:7630" }, false, true],
  ["POST", { origin: "https://node1:80" }, false, false],
  ["POST", { origin: "https://proxy", "sec-fetch-site": "same-origin" }, false, true],
  ["POST", { "sec-fetch-site": "none" }, false, true],
  ["POST", { "sec-fetch-site": "same-site" }, false, false],
  ["GET", FOREIGN, false, false],
  ["GET", { ...FOREIGN, "sec-fetch-mode": "navigate" }, false, true],
  ["POST", { ...FOREIGN, "sec-fetch-mode": "navigate" }, false, false],
])("%s with %j, without a login: %p, is accepted: %p", (method, headers, isLocal, isAccepted) => {
  expect(
    originProblem(method, new Headers({ host: "node1:7630", ...headers }), isLocal) === undefined,
  ).toBe(isAccepted);
});
