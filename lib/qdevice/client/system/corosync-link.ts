/** corosync-qdevice as a client of corosync: reads the settings, registers the device, and passes on events and votes. */
import { type CmapClient, connectCmap } from "../../../client/cmap.ts";
import { withRetries } from "../../../client/corosync.ts";
import { connectVotequorum, type VotequorumClient } from "../../../client/votequorum.ts";
import { sleepMs } from "../../../runtime/clock.ts";
import { CmapTrack } from "../../../wire/ipc/services-cmap.ts";
import type { IpcTransport } from "../../../wire/ipc/transport.ts";
import type { QnetdNode } from "../../../wire/qnetd.ts";
import type { RingId } from "../../../wire/totem.ts";
import type { QdeviceEvent, QdeviceSettings } from "../api.ts";
import { readSettings, settingsPrefixes } from "../settings.ts";
import { UNLISTED_KEY } from "../unlisted.ts";

/** The key that corosync sets to 1 while it reloads its configuration, and then to 0. */
const RELOAD_KEY = "config.reload_in_progress";
/** A registration waits until the ring has delivered it, so corosync may be busy for a while. */
const REGISTRATION_ATTEMPTS = 300;

export interface LinkOptions {
  /** How votequorum calls the device. */
  readonly deviceName: string;
  /** The part with the vote is quorate, however few nodes it has. */
  readonly masterWins: boolean;
}

export class CorosyncLink {
  private constructor(
    private readonly votes: VotequorumClient,
    private readonly cmap: CmapClient,
    private readonly nodeId: number,
    private readonly options: LinkOptions,
  ) {}

  /** Connects to corosync. Rejects if it does not run. */
  static async open(ipc: IpcTransport, options: LinkOptions): Promise<CorosyncLink> {
    const votes = await connectVotequorum(ipc);
    const own = await votes.info(0);
    return new CorosyncLink(votes, await connectCmap(ipc), own?.nodeId ?? 0, options);
  }

  /** Returns the settings, or what is missing in corosync.conf. */
  async readSettings(): Promise<QdeviceSettings | string> {
    const found = new Map<string, string>();
    for (const prefix of settingsPrefixes) {
      for (const key of await this.cmap.keys(prefix)) {
        const value = (await this.cmap.get(key))?.value;
        if (value !== undefined) found.set(key, String(value));
      }
    }
    return readSettings(found, this.nodeId);
  }

  /** Registers the device, and reports the ring and the settings from now on. `ended` is called when corosync has gone. */
  async follow(
    post: (event: QdeviceEvent) => void,
    refused: (why: string) => void,
    ended: () => void,
  ): Promise<void> {
    const { votes, cmap } = this;
    const { deviceName: name, masterWins: allowed } = this.options;
    votes.connection.onClose = ended;
    votes.onEvent = (event) => {
      if (event.event === "nodes") {
        post({ kind: "ring", ringId: event.ringId, members: event.members });
      } else if (event.event === "quorum") {
        // The original corosync also lists the device itself, as node 0.
        const members = event.nodes.filter(({ nodeId }) => nodeId !== 0);
        const nodes = members.map(({ nodeId, state }) => ({ nodeId, state: stateOf(state) }));
        post({ kind: "ring-quorum", quorate: event.quorate, nodes });
      }
    };
    const register = () => votes.device({ op: "register-device", name });
    await withRetries(register, sleepMs, REGISTRATION_ATTEMPTS);
    await votes.device({ op: "master-wins", name, allowed });
    await this.noteUnlisted(undefined);
    await votes.track();
    await cmap.track(RELOAD_KEY, CmapTrack.add | CmapTrack.modify, async (change) => {
      if (Number(change.newValue?.value) !== 0) return;
      const settings = await this.readSettings();
      if (typeof settings === "string") refused(settings);
      else post({ kind: "configure", settings });
    });
  }

  /** Passes on a vote. Resolves when votequorum has answered, whatever it says: a poll about an old ring is refused. */
  async poll(castsVote: boolean, ringId: RingId): Promise<void> {
    const { deviceName: name } = this.options;
    await this.votes.device({ op: "poll-device", name, castsVote, ringId }).catch(() => {});
  }

  /** Leaves the server's refusal for the tools, or takes it away. The vote does not depend on that, so a failure is ignored. */
  async noteUnlisted(text: string | undefined): Promise<void> {
    const done =
      text === undefined
        ? this.cmap.delete(UNLISTED_KEY)
        : this.cmap.set(UNLISTED_KEY, { type: "string", value: text });
    await done.catch(() => {});
  }

  /** Withdraws the device, and with it its vote. */
  async unregister(): Promise<void> {
    const { deviceName: name } = this.options;
    await this.votes.device({ op: "unregister-device", name }).catch(() => {});
  }

  close(): void {
    this.votes.connection.onClose = undefined;
    this.votes.close();
    this.cmap.close();
  }
}

const stateOf = (state: number): NonNullable<QnetdNode["state"]> =>
  state === 1 ? "member" : state === 3 ? "leaving" : "dead";
