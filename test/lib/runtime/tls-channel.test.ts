/** The channel between a new host and a member. */
import { expect } from "bun:test";
import { TlsChannel } from "../../../lib/runtime/tls-channel.ts";
import { tlsTest } from "../support/tls-test.ts";

const token = new Uint8Array(10).fill(7);

/** Passes bytes in small pieces until both sides are quiet. Returns what `called` has received. */
function talk(caller, called) {
  const received = [];
  for (let turn = 0; turn < 4; turn++) {
    const [from, to] = turn % 2 === 0 ? [caller, called] : [called, caller];
    const bytes = Buffer.concat(from.takeOutgoing());
    for (let at = 0; at < bytes.length; at += 100) {
      const result = to.receive(bytes.subarray(at, at + 100));
      if ("broken" in result) return result.broken;
      if (to === called) received.push(...result.messages.map((message) => message.length));
    }
  }
  return received;
}

tlsTest("a member answers, and limits its messages", () => {
  const [caller, called] = [
    new TlsChannel(token, "caller", 0),
    new TlsChannel(token, "called", 20_000),
  ];
  expect(talk(caller, called)).toEqual([]);
  for (const length of [3, 20_000]) caller.send(new Uint8Array(length));
  expect(talk(caller, called)).toEqual([3, 20_000]);
  caller.send(new Uint8Array(20_001));
  expect(talk(caller, called)).toBe("too-long");
  for (const side of [caller, called]) side.close();
});

tlsTest("a wrong token ends the handshake", () => {
  const [caller, called] = [
    new TlsChannel(token.with(0, 8), "caller", 0),
    new TlsChannel(token, "called", 0),
  ];
  expect(talk(caller, called)).toBe("wrong-secret");
  for (const side of [caller, called]) side.close();
});
