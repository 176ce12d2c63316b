/** The client of the quorum device, between a votequorum and a server that the tests play. */
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { configKeys } from "../../../../lib/corosync/conf/keys.ts";
import type {
  QdeviceEffect,
  QdeviceEvent,
  QdeviceSettings,
} from "../../../../lib/qdevice/client/api.ts";
import { QdeviceClient } from "../../../../lib/qdevice/client/client.ts";
import { readSettings } from "../../../../lib/qdevice/client/settings.ts";
import {
  decodeQnetd,
  encodeQnetd,
  type QnetdMessage,
  supported,
} from "../../../../lib/wire/qnetd.ts";

const conf = (device: string) => `totem {
 version: 2
 cluster_name: lab
 transport: udpu
}
nodelist {
${[6, 7].map((id) => ` node {\n ring0_addr: 10.0.0.${id}\n nodeid: ${id}\n }`).join("\n")}
}
quorum {
 provider: corosync_votequorum
 device {
  model: net
  votes: 1
  ${device}
 }
}`;

/** Returns the settings as the daemon reads them, from the keys of the configuration map. */
export function settingsOf(device: string): QdeviceSettings | string {
  const { config, problems } = readConfig(conf(device), "corosync.conf");
  if (config === undefined) throw new Error(problems.map(({ text }) => text).join("; "));
  return readSettings(new Map(configKeys(config).map(({ key, value }) => [key, value])), 6);
}

export const NET = "net {\n host: qnetd\n }";
export const FIRST = { rep: 6, seq: 9 };
export const SECOND = { rep: 6, seq: 13 };

/** Node 6 with its program. */
export class Scene {
  readonly core: QdeviceClient;
  now = 0;
  effects: QdeviceEffect[] = [];
  readonly timers = new Map<string, number>();

  constructor(device = NET, hasCertificate = false) {
    const settings = settingsOf(device);
    if (typeof settings === "string") throw new Error(settings);
    this.core = new QdeviceClient(settings, { hasCertificate });
  }

  post(event: QdeviceEvent): void {
    for (const effect of this.core.step(this.now, event)) {
      this.effects.push(effect);
      if (effect.kind === "set-timer") this.timers.set(effect.name, this.now + effect.delayMs);
      else if (effect.kind === "cancel-timer") this.timers.delete(effect.name);
    }
  }

  /** Returns what the program has done since the last call. */
  did(): readonly QdeviceEffect[] {
    const { effects } = this;
    this.effects = [];
    return effects;
  }

  /** Returns the messages for the server since the last call. */
  sent(): readonly QnetdMessage[] {
    return this.did().flatMap((effect) => {
      const message = effect.kind === "send-message" ? decodeQnetd(effect.message) : undefined;
      return typeof message === "object" ? [message] : [];
    });
  }

  /** Returns the votes that votequorum has been told since the last call. */
  polls(): readonly string[] {
    return this.did().flatMap((effect) =>
      effect.kind === "poll" ? [`${effect.castsVote ? "vote" : "none"} ${effect.ringId.seq}`] : [],
    );
  }

  serve(message: QnetdMessage): void {
    this.post({ kind: "server-data", data: encodeQnetd(message) });
  }

  /** Lets time pass; corosync and the server answer as long as they are alive. */
  pass(ms: number, alive = { corosync: true, server: true }): void {
    const end = this.now + ms;
    for (;;) {
      const [next] = [...this.timers].toSorted((a, b) => a[1] - b[1]);
      if (next === undefined || next[1] > end) break;
      this.timers.delete(next[0]);
      this.now = next[1];
      const before = this.effects.length;
      this.post({ kind: "timer", name: next[0] });
      for (const effect of this.effects.slice(before)) this.answer(effect, alive);
    }
    this.now = end;
  }

  private answer(effect: QdeviceEffect, alive: { corosync: boolean; server: boolean }): void {
    if (effect.kind === "poll" && alive.corosync) this.post({ kind: "poll-answered" });
    if (effect.kind !== "send-message" || !alive.server) return;
    const message = decodeQnetd(effect.message) as QnetdMessage;
    if (message.type !== "echo-request") return;
    const before = this.effects.length;
    this.serve({ ...message, type: "echo-reply" });
    for (const next of this.effects.slice(before)) this.answer(next, alive);
  }

  /** Connects, and reports a ring. */
  connect(): this {
    this.post({ kind: "ring", ringId: FIRST, members: [6, 7] });
    this.post({ kind: "start" });
    this.post({ kind: "server-connected" });
    this.serve({ type: "preinit-reply", seq: 1, tls: "no" });
    this.serve({ type: "init-reply", seq: 2, error: 0, options: supported.options });
    this.serve({ type: "echo-reply", seq: 1 });
    return this;
  }

  /** The server decides, and votequorum takes note. */
  decide(vote: "ack" | "nack", ringId = FIRST, seq = 1): void {
    this.serve({ type: "vote-info", seq, vote, ringId });
  }
}
