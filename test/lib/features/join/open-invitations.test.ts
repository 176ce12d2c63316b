/** Tokens that are open side by side, and those that are given beforehand. */
import { expect, test } from "bun:test";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isGuessable, readToken } from "../../../../lib/features/join/invitation.ts";
import { OpenInvitations } from "../../../../lib/features/join/system/open-invitations.ts";

test("each token ends by itself: with its last host, or with its time", () => {
  let now = 0;
  const invitations = new OpenInvitations(mkdtempSync(join(tmpdir(), "invitations-")), () => now);
  const [once, twice] = [1, 2].map((byte) => new Uint8Array(10).fill(byte));
  invitations.open(once, 1, 30);
  invitations.open(twice, 2, 30);
  for (const token of invitations.tokens) invitations.use(token);
  expect(invitations.tokens).toEqual([twice]);
  now = 1800;
  expect(invitations.tokens).toEqual([]);
  invitations.cancel();
});

test.each([
  ["AAAA-AAAA-AAAA-AAAA", true],
  ["ABCD-EFGH-JKMN-PQRS", true],
  ["passwordpassword", true],
  ["9f86d081884c7d65", true],
  ["K7QW-M3XZ-2PRT-9HDV", true],
  ["T4ZB-0NWE-7GXK-R2DS", false],
])("%s could be guessed: %p", (text, isWeak) => {
  expect(isGuessable(readToken(text))).toBe(isWeak);
});
