import { expect, test } from "bun:test";
import * as v from "valibot";
import { parseJson, tableOf } from "../../../lib/base/json.ts";

test.each(["a", "constructor", "prototype", "__proto__"])(
  "a table checks its member %s",
  (name) => {
    const withValue = (value: string) => parseJson(`{"${name}": ${value}}`);
    expect(v.is(tableOf(v.number()), withValue("1"))).toBe(true);
    expect(v.is(tableOf(v.number()), withValue("[]"))).toBe(false);
    expect(v.is(tableOf(v.number(), v.literal("b")), withValue("1"))).toBe(false);
  },
);
