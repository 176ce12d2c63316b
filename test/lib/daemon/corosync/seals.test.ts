import { describe, expect, test } from "bun:test";
import { Seals, type Secret } from "../../../../lib/daemon/corosync/seals.ts";

const secret = (fill: number, cipher: Secret["cipher"] = "aes256"): Secret => ({
  cipher,
  hash: "sha256",
  key: new Uint8Array(128).fill(fill),
});
const clear: Secret = { cipher: "none", hash: "none", key: new Uint8Array() };
const packet = new TextEncoder().encode("a packet of the ring");
const sealsOf = (from: Secret) => new Seals(from, (data) => Buffer.compare(data, packet) === 0);

/** A wrong cipher opens one of 256 datagrams, so a few would rarely show that. */
const DATAGRAMS = 3000;

function lostBetween(sender: Seals, receiver: Seals): number {
  const opened = Array.from({ length: DATAGRAMS }, () =>
    receiver.open(sender.seal(packet.slice())),
  );
  return opened.filter((one) => one === undefined || Buffer.compare(one, packet) !== 0).length;
}

/** Changes two nodes from one secret to another in steps, and checks after each that they understand each other. */
function change(from: Secret, to: Secret): void {
  const ahead = sealsOf(from);
  const behind = sealsOf(from);
  const bothUnderstand = () => {
    expect(lostBetween(ahead, behind)).toBe(0);
    expect(lostBetween(behind, ahead)).toBe(0);
  };
  for (const node of [ahead, behind]) expect(node.prepare(to)).toBe(true);
  bothUnderstand();
  ahead.usePrepared();
  bothUnderstand();
  behind.usePrepared();
  ahead.forgetPrevious();
  bothUnderstand();
  expect(sealsOf(to).open(behind.seal(packet.slice()))).toEqual(packet);
}

describe("a ring's encryption changes while it runs", () => {
  test("to another key, cipher or hash: no datagram is lost", () => {
    change(secret(1), secret(2));
    change(secret(1), secret(1, "aes128"));
    change(secret(1), { ...secret(1), hash: "sha512" });
  });

  test("to a hash alone and back, with the same key", () => {
    change(secret(1), secret(1, "none"));
    change(secret(1, "none"), secret(1));
  });

  test("to none and back", () => {
    change(secret(1), clear);
    change(clear, secret(1));
  });

  test("the old key opens nothing afterwards", () => {
    const old = sealsOf(secret(1));
    const node = sealsOf(secret(1));
    node.prepare(secret(2));
    node.usePrepared();
    node.forgetPrevious();
    expect(node.open(old.seal(packet))).toBeUndefined();
    expect(node.open(packet)).toBeUndefined();
  });

  test("sealed and opened packets do not change when more packets follow", () => {
    for (const cipher of ["aes256", "none"] as const) {
      const node = sealsOf(secret(1, cipher));
      const packets = Array.from({ length: 50 }, (_, index) => new Uint8Array(1400).fill(index));
      const datagrams = packets.map((each) => node.seal(each));
      expect(datagrams.map((each) => node.open(each) ?? "refused")).toEqual(packets);
    }
  });

  test("preparing the secret in use changes nothing, and cancels what was prepared", () => {
    const node = sealsOf(secret(1));
    expect(node.prepare(secret(2))).toBe(true);
    expect(node.prepare(secret(1))).toBe(false);
    node.usePrepared();
    expect(sealsOf(secret(1)).open(node.seal(packet))).toEqual(packet);
    expect(node.isEncrypted).toBe(true);
    expect(() => node.prepare({ ...secret(3), hash: "none" })).toThrow("needs a hash");
  });
});
