import { expect, test } from "bun:test";
import { readToken, tokenText } from "../../../../lib/features/join/invitation.ts";

test("a token can be typed in small letters, without dashes, and with letters that look like digits", () => {
  const token = Uint8Array.from([0, 68, 50, 20, 199, 66, 84, 182, 53, 207]);
  const text = tokenText(token);
  expect(text).toMatch(/^[0-9A-Z]{4}(-[0-9A-Z]{4}){3}$/);
  expect(readToken(text)).toEqual(token);
  expect(readToken(text.toLowerCase().replaceAll("-", " "))).toEqual(token);
  expect(readToken(text.replace(/0/g, "o").replace(/1/g, "l"))).toEqual(token);
});

test("what is too short, too long or has other characters is not a token", () => {
  for (const text of ["", "K7QW", "K7QW-M3XZ-2PRT-9HDVA", "K7QW-M3XZ-2PRT-9HD!"]) {
    expect(readToken(text)).toBeUndefined();
  }
});
