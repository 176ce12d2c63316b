/**
 * The Valibot schemas that the HTTP API is made of, each with a description for the OpenAPI document and a message for clients. The
 * types of requests and answers are derived from them, so that the documentation cannot become wrong. The web UI imports only the types.
 */
import * as v from "valibot";
import { anyObject } from "../../base/json.ts";

export { exactOptional as optional } from "valibot";

export type Schema<T> = v.GenericSchema<T>;

/** The type of what a schema allows. */
export type Output<S extends Schema<unknown>> = v.InferOutput<S>;

const DEFAULT_TEXT = 4096;

const about = <T>(description: string | undefined, schema: Schema<T>): Schema<T> =>
  description ? v.pipe(schema, v.description(description)) : schema;

export function text(description?: string, most = DEFAULT_TEXT): Schema<string> {
  const limit = v.maxLength<string, number, string>(
    most,
    `must not be longer than ${most} characters`,
  );
  return about(description, v.pipe(v.string("must be a text"), limit));
}

export function number(description?: string): Schema<number> {
  return about(description, v.number("must be a number"));
}

/** A whole number in a range. */
export function count(least: number, most: number, description?: string): Schema<number> {
  const range = v.pipe(v.number(), v.integer(), v.minValue(least), v.maxValue(most));
  return about(description, v.message(range, `must be a whole number from ${least} to ${most}`));
}

export function flag(description?: string): Schema<boolean> {
  return about(description, v.boolean("must be true or false"));
}

/** One of these words. The keys of `words` are all words of the type, each with its meaning. */
export function oneOf<Word extends string>(words: Readonly<Record<Word, string>>): Schema<Word> {
  const meanings = Object.entries<string>(words).filter(([, meaning]) => meaning !== "");
  const description = meanings.map(([word, meaning]) => `${word}: ${meaning}`).join("; ");
  const all = Object.keys(words) as Word[];
  return about(description, v.picklist(all, `must be ${all.join(" or ")}`));
}

/** @param most how many items there can be; undefined: any number */
export function list<T>(
  item: Schema<T>,
  description?: string,
  most?: number,
): Schema<readonly T[]> {
  const items = v.array(item, "must be a list");
  if (most === undefined) return about(description, items);
  const tooMany = `must not have more than ${most} items`;
  return about(description, v.pipe(items, v.maxLength(most, tooMany)));
}

/** An object with any names, for answers. */
export function byName<T>(value: Schema<T>, description?: string): Schema<Record<string, T>> {
  return about(description, v.record(v.string(), value, "must be an object"));
}

type Members<Fields extends v.ObjectEntries> = Readonly<
  v.InferOutput<v.StrictObjectSchema<Fields, undefined>>
>;

/** An object with these members and no others. */
export function record<Fields extends v.ObjectEntries>(
  fields: Fields,
  description?: string,
): Schema<Members<Fields>> {
  const members = v.strictObject(fields as v.ObjectEntries, ({ expected, received }) =>
    expected === "never" ? `must not have ${received}` : `needs ${expected}`,
  );
  return about(
    description,
    v.pipe(anyObject, members) as Schema<object> as Schema<Members<Fields>>,
  );
}

/**
 * Returns what is wrong with a value, as a sentence without a full stop; undefined if the schema allows it.
 * @param name what the sentence calls the value
 */
export function problemWith(
  schema: Schema<unknown>,
  value: unknown,
  name: string,
): string | undefined {
  const [issue] = v.safeParse(schema, value, { abortEarly: true }).issues ?? [];
  const subject = (issue?.path ?? [])
    .filter(({ origin }) => origin === "value")
    .reduce((outer, { type, key }) => (type === "array" ? `${outer}[${key}]` : String(key)), name);
  return issue && `${subject} ${issue.message}`;
}
