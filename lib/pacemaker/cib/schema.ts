/** Schemas of the configuration, as names and as numbers: major × 100 + minor, such as 309 for 3.9. */
import { table } from "../../base/table.ts";

/** The schema of the CIBs that we create. Installed originals accept it. */
export const OUR_SCHEMA = "pacemaker-3.9";
export const OUR_SCHEMA_NUMBER = 309;

/** The feature set of the CIBs that we create, chosen for the same reason. */
export const OUR_FEATURE_SET = "3.16.1";

/** The newest schema that we can read (4.0). */
export const NEWEST_SCHEMA = 400;

/** The newest feature set that we know, that of Pacemaker 3.0. A third component marks additions that older programs can ignore. */
export const NEWEST_FEATURE_SET = "3.20";

/** Returns whether a feature set is that of a Pacemaker newer than any that we know. */
export function isUnknownFeatureSet(featureSet: string): boolean {
  return compareFeatureSets(featureSet.split(".", 2).join("."), NEWEST_FEATURE_SET) > 0;
}

/** Names a feature set that is newer than we know; undefined for any other. */
export function unknownFeatureSetText(featureSet: string | undefined): string | undefined {
  return featureSet !== undefined && isUnknownFeatureSet(featureSet)
    ? `crm_feature_set ${featureSet} is newer than ${NEWEST_FEATURE_SET}, the newest that Quorate knows`
    : undefined;
}

/** Major version → its highest minor version. */
const highestMinors: Readonly<Record<number, number>> = { 1: 3, 2: 10, 3: 10, 4: 0 };

/** The last schema that has everything which Pacemaker 3 has dropped. */
export const LAST_OF_PACEMAKER_2 = 310;

/** Other names that Pacemaker before 3.0 has accepted. */
const aliases = table<number>({ "pacemaker-0.7": 100, "pacemaker-next": LAST_OF_PACEMAKER_2 });

/** Returns whether a known schema has always meant the same. 1.1 and next had whatever was being developed. */
export function hasOwnRules(validateWith: string | undefined): boolean {
  return !/-(0\.6|1\.1|next)$/.test(validateWith ?? "");
}

/** Says why `schemaOf` does not know a value. */
export function unknownSchemaText(validateWith: string | undefined): string {
  if (validateWith === undefined) return "the attribute validate-with is missing";
  const isNewer = (schemaNumber(validateWith.replace(/^pacemaker-/, "")) ?? 0) > NEWEST_SCHEMA;
  const why = isNewer ? ", which is newer than any that Quorate knows" : "";
  return `validate-with names the unknown schema "${validateWith}"${why}`;
}

/** Returns the schema number of a validate-with value, "none" if validation is turned off, undefined for unknown values. */
export function schemaOf(validateWith: string | undefined): number | "none" | undefined {
  if (validateWith === "none") return "none";
  const alias = aliases[validateWith ?? ""];
  if (alias !== undefined) return alias;
  if (validateWith === "pacemaker-0.6" || validateWith === "transitional-0.6") return 6;
  const [, text = ""] = /^pacemaker-(.+)$/.exec(validateWith ?? "") ?? [];
  const version = versionOf(text);
  if (version === undefined) return undefined;
  const highest = highestMinors[version[0]];
  return highest !== undefined && version[1] <= highest ? schemaNumber(text) : undefined;
}

/** Returns major and minor of a version such as "3.10", undefined for any other text. */
function versionOf(text: string): readonly [major: number, minor: number] | undefined {
  const match = /^(\d+)\.(\d+)$/.exec(text);
  return match === null ? undefined : [Number(match[1]), Number(match[2])];
}

/** Returns the number of a schema version ("3.10" → 310), undefined for any other text. */
export function schemaNumber(text: string): number | undefined {
  const version = versionOf(text);
  return version && version[0] * 100 + version[1];
}

/** Returns the name of a schema by its number (309 → "pacemaker-3.9"). */
export function schemaName(number: number): string {
  return `pacemaker-${Math.floor(number / 100)}.${number % 100}`;
}

/** Compares feature sets such as "3.16.1" component by component; missing components count as 0. */
export function compareFeatureSets(a: string, b: string): number {
  const left = a.split(".").map((part) => Number.parseInt(part, 10) || 0);
  const right = b.split(".").map((part) => Number.parseInt(part, 10) || 0);
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const difference = (left[i] ?? 0) - (right[i] ?? 0);
    if (difference !== 0) return Math.sign(difference);
  }
  return 0;
}
