import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { allocatorOptionAt } from "../../../../lib/runtime/engine/allocator-option.ts";

const NAME = "allow_thp";
const [ENTRIES_AT, ENTRY_BYTES, ADDRESS] = [64, 56, 0x40_0000n];
const [NAME_AT, TABLE_AT, PROGRAM_BYTES] = [300, 400, 600];

/** Returns an ELF file with a loaded segment at offset `from`, the option's name, and `pointers` table rows that point to it. */
function program(from: number, pointers: number): Buffer {
  const bytes = Buffer.alloc(PROGRAM_BYTES);
  bytes.writeBigUInt64LE(BigInt(ENTRIES_AT), 32);
  bytes.writeUInt16LE(ENTRY_BYTES, 54);
  bytes.writeUInt16LE(2, 56);
  // A note (type 4) comes before the loaded segment (type 1).
  bytes.writeUInt32LE(4, ENTRIES_AT);
  const entry = ENTRIES_AT + ENTRY_BYTES;
  bytes.writeUInt32LE(1, entry);
  bytes.writeBigUInt64LE(BigInt(from), entry + 8);
  bytes.writeBigUInt64LE(ADDRESS, entry + 16);
  bytes.writeBigUInt64LE(BigInt(PROGRAM_BYTES - from), entry + 32);
  bytes.write(`an-${NAME}\0`, NAME_AT - 3, "latin1");
  for (let row = 0; row < pointers; row++) {
    bytes.writeBigUInt64LE(ADDRESS + BigInt(NAME_AT - from), TABLE_AT + row * 40 + 16);
  }
  return bytes;
}

test("the value of an option lies two words before the pointer to its name", () => {
  expect(allocatorOptionAt(program(0, 1), NAME)).toBe(TABLE_AT);
  expect(allocatorOptionAt(program(200, 1), NAME)).toBe(TABLE_AT);
});

test("there is no result if the option is not found, or found more than once", () => {
  expect(allocatorOptionAt(program(0, 0), NAME)).toBeUndefined();
  expect(allocatorOptionAt(program(0, 2), NAME)).toBeUndefined();
  expect(allocatorOptionAt(program(NAME_AT + 1, 1), NAME)).toBeUndefined();
  expect(allocatorOptionAt(program(0, 1), "purge_delay")).toBeUndefined();
});

test("the pinned Bun has its allocator's options there: huge pages are off, and a thread returns unused memory", () => {
  const bun = readFileSync(process.execPath);
  const option = (name: string) => bun.readBigInt64LE(allocatorOptionAt(bun, name));
  expect(option(NAME)).toBe(0n);
  expect(option("scavenger")).toBe(1n);
});
