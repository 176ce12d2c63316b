/** Every setting either has a test of its effect (effects.ts), or says why it has none (lib/base/without-effect.ts). */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { idleSetting } from "../../lib/base/without-effect.ts";
import { rootRule } from "../../lib/corosync/conf/schema.ts";
import { fencingParameters } from "../../lib/pacemaker/cib/fencing-parameters.ts";
import { operationMeta, resourceMeta } from "../../lib/pacemaker/cib/meta.ts";
import { clusterOption, clusterOptions } from "../../lib/pacemaker/cib/options.ts";
import { effects, FROM_MANUALS, SCENE_FILES } from "./effects.ts";

const source = (file) => readFileSync(`${import.meta.dir}/../${file}.test.ts`, "utf8");
const named = (kind, rows) => rows.map(({ name }) => `${kind}:${name}`);

function entriesOf({ entries, sections = {} }, path) {
  return [
    ...Object.keys(entries).map((key) => `corosync.conf:${path}${key}`),
    ...Object.entries(sections).flatMap(([name, rule]) => entriesOf(rule, `${path}${name}.`)),
  ];
}

/** What the cluster writes itself is a report, not a setting. */
const isWritten = ({ name, note }) => note === "generated" || name === "expected-quorum-votes";

const known = [
  ...named(
    "option",
    clusterOptions.filter((one) => !isWritten(one)),
  ),
  ...named("meta", resourceMeta),
  ...named("operation", operationMeta),
  ...named("device", fencingParameters),
  ...entriesOf(rootRule, ""),
  ...FROM_MANUALS,
];

const titles = SCENE_FILES.flatMap((file) => [
  ...source(file).matchAll(/\bshows\(\s*"([\w.-]+)[=:]/g),
]);
const played = new Set(titles.map(([, name]) => clusterOption(name)?.name ?? name));
const listed = Object.values(effects).flatMap((tests) => Object.values(tests).flat());

function statesOf(setting) {
  const [kind, name] = setting.split(":");
  const isPlayed = !["alert", "variable"].includes(kind) && played.has(name);
  return [isPlayed || listed.includes(setting), idleSetting(kind, name)];
}

test("each setting has either a test or a reason, and not both", () => {
  expect(known.filter((setting) => statesOf(setting).filter(Boolean).length !== 1)).toEqual([]);
});

test("the tests that are named exist, and so do their settings", () => {
  const missing = Object.entries(effects).flatMap(([file, tests]) => {
    const text = source(file);
    return Object.keys(tests).flatMap((title) => (text.includes(title) ? [] : `${file}: ${title}`));
  });
  expect(missing).toEqual([]);
  expect(listed.filter((setting) => !known.includes(setting))).toEqual([]);
});
