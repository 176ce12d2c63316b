import { describe, expect, test } from "bun:test";
import { Seals, type Secret } from "../../../../lib/daemon/corosync/seals.ts";

const secret = (fill: number, cipher: Secret["cipher"] = "aes256"): Secret => ({
  cipher,
  hash: "sha256",
  key: new Uint8Array(128).fill(fill),
});
const clear: Secret = { cipher: "none", hash: "none", key: new Uint8Array() };
const packet = new TextEncoder().encode("a packet of the ring");

/** Changes two nodes from one secret to another in steps, and checks after each that they understand each other. */
function change(from: Secret, to: Secret): void {
  const ahead = new Seals(from);
  const behind = new Seals(from);
  const bothUnderstand = () => {
    expect(behind.open(ahead.seal(packet.slice()))).toEqual(packet);
    expect(ahead.open(behind.seal(packet.slice()))).toEqual(packet);
  };
  for (const node of [ahead, behind]) expect(node.prepare(to)).toBe(true);
  bothUnderstand();
  ahead.usePrepared();
  bothUnderstand();
  behind.usePrepared();
  ahead.forgetPrevious();
  bothUnderstand();
  expect(new Seals(to).open(behind.seal(packet.slice()))).toEqual(packet);
}

describe("a ring's encryption changes while it runs", () => {
  test("to another key, cipher or hash: no datagram is lost", () => {
    change(secret(1), secret(2));
    change(secret(1), secret(1, "aes128"));
    change(secret(1), { ...secret(1), hash: "sha512" });
  });

  test("to none and back", () => {
    change(secret(1), clear);
    change(clear, secret(1));
  });

  test("the old key opens nothing afterwards", () => {
    const old = new Seals(secret(1));
    const node = new Seals(secret(1));
    node.prepare(secret(2));
    node.usePrepared();
    node.forgetPrevious();
    expect(node.open(old.seal(packet))).toBeUndefined();
    expect(node.open(packet)).toBeUndefined();
  });

  test("sealed and opened packets do not change when more packets follow", () => {
    for (const cipher of ["aes256", "none"] as const) {
      const node = new Seals(secret(1, cipher));
      const packets = Array.from({ length: 50 }, (_, index) => new Uint8Array(1400).fill(index));
      const datagrams = packets.map((each) => node.seal(each));
      expect(datagrams.map((each) => node.open(each) ?? "refused")).toEqual(packets);
    }
  });

  test("preparing the secret in use changes nothing, and cancels what was prepared", () => {
    const node = new Seals(secret(1));
    expect(node.prepare(secret(2))).toBe(true);
    expect(node.prepare(secret(1))).toBe(false);
    node.usePrepared();
    expect(new Seals(secret(1)).open(node.seal(packet))).toEqual(packet);
    expect(node.isEncrypted).toBe(true);
    expect(() => node.prepare({ ...secret(3), hash: "none" })).toThrow("needs a hash");
  });
});
