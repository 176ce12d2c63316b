/**
 * Remembers the content of every object that can be reached from a root, and puts it back in place. Callbacks stay valid, because no object
 * is replaced. What only a callback refers to is out of sight, so the search compares some of its runs with a run from the boot on.
 */

export type Restore = () => void;

/** These never change, and are most of a cluster. */
const isXml = (value: object) => "attrs" in value && "children" in value && "name" in value;

function sameOrder(now: Iterable<unknown>, saved: readonly unknown[]): boolean {
  let at = 0;
  for (const one of now) if (one !== saved[at++]) return false;
  return at === saved.length;
}

function ofMap(map: Map<unknown, unknown>, found: unknown[]): Restore {
  const [keys, values] = [[...map.keys()], [...map.values()]];
  found.push(...keys, ...values);
  return () => {
    if (sameOrder(map.keys(), keys) && sameOrder(map.values(), values)) return;
    map.clear();
    for (const [at, key] of keys.entries()) map.set(key, values[at]);
  };
}

function ofSet(set: Set<unknown>, found: unknown[]): Restore {
  const members = [...set];
  found.push(...members);
  return () => {
    if (sameOrder(set, members)) return;
    set.clear();
    for (const one of members) set.add(one);
  };
}

function ofArray(array: unknown[], found: unknown[]): Restore {
  const items = array.slice();
  found.push(...items);
  return () => {
    if (sameOrder(array, items)) return;
    array.length = 0;
    for (const one of items) array.push(one);
  };
}

function ofBytes({ buffer, byteOffset, byteLength }: ArrayBufferView): Restore {
  const bytes = new Uint8Array(buffer, byteOffset, byteLength);
  const copy = bytes.slice();
  return () => bytes.set(copy);
}

function ofObject(object: object, found: unknown[]): Restore {
  // A getter has no content of its own.
  const stored = Object.entries(Object.getOwnPropertyDescriptors(object)).filter(
    ([, { get }]) => get === undefined,
  );
  const keys = Object.keys(object);
  found.push(...stored.map(([, { value }]) => value));
  return () => {
    for (const [key, { value }] of stored) if (!Object.is(object[key], value)) object[key] = value;
    for (const key of Object.keys(object).slice(keys.length)) delete object[key];
  };
}

function remember(value: object, found: unknown[]): Restore {
  if (value instanceof Map) return ofMap(value, found);
  if (value instanceof Set) return ofSet(value, found);
  if (Array.isArray(value)) return ofArray(value, found);
  if (value instanceof ArrayBuffer) return ofBytes(new Uint8Array(value));
  return ArrayBuffer.isView(value) ? ofBytes(value) : ofObject(value, found);
}

/** Returns the function that puts everything back as it is now. */
export function checkpoint(root: object): Restore {
  const seen = new Set<unknown>();
  const restores: Restore[] = [];
  const found: unknown[] = [root];
  while (found.length > 0) {
    const value = found.pop();
    if (typeof value !== "object" || value === null || seen.has(value)) continue;
    seen.add(value);
    if (!isXml(value)) restores.push(remember(value, found));
  }
  return () => {
    for (const restore of restores) restore();
  };
}
