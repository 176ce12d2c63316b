import { expect, test } from "bun:test";
import { CDATA, element } from "../../../../lib/base/xml/node.ts";
import { resultJson } from "../../../../lib/pacemaker/render/result-json.ts";
import { statusAttributes } from "../../../../lib/pacemaker/render/status-attributes.ts";

const node = (name: string, more: Readonly<Record<string, string>> = {}) =>
  element("node", { name, ...more });

function answer(...content: Parameters<typeof resultJson>[1]) {
  return JSON.parse(resultJson("crm_mon -1", content));
}

test("the structure is the same for one element and for many", () => {
  const nodes = (...names: string[]) =>
    answer(
      element(
        "nodes",
        {},
        names.map((name) => node(name)),
      ),
    ).nodes;
  expect(nodes("a")).toEqual({ node: [{ name: "a" }] });
  expect(nodes("a", "b")).toEqual({ node: [{ name: "a" }, { name: "b" }] });
  expect(nodes()).toEqual({});
});

test("flags and counts are typed, values that people entered stay text", () => {
  const [typed] = answer(node("7", { online: "true", resources_running: "3", value: "true" })).node;
  expect(typed).toEqual({ name: "7", online: true, resources_running: 3, value: "true" });
  expect(answer(element("ban", { "fail-count": "INFINITY" })).ban).toEqual([
    { "fail-count": "INFINITY" },
  ]);
});

test("documents and plain text are strings; the status names errors", () => {
  const document = element("output", {}, [element(CDATA, {}, [], "<cib/>\n")]);
  expect(answer(document, element("date", {}, [], "today"))).toEqual({
    format: 1,
    request: "crm_mon -1",
    status: { code: 0, message: "OK", errors: [] },
    output: "<cib/>\n",
    date: "today",
  });
  expect(JSON.parse(resultJson("x", [], 105, ["no such thing"])).status).toEqual({
    code: 105,
    message: "No such object",
    errors: ["no such thing"],
  });
});

test.each([
  ["text", "1"],
  ["typed", 1],
] as const)("each attribute of the status that is declared as %s has that type", (type, value) => {
  const all = <Value>(one: Value) =>
    Object.fromEntries(statusAttributes(type).map((name) => [name, one]));
  const { summary } = JSON.parse(resultJson("crm_mon", [element("summary", all("1"))]));
  expect(summary).toEqual(all(value));
});
