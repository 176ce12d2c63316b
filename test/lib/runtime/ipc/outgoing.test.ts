import { expect, test } from "bun:test";
import { limits } from "../../../../lib/base/limits.ts";
import type { ServerChannel } from "../../../../lib/runtime/ipc/channel.ts";
import { Outgoing } from "../../../../lib/runtime/ipc/outgoing.ts";

/** Creates a client with room for some messages. `notices` collects what its server was notified of. */
function client() {
  const state = { room: 0, received: [] as number[], notices: [] as string[] };
  const sendEvent = (message: Uint8Array) => {
    if (state.room === 0) return "again";
    state.room--;
    state.received.push(message[0]!);
    return "written";
  };
  const outgoing: Outgoing = new Outgoing(
    { sendEvent } as Partial<ServerChannel> as ServerChannel,
    {
      onEventWritten: () => {},
      onBehind: (isBehind) => state.notices.push(isBehind ? "behind" : "up to date"),
      onBroken: (reason) => {
        state.notices.push(reason);
        outgoing.close();
      },
    },
  );
  return { state, outgoing };
}

const MIB = 1024 * 1024;
const message = (number: number) => new Uint8Array(MIB).fill(number);

test("a client that reads slowly is behind until it has read most messages", async () => {
  const { state, outgoing } = client();
  outgoing.send("event", message(0));
  state.room = 1;
  while (state.received.length === 0) await Bun.sleep(1);
  const most = limits.ipcBehindBytes / MIB;
  for (let i = 1; i <= most; i++) outgoing.send("event", message(i));
  expect(state.notices).toEqual(["behind"]);
  state.room = most;
  while (state.received.length <= most) await Bun.sleep(1);
  expect(state.notices).toEqual(["behind", "up to date"]);
  expect(state.received).toEqual(Array.from({ length: most + 1 }, (_, i) => i));
  outgoing.close();
});

test("a client that does not read is dropped at the limit", () => {
  const { state, outgoing } = client();
  for (let i = 0; state.notices.length === 0; i++) outgoing.send("event", message(i & 0xff));
  expect(state.notices).toEqual(["does not read: 64 MiB are waiting"]);
});
