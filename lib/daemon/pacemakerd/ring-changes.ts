/**
 * This node's part in a change of corosync.conf or of the ring's key (lib/features/join/CHANGES.md). It keeps the note on disk, and does the
 * steps that it is asked for.
 */
import { statSync } from "node:fs";
import { isRejection, type Rejection } from "../../base/error.ts";
import { inputs } from "../../base/input-kinds.ts";
import { limits } from "../../base/limits.ts";
import { encodeText } from "../../base/text-bytes.ts";
import { type CorosyncConfig, readConfig } from "../../corosync/conf/config.ts";
import {
  areNodesInUse,
  CONF_MODE,
  KEY_MODE,
  keyFacts,
  keysOnDisk,
  pendingChange,
} from "../../host/ring-files.ts";
import { epochMs } from "../../runtime/clock.ts";
import { readTextFile, readWhole } from "../../runtime/disk.ts";
import { TlsChannel } from "../../runtime/tls-channel.ts";
import type { ChangeQuestion } from "../../wire/host-exchange.ts";
import type { IpcTransport } from "../../wire/ipc/transport.ts";
import {
  type ChangeState,
  hasBegun,
  isSameConf,
  keyFingerprint,
  pendingChangePath,
  type RingChange,
  stagedKeyPath,
} from "../../wire/ring-change.ts";
import { inBackground } from "./host-files.ts";

export interface RingChangesOptions {
  readonly nodeName: string;
  readonly confFile: string;
  readonly say: (text: string) => void;
}

function must(failure: Rejection | undefined): void {
  if (failure !== undefined) throw new Error(failure.text);
}

function readKey(path: string): Uint8Array {
  const key = readWhole(path, inputs.ringKey);
  if (key instanceof Uint8Array) return key;
  throw new Error(isRejection(key) ? key.text : `${path} does not exist`);
}

export class RingChanges {
  /** The exchange over which a new key arrives. */
  private channel: TlsChannel | undefined;

  constructor(
    private readonly ipc: IpcTransport,
    private readonly options: RingChangesOptions,
  ) {}

  /** Returns the text of the answer. Rejects with the reason for a refusal. */
  async answer(question: ChangeQuestion): Promise<string> {
    switch (question.ask) {
      case "change":
        return JSON.stringify(await this.state());
      case "handshake":
        return this.shakeHands(question.records);
      case "stage":
        await this.stage(question);
        return "";
      case "apply":
      case "drop":
      case "forget": {
        const change = pendingChange(this.options.confFile);
        if (change?.id !== question.change) return "";
        if (question.ask === "apply") await this.apply(change);
        else if (question.ask === "forget" || !hasBegun(change, await this.state()))
          await this.forget(change);
        return "";
      }
    }
  }

  close(): void {
    this.channel?.close();
    this.channel = undefined;
  }

  private parse(text: string): CorosyncConfig {
    const { confFile } = this.options;
    const { config, problems } = readConfig(text, confFile);
    if (config !== undefined) return config;
    const wrong = problems.find(({ severity }) => severity === "error");
    throw new Error(`${confFile}:${wrong?.line}: ${wrong?.text}`);
  }

  private get text(): string {
    return readTextFile(this.options.confFile, inputs.corosyncConf) ?? "";
  }

  private async state(): Promise<ChangeState> {
    const { ipc, text } = this;
    const { confFile } = this.options;
    const config = this.parse(text);
    return {
      pending: pendingChange(confFile),
      text,
      ageMs: Math.abs(epochMs() - statSync(confFile).mtimeMs),
      isInUse: await areNodesInUse(ipc, config),
      keys: await keyFacts(ipc, keysOnDisk(config)),
    };
  }

  /** Returns the messages in the TLS records that are meant for this node. */
  private receive(records: Readonly<Record<string, string>> | undefined): readonly Uint8Array[] {
    const data = Buffer.from(records?.[this.options.nodeName] ?? "", "base64");
    const received = this.channel?.receive(data);
    if (received !== undefined && "messages" in received) return received.messages;
    throw new Error("the exchange of keys has failed; is its key file that of the other nodes?");
  }

  private shakeHands(records: Readonly<Record<string, string>>): string {
    this.close();
    const key = readKey(this.parse(this.text).totem.keyfile);
    this.channel = new TlsChannel(key, "called", limits.ringKeyMaximumBytes);
    this.receive(records);
    return Buffer.concat(this.channel.takeOutgoing()).toString("base64");
  }

  private async stage(question: ChangeQuestion & { ask: "stage" }): Promise<void> {
    const { change, replaces, records } = question;
    const { confFile, say } = this.options;
    const earlier = pendingChange(confFile);
    if (earlier?.id === change.id) return;
    if (earlier !== undefined && earlier.id !== replaces) {
      throw new Error(`"${earlier.what}" is not finished there; try again`);
    }
    if (!isSameConf(this.text, change.before)) {
      throw new Error(`${confFile} has changed in the meantime; try again`);
    }
    const { keyfile } = this.parse(change.after).totem;
    // Once another node has applied the change, it is too late to find that out.
    must(await inBackground("whyIrreplaceable", change.key === undefined ? confFile : keyfile));
    if (earlier?.key !== undefined) await this.forget(earlier);
    // The note comes first, so that no key is left behind without one.
    must(
      await inBackground(
        "writeDurably",
        pendingChangePath(confFile),
        encodeText(JSON.stringify(change)),
      ),
    );
    if (change.key !== undefined) {
      const [key] = this.receive(records);
      this.close();
      const isUsable = key !== undefined && key.length >= limits.ringKeyMinimumBytes;
      if (!isUsable || keyFingerprint(key) !== change.key) {
        throw new Error("the new key has not arrived");
      }
      must(await inBackground("writeDurably", stagedKeyPath(keyfile), key, { mode: KEY_MODE }));
    }
    say(`This node takes part in "${change.what}"`);
  }

  private async apply({ what, before, after, key }: RingChange): Promise<void> {
    const { confFile, say } = this.options;
    if (key === undefined) {
      if (!isSameConf(this.text, before)) return;
      must(await inBackground("writeNamedFile", confFile, encodeText(after), CONF_MODE));
      say(`${confFile} was replaced for "${what}"`);
      return;
    }
    const { keyfile } = this.parse(after).totem;
    if (keyFingerprint(readKey(keyfile)) === key) return;
    must(await inBackground("writeNamedFile", keyfile, readKey(stagedKeyPath(keyfile)), KEY_MODE));
    say(`${keyfile} was replaced for "${what}"`);
  }

  private async forget(change: RingChange): Promise<void> {
    if (change.key !== undefined) {
      const config = this.parse(change.after);
      // The only copy of the key in use must not be removed.
      if ((await keyFacts(this.ipc, {})).inUse === change.key) await this.apply(change);
      must(await inBackground("writeDurably", stagedKeyPath(config.totem.keyfile), undefined));
    }
    must(await inBackground("writeDurably", pendingChangePath(this.options.confFile), undefined));
  }
}
