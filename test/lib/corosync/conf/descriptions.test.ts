/** The manual of corosync.conf is complete. */

import { expect, test } from "bun:test";
import { idleSetting } from "../../../../lib/base/without-effect.ts";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { describeSection } from "../../../../lib/corosync/conf/descriptions.ts";
import { rootRule, type SectionRule } from "../../../../lib/corosync/conf/schema.ts";

/** Returns the paths of all entries that have an effect, and of those with a description. */
function entries(rule: SectionRule, path: string): { working: string[]; described: string[] } {
  const texts = Object.keys(describeSection(path)?.entries ?? {});
  const found = {
    working: Object.keys(rule.entries).filter(
      (key) => !idleSetting("corosync.conf", path === "" ? key : `${path}.${key}`),
    ),
    described: texts,
  };
  const full = (key: string) => `${path}.${key}`;
  const inner = Object.entries(rule.sections ?? {}).map(([name, section]) =>
    entries(section, path === "" ? name : full(name)),
  );
  return {
    working: [...found.working.map(full), ...inner.flatMap((one) => one.working)],
    described: [...found.described.map(full), ...inner.flatMap((one) => one.described)],
  };
}

test("every entry with an effect is described, and no other", () => {
  const { working, described } = entries(rootRule, "");
  expect(described.toSorted()).toEqual(working.toSorted());
});

test("an error about a number says what the number means", () => {
  const { problems } = readConfig("totem {\n version: 2\n token: 3s\n}\n", "corosync.conf");
  expect(problems[0]?.text).toBe(
    'totem.token is "3s", but must be a whole number from 30 to 3600000 (how long the ring waits for the token, in milliseconds, until it looks for lost nodes)',
  );
});
