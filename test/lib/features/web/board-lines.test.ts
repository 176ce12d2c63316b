/** The board of a large cluster: its filter, its folded groups, and how it divides its width. */
import { expect, test } from "bun:test";
import { foldedRows, isFound, selectedRows } from "../../../../lib/features/web/board-lines.ts";
import { columnLayout } from "../../../../lib/features/web/column-layout.ts";
import { shortNames } from "../../../../lib/features/web/short-names.ts";
import { snapshotWith } from "./now/clusters.ts";

test("a filter finds resources by name, group, agent and node, and keeps the heads of groups", () => {
  const { resources, nodes } = snapshotWith([]);
  const found = (filter: string) =>
    selectedRows(resources, (row) => isFound(row, nodes, filter)).map(({ id }) => id);
  expect(found("WWW")).toEqual(["web", "www"]);
  expect(found("web")).toEqual(["web", "ip", "www"]);
  expect(found("stateful")).toEqual(["db"]);
  expect(found("dummy c")).toEqual(["mail", "dns"]);
  expect(found("nothing")).toEqual([]);
});

test("a folded group hides neither a failure nor a member that does not run", () => {
  const web = (...lines: readonly string[]) =>
    foldedRows(snapshotWith(lines).resources, new Set(["web"])).filter(
      ({ id, parent }) => id === "web" || parent === "web",
    );
  expect(web()).toMatchObject([
    { about: "2 of 2 running", cells: ["started", "can-run", "can-run"] },
  ]);
  expect(web("op www_monitor_10000@a=1")[0]?.cells[0]).toBe("failed");
  expect(web("-run www")[0]).toMatchObject({
    about: "1 of 2 running",
    cells: ["blocked", "can-run", "can-run"],
  });
});

test("names get the room that they need, and nodes have columns as long as these fit", () => {
  const layout = (width: number, count: number, name: string) =>
    columnLayout(width, {
      names: [name],
      nodes: Array.from({ length: count }, (_, at) => `server${at}`),
      otherWidth: 0,
    });
  expect(layout(930, 3, "web")).toEqual({ size: "roomy", nameWidth: 226 });
  expect(layout(1300, 16, "x".repeat(40))).toEqual({ size: "dense", nameWidth: 310 });
  expect(layout(358, 3, "x".repeat(40)).size).toBe("roomy");
  expect(layout(358, 16, "web").size).toBe("list");
});

test("no two nodes have the same short name", () => {
  const short = (...names: readonly string[]) => [...shortNames(names).values()];
  expect(short("server6", "server7")).toEqual(["6", "7"]);
  expect(short("east-db-001", "east-db-002", "west-db-003")).toEqual(["001", "002", "003"]);
  expect(short("east-db-001", "east-db-002", "west-db-001")).toEqual(["#1", "#2", "#3"]);
});
