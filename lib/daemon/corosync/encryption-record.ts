/** Keeps on disk whether the ring of a file of corosync 1 or 2 is encrypted, for the next start (corosync/conf/last-encryption.ts). */
import { existsSync } from "node:fs";
import type { PersistEffect } from "../../base/core.ts";
import type { CorosyncConfig } from "../../corosync/conf/config.ts";
import { ENCRYPTED_MARK } from "../../corosync/conf/last-encryption.ts";
import { isBeforeCorosync3 } from "../../corosync/conf/transport.ts";
import { ringIdPath } from "../../corosync/settings.ts";

const markPath = ({ system }: CorosyncConfig): string => `${system.state_dir}/${ENCRYPTED_MARK}`;

export class EncryptionRecord {
  private hasMark: boolean;
  /** The core's latest write of the ring number. */
  private ring: PersistEffect | undefined;

  constructor(
    private config: CorosyncConfig,
    private readonly nodeId: number,
    private readonly write: (effect: PersistEffect) => void,
  ) {
    this.hasMark = existsSync(markPath(config));
  }

  get isInClearText(): boolean {
    return this.config.totem.encryption.hash === "none";
  }

  private get isByDefault(): boolean {
    return this.config.totem.encryption.byDefault === "on";
  }

  /** Passes on a write of the core, and adds the marks to that of the ring number. */
  persist(effect: PersistEffect): void {
    if (effect.path !== ringIdPath(this.config, this.nodeId)) {
      this.write(effect);
      return;
    }
    this.ring = effect;
    // Whichever write a crash interrupts, an encrypted ring keeps one of its marks.
    if (this.isByDefault) this.write({ ...effect, data: Uint8Array.of(...effect.data!, 1) });
    this.updateMark();
    if (!this.isByDefault) this.write(effect);
  }

  /** Takes the configuration that is in effect after a reload. */
  use(config: CorosyncConfig): void {
    const [wasInClearText, wasByDefault] = [this.isInClearText, this.isByDefault];
    this.config = config;
    const isSame = wasInClearText === this.isInClearText && wasByDefault === this.isByDefault;
    if (!isSame && this.ring !== undefined) this.persist(this.ring);
  }

  private updateMark(): void {
    const { config } = this;
    const isDue = !this.isInClearText && !this.isByDefault && isBeforeCorosync3(config.children);
    if (isDue === this.hasMark) return;
    this.hasMark = isDue;
    const data = isDue ? new Uint8Array() : undefined;
    this.write({ kind: "persist", path: markPath(config), data });
  }
}
