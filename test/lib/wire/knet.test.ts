/** Captured knet packets, plain and sealed, decode and re-encode byte for byte; so do ours. */
import { describe, expect, test } from "bun:test";
import { createDecipheriv } from "node:crypto";
import { makeSeal } from "../../../lib/daemon/corosync/seal.ts";
import { decodeKnet, encodeKnet, type KnetPacket } from "../../../lib/wire/knet.ts";
import { capturedKey, captures } from "./captures.ts";

const hex = (data: Uint8Array): string => Buffer.from(data).toString("hex");

describe("captured packets", () => {
  const packets = captures("knet");
  const isSealed = ({ name }: { readonly name: string }) => name.startsWith("sealed-");

  for (const { name, data } of packets.filter((packet) => !isSealed(packet))) {
    test(name, () => {
      const packet = decodeKnet(data);
      expect(packet && hex(encodeKnet(packet))).toBe(hex(data));
    });
  }

  for (const { name, data } of packets.filter(isSealed)) {
    test(name, () => {
      const seal = makeSeal("aes256", "sha256", capturedKey());
      const clear = seal.open(data);
      if (clear === undefined) throw new Error("the seal does not open");
      const packet = decodeKnet(clear);
      expect(packet && hex(encodeKnet(packet))).toBe(hex(clear));
      expect(seal.seal(clear)).toHaveLength(data.length);
      expect(seal.open(seal.seal(clear))).toEqual(clear);
      const altered = new Uint8Array(data);
      altered[20] = (altered[20] ?? 0) ^ 1;
      expect(seal.open(altered)).toBeUndefined();
    });
  }
});

describe("our packets", () => {
  const samples: readonly KnetPacket[] = [
    {
      kind: "data",
      nodeId: 7,
      seq: 65535,
      compress: 0,
      broadcast: true,
      fragments: 2,
      fragment: 2,
      channel: 0,
      payload: new Uint8Array([1, 2, 3]),
    },
    { kind: "ping", nodeId: 7, link: 1, stamp: new Uint8Array(16).fill(9), seq: 4, timed: 1 },
    { kind: "pmtud-reply", nodeId: 7, link: 0, size: 1500, padding: new Uint8Array(0) },
  ];
  for (const sample of samples) {
    test(`${sample.kind} decodes as it was encoded, but not if it is truncated`, () => {
      const data = encodeKnet(sample);
      expect(decodeKnet(data)).toEqual(sample);
      const shortest = sample.kind === "data" ? 14 : data.length;
      for (let length = 0; length < shortest; length++) {
        expect(decodeKnet(data.subarray(0, length))).toBeUndefined();
      }
    });
  }
});

describe("seals", () => {
  const key = new Uint8Array(256).map((_, index) => index);
  for (const cipher of ["none", "aes128", "aes192", "aes256"] as const) {
    for (const hash of ["md5", "sha1", "sha256", "sha384", "sha512"] as const) {
      test(`${cipher} with ${hash}: the calculated room is what fits`, () => {
        const seal = makeSeal(cipher, hash, key);
        const packet = new Uint8Array(seal.room(496));
        expect(seal.seal(packet).length).toBeLessThanOrEqual(496);
        expect(seal.seal(new Uint8Array(packet.length + 1)).length).toBeGreaterThan(496);
        expect(seal.open(seal.seal(packet))).toHaveLength(packet.length);
        const other = makeSeal(cipher, hash, key.toReversed());
        expect(other.open(seal.seal(packet))).toBeUndefined();
        expect(seal.open(new Uint8Array(3))).toBeUndefined();
      });
    }
  }

  test("a seal opens packets of every length in any order, even after altered ones", () => {
    const [one, two] = [makeSeal("aes256", "sha256", key), makeSeal("aes256", "sha256", key)];
    const packets = Array.from({ length: 70 }, (_, length) => new Uint8Array(length).fill(length));
    const sealed = packets.map((packet) => one.seal(packet));
    expect(new Set(sealed.map((data) => hex(data.subarray(0, 16)))).size).toBe(packets.length);
    for (const [index, data] of [...sealed.entries()].reverse()) {
      expect(two.open(data.subarray(1))).toBeUndefined();
      expect(two.open(data)).toEqual(Buffer.from(packets[index]!));
    }
  });

  test("sealed packets are standard AES-CBC with the IV in front", () => {
    const packet = new Uint8Array(100).map((_, index) => index);
    const seal = makeSeal("aes128", "sha1", key);
    for (const data of [seal.seal(packet.slice()), seal.seal(packet.slice())]) {
      const iv = data.subarray(0, 16);
      const decoding = createDecipheriv("aes-128-cbc", key.subarray(0, 16), iv);
      const body = data.subarray(16, data.length - 20);
      expect(Buffer.concat([decoding.update(body), decoding.final()])).toEqual(Buffer.from(packet));
    }
  });

  test("a cipher without a hash, or with a short key, is refused", () => {
    expect(() => makeSeal("aes256", "none", key)).toThrow();
    expect(() => makeSeal("aes256", "sha1", key.subarray(0, 8))).toThrow();
  });
});
