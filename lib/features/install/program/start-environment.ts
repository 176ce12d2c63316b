/**
 * Gives a compiled program environment variables of its own. The engine reads its settings from
 * there before any of our code runs, and Bun has no way to compile them in. A script in front
 * of each tool would lose its name and its SELinux label, and a restart comes too late for a host
 * that refuses the first reservations. So the program gets another entry point: a few instructions
 * that insert the variables, and go on at the old one.
 */
import { assert } from "../../../base/assert.ts";

/** The instructions take the place of this function, which only native add-ons of Node call. */
const SPARE_FUNCTION = "napi_get_property";

/**
 * At the entry point, the stack holds argc, argv and then the environment. The instructions put a
 * copy with our variables below them: the dynamic loader keeps pointers to the original, and hands
 * them to libraries. Their data begins at this offset, in words: ENTRY, ENVIRON (its address),
 * COUNT and the TABLE of variables, which the texts follow.
 */
const DATA = 128;
const WORD = 8;

/** By the ELF number of the processor, as the bytes are in the file. */
const INSTRUCTIONS: Readonly<Record<number, readonly string[]>> = {
  62: [
    "4889e6", // mov rsi, rsp
    "488b057e000000", // mov rax, [ENVIRON]
    "4c8b00", // mov r8, [rax]
    "4d31c9", // xor r9, r9
    "49ffc1", // 1: inc r9
    "4b837cc8f800", // cmp [r8+r9*8-8], 0
    "75f5", // jne 1b
    "488b0e", // mov rcx, [rsi]
    "4883c102", // add rcx, 2
    "4a8d3c09", // lea rdi, [rcx+r9]
    "48033d63000000", // add rdi, [COUNT]
    "48c1e703", // shl rdi, 3
    "4829fc", // sub rsp, rdi
    "4883e4f0", // and rsp, -16
    "4889e7", // mov rdi, rsp
    "f348a5", // rep movsq
    "488938", // mov [rax], rdi
    "488d3550000000", // lea rsi, [TABLE]
    "488b0d41000000", // mov rcx, [COUNT]
    "f348a5", // rep movsq
    "4c89c6", // mov rsi, r8
    "4c89c9", // mov rcx, r9
    "f348a5", // rep movsq
    "ff251f000000", // jmp [ENTRY]
  ],
  183: [
    "e1030091", // mov x1, sp
    "25040058", // ldr x5, ENVIRON
    "a70040f9", // ldr x7, [x5]
    "e80307aa", // mov x8, x7
    "048540f8", // 1: ldr x4, [x8], 8
    "e4ffffb5", // cbnz x4, 1b
    "080107cb", // sub x8, x8, x7
    "a6030058", // ldr x6, COUNT
    "230040f9", // ldr x3, [x1]
    "63080091", // add x3, x3, 2
    "220008cb", // sub x2, x1, x8
    "420c06cb", // sub x2, x2, x6, lsl 3
    "420c03cb", // sub x2, x2, x3, lsl 3
    "5fec7c92", // and sp, x2, -16
    "e2030091", // mov x2, sp
    "248440f8", // 2: ldr x4, [x1], 8
    "448400f8", // str x4, [x2], 8
    "630400f1", // subs x3, x3, 1
    "a1ffff54", // b.ne 2b
    "a20000f9", // str x2, [x5]
    "41020010", // adr x1, TABLE
    "248440f8", // 3: ldr x4, [x1], 8
    "448400f8", // str x4, [x2], 8
    "c60400f1", // subs x6, x6, 1
    "a1ffff54", // b.ne 3b
    "e48440f8", // 4: ldr x4, [x7], 8
    "448400f8", // str x4, [x2], 8
    "c4ffffb5", // cbnz x4, 4b
    "90000058", // ldr x16, ENTRY
    "00021fd6", // br x16
  ],
};

/** Offsets and values of ELF64. */
const HEADER = { type: 16, machine: 18, entry: 24, sections: 40, sectionCount: 60 } as const;
const SECTION = { type: 4, address: 16, offset: 24, size: 32, link: 40, bytes: 64 } as const;
const SYMBOL = { section: 6, address: 8, size: 16, bytes: 24 } as const;
const FIXED_ADDRESSES = 2;
const DYNAMIC_SYMBOLS = 11;

interface Place {
  readonly address: number;
  /** In the file. */
  readonly offset: number;
  readonly size: number;
}

function findSymbol(program: Buffer, name: string): Place {
  const word = (at: number): number => Number(program.readBigUInt64LE(at));
  const sections = Array.from(
    { length: program.readUInt16LE(HEADER.sectionCount) },
    (_, index) => word(HEADER.sections) + index * SECTION.bytes,
  );
  const table = sections.find((at) => program.readUInt32LE(at + SECTION.type) === DYNAMIC_SYMBOLS);
  assert(table !== undefined, "the runtime has no symbols");
  const names = word(sections[program.readUInt32LE(table + SECTION.link)]! + SECTION.offset);
  const first = word(table + SECTION.offset);
  for (let at = first; at < first + word(table + SECTION.size); at += SYMBOL.bytes) {
    const from = names + program.readUInt32LE(at);
    const address = word(at + SYMBOL.address);
    if (address === 0 || program.toString("latin1", from, program.indexOf(0, from)) !== name)
      continue;
    const section = sections[program.readUInt16LE(at + SYMBOL.section)]!;
    const offset = address - word(section + SECTION.address) + word(section + SECTION.offset);
    return { address, offset, size: word(at + SYMBOL.size) };
  }
  throw new Error(`the runtime does not define ${name}`);
}

/** Changes the program so that it starts with these variables, before those of its caller. */
export function addStartEnvironment(
  program: Buffer,
  variables: Readonly<Record<string, string>>,
): void {
  const instructions = INSTRUCTIONS[program.readUInt16LE(HEADER.machine)];
  assert(instructions !== undefined, "the runtime is for an unknown processor");
  assert(program.readUInt16LE(HEADER.type) === FIXED_ADDRESSES, "the runtime can be relocated");
  const texts = Object.entries(variables).map(([name, value]) => `${name}=${value}\0`);
  const spare = findSymbol(program, SPARE_FUNCTION);
  const firstText = DATA + (3 + texts.length) * WORD;
  assert(firstText + texts.join("").length <= spare.size, "the variables do not fit");

  const words = [
    Number(program.readBigUInt64LE(HEADER.entry)),
    findSymbol(program, "environ").address,
    texts.length,
    ...texts.map((_, index) => spare.address + firstText + texts.slice(0, index).join("").length),
  ];
  program.write(instructions.join(""), spare.offset, "hex");
  for (const [index, value] of words.entries()) {
    program.writeBigUInt64LE(BigInt(value), spare.offset + DATA + index * WORD);
  }
  program.write(texts.join(""), spare.offset + firstText, "latin1");
  program.writeBigUInt64LE(BigInt(spare.address), HEADER.entry);
}
