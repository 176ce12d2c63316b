/**
 * What the schemas of our files and messages have in common. Readers check with `v.is` and keep the value as it came, so the members that
 * a newer version has added stay in it.
 */
import * as v from "valibot";

type Frozen<T> = T extends object ? { readonly [Name in keyof T]: Frozen<T[Name]> } : T;

/** The type of the values that a schema allows. */
export type Checked<Schema extends v.GenericSchema> = Frozen<v.InferOutput<Schema>>;

/** Returns undefined if it is not JSON. */
export function parseJson(json: string | Uint8Array): unknown {
  try {
    return JSON.parse(typeof json === "string" ? json : new TextDecoder().decode(json));
  } catch {
    return undefined;
  }
}

export const integer: v.GenericSchema<number> = v.pipe(v.number(), v.safeInteger());
export const texts: v.GenericSchema<string[]> = v.array(v.string());

/** Any object. Valibot's own schemas for objects allow lists too. */
export const anyObject: v.GenericSchema<Record<string, unknown>> = v.custom(
  (value) => typeof value === "object" && value !== null && !Array.isArray(value),
  "must be an object",
);

/** An object with any names. Unlike `v.record`, it also checks a member called `constructor` or `prototype`. */
export function tableOf<T>(
  values: v.GenericSchema<T>,
  names: v.GenericSchema<string> = v.string(),
): v.GenericSchema<Record<string, T>> {
  const rows = v.array(v.tuple([names, values]));
  return v.custom((value) => v.is(anyObject, value) && v.is(rows, Object.entries(value)));
}
