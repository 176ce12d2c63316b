/**
 * Finds where a compiled program stores the default of an allocator option. Bun includes mimalloc, which takes its
 * options from the environment or from a table in the program, long before any of our code runs. build.ts writes the
 * values that we want into that table.
 * Formats: ELF-64 (System V ABI, program header), mimalloc's option table (value, state, number, name, older name).
 */

/**
 * Fields of a program header entry: type, flags, offset in the file, address, physical address, bytes in the file, …
 */
const PT_LOAD = 1;
const headerFields = { entriesAt: 32, entrySize: 54, entryCount: 56 } as const;
const entryFields = { offset: 8, address: 16, fileBytes: 32 } as const;
/** The value, a C long, is two words before the pointer to the option's name. */
const VALUE_BEFORE_NAME = 16;

/** Returns the address at which the byte at `offset` of the file is loaded; undefined if it is not loaded. */
function addressOf(program: Buffer, offset: number): bigint | undefined {
  const start = Number(program.readBigUInt64LE(headerFields.entriesAt));
  const size = program.readUInt16LE(headerFields.entrySize);
  for (let index = 0; index < program.readUInt16LE(headerFields.entryCount); index++) {
    const entry = start + index * size;
    if (program.readUInt32LE(entry) !== PT_LOAD) continue;
    const word = (at: number) => Number(program.readBigUInt64LE(entry + at));
    const within = offset - word(entryFields.offset);
    if (within >= 0 && within < word(entryFields.fileBytes))
      return BigInt(word(entryFields.address) + within);
  }
  return undefined;
}

/** Returns all offsets at which `wanted` occurs in `program`. */
function offsetsOf(program: Buffer, wanted: Buffer): readonly number[] {
  const found: number[] = [];
  for (let at = program.indexOf(wanted); at >= 0; at = program.indexOf(wanted, at + 1)) {
    found.push(at);
  }
  return found;
}

/**
 * Returns the offset in the ELF file `program` of the 8 bytes that hold the default of mimalloc's option `name` (such
 * as "allow_thp"). Undefined unless there is exactly one candidate; there is none with another allocator, another
 * format or a position-independent program.
 */
export function allocatorOptionAt(program: Buffer, name: string): number | undefined {
  // There need not be a NUL before it: linkers merge a string with the end of a longer one.
  const tables = offsetsOf(program, Buffer.from(`${name}\0`, "latin1")).flatMap((at) => {
    const address = addressOf(program, at);
    if (address === undefined) return [];
    const pointer = Buffer.alloc(8);
    pointer.writeBigUInt64LE(address);
    return offsetsOf(program, pointer);
  });
  const [pointer, another] = tables;
  if (pointer === undefined || another !== undefined || pointer < VALUE_BEFORE_NAME) return;
  return pointer - VALUE_BEFORE_NAME;
}
