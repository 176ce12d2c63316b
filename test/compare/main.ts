/** `npm run test:compare`: plays scenarios on Quorate and on the original, and reports where they differ. See test/compare/README.md. */
import { existsSync, realpathSync } from "node:fs";
import { parseArgs } from "node:util";
import { messageOf } from "../../lib/base/error.ts";
import { BINARY, ROOT } from "../e2e/hosts.ts";
import { whyNoNamespaces } from "../e2e/rights.ts";
import { type DebianRelease, SUITES } from "../package/debian.ts";
import { need } from "../package/run.ts";
import { ORIGINALS, requirePackages } from "../packages.ts";
import { areCasesMissing } from "../reference/data.ts";
import { Comparison } from "./comparison.ts";
import { configurationOf } from "./configuration.ts";
import { generatedText } from "./crm-text/generate.ts";
import { compareTexts } from "./crm-text/judge.ts";
import { compareReference } from "./crm-text/reference.ts";
import { generatedScenario } from "./generate.ts";
import { record } from "./recorded.ts";
import { readScenario, type Scenario, scenarioText, writtenScenarios } from "./scenario.ts";
import { Side } from "./side.ts";

const USAGE = `usage: npm run test:compare -- [WORD|FILE…] [--seeds FROM[-TO]] [--debian 12|13] [--program FILE] [--built]
  [--only original|quorate] [--minutes N] [--again] [--noise] [--shrink PATTERN] [--record] [--print]`;

function refuse(text: string): never {
  console.error(`${text}\n${USAGE}`);
  process.exit(2);
}

function readOptions() {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const options = {
    seeds: text,
    debian: { ...text, default: "12" },
    program: text,
    built: flag,
    only: text,
    minutes: { ...text, default: "Infinity" },
    again: flag,
    noise: flag,
    shrink: text,
    record: flag,
    print: flag,
  };
  return parseArgs({ options, allowPositionals: true });
}

/** This word chooses the comparison of the shells' texts, which needs no lab. */
const CRM_TEXT = "crm-text";
const TEXT_SEEDS = "1-30";

function seedsIn(range: string): readonly number[] {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
  const length = Number(to) - Number(from) + 1;
  if (!(length > 0)) throw new Error(`--seeds ${range}: name a number, or two such as 1-200`);
  return Array.from({ length }, (_, at) => Number(from) + at);
}

function named(word: string): readonly Scenario[] {
  if (word.endsWith(".txt")) return [readScenario(word)];
  const found = writtenScenarios().filter(({ name }) => name.includes(word));
  if (found.length === 0) throw new Error(`no scenario has "${word}" in its name`);
  return found;
}

/** Without `--seeds`, the reference configurations are compared too. */
async function compareCrm(seeds: readonly number[]): Promise<boolean> {
  const skipsReference =
    request.seeds !== undefined || areCasesMissing("the text of the reference configurations");
  const isReferenceRight = skipsReference || compareReference();
  return (await compareTexts(seeds)) && isReferenceRight;
}

function readRequest() {
  const { values, positionals } = readOptions();
  const words = positionals.filter((word) => word !== CRM_TEXT);
  const isText = words.length < positionals.length;
  const isAll = positionals.length === 0 && values.seeds === undefined;
  const seeds = values.seeds && !isText ? seedsIn(values.seeds) : [];
  const textSeeds = isText || isAll ? seedsIn(values.seeds ?? TEXT_SEEDS) : [];
  const chosen = [...words.flatMap(named), ...seeds.map(generatedScenario)];
  const scenarios = isAll ? writtenScenarios() : chosen;
  for (const { steps } of scenarios) configurationOf(steps);
  const { debian, only, minutes, program } = values;
  if (!Object.hasOwn(SUITES, debian)) throw new Error(`there is no system for Debian ${debian}`);
  if (![undefined, "original", "quorate"].includes(only))
    throw new Error(`there is no side ${only}`);
  if (!(Number(minutes) >= 0)) throw new Error(`--minutes ${minutes}: that is no number`);
  if (program !== undefined && !existsSync(program)) throw new Error(`there is no ${program}`);
  const pattern = values.shrink === undefined ? undefined : new RegExp(values.shrink);
  return { ...values, scenarios, textSeeds, pattern, release: Number(debian) as DebianRelease };
}

let request: ReturnType<typeof readRequest>;
try {
  request = readRequest();
} catch (error) {
  refuse(messageOf(error));
}
const { scenarios, release, pattern } = request;
if (request.print) {
  for (const scenario of scenarios) console.log(`# ${scenario.name}\n${scenarioText(scenario)}`);
  for (const seed of request.textSeeds)
    console.log(`# ${CRM_TEXT} ${seed}\n${generatedText(seed)}`);
  process.exit(0);
}
if (request.textSeeds.length > 0) await requirePackages([...ORIGINALS, "resource-agents"]);
const isTextRight = request.textSeeds.length === 0 || (await compareCrm(request.textSeeds));
if (scenarios.length === 0) process.exit(isTextRight ? 0 : 1);
const denied = whyNoNamespaces();
if (denied !== undefined) refuse(`This cannot run: ${denied}`);
await requirePackages(["iproute2", "debootstrap"]);
if (!request.built) need([process.execPath, "build.ts"], ROOT);

const original = new Side(release, undefined);
const ours = new Side(release, realpathSync(request.program ?? BINARY));
process.on("exit", () => {
  original.close();
  ours.close();
});
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));

const comparison = new Comparison(original, ours, {
  only: request.only,
  deadline: performance.now() + Number(request.minutes) * 60_000,
});
if (request.record) await record(original);
else if (pattern !== undefined) for (const one of scenarios) await comparison.shrink(one, pattern);
else if (request.noise) await comparison.showNoise(scenarios);
else process.exit((await comparison.run(scenarios, request.again === true)) && isTextRight ? 0 : 1);
