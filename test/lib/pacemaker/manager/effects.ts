/** Reads what a `Member` has asked of the runtime. */
import type { Member } from "./member.ts";

export const effectsOf = ({ context }: Member, kind: string) =>
  context.end().filter((one) => one.kind === kind);

/** Returns the transient attributes that it has set, as NAME=VALUE. */
export const attributesSet = (member: Member) =>
  member.sent("attribute").map(({ name, value }) => `${name}=${value}`);
