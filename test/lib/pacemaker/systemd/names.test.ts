import { expect, test } from "bun:test";
import { unitFileNames, unitName, unitObject } from "../../../../lib/pacemaker/systemd/names.ts";

test.each([
  ["db", "db.service"],
  ["php8.2-fpm", "php8.2-fpm.service"],
  ["backup.timer", "backup.timer"],
  ["srv-my\\x2ddata.mount", "srv-my\\x2ddata.mount"],
  ["postgresql@15-main", "postgresql@15-main.service"],
  ["db@", "db@pacemaker.service"],
  ["db@.socket", "db@pacemaker.socket"],
  ["db@é x", "db@\\xc3\\xa9\\x20x.service"],
  ["../../etc/x\n", "..-..-etc-x\\x0a.service"],
  ["", undefined],
  ["@x", undefined],
  ["x".repeat(250), undefined],
])("the type %j is the unit %j", (type, unit) => {
  expect(unitName(type)).toBe(unit);
});

test("an instance can have a file of its own, or that of its template", () => {
  expect(unitFileNames("db@a.b.service")).toEqual(["db@a.b.service", "db@.service"]);
  expect(unitFileNames("db.service")).toEqual(["db.service"]);
});

test("the name of a D-Bus object has only letters, and digits after the first", () => {
  expect(unitObject("3db_x@1.service")).toBe(
    "/org/freedesktop/systemd1/unit/_33db_5fx_401_2eservice",
  );
});
