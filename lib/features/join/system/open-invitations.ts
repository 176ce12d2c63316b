/** The tokens that are open at a port. Each is a file that only root can read, so several commands can add theirs at once. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { uptime } from "node:os";
import { readToken, tokenText } from "../invitation.ts";

export class OpenInvitations {
  /** @param nowS a clock that does not jump, as the time of day often does on a new host */
  constructor(
    private readonly folder: string,
    private readonly nowS: () => number = uptime,
  ) {}

  private write(token: Uint8Array, hosts: number, untilS: number): void {
    const [file, fresh] = [`${this.folder}/${tokenText(token)}`, `${this.folder}/.${process.pid}`];
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    writeFileSync(fresh, `${hosts} ${untilS}\n`, { mode: 0o600 });
    renameSync(fresh, file);
  }

  private read(token: Uint8Array): readonly number[] {
    try {
      return readFileSync(`${this.folder}/${tokenText(token)}`, "utf8")
        .split(" ")
        .map(Number);
    } catch {
      return [];
    }
  }

  open(token: Uint8Array, hosts: number, minutes: number): void {
    this.write(token, hosts, this.nowS() + 60 * minutes);
  }

  isOpen(token: Uint8Array): boolean {
    const [hosts = 0, untilS = 0] = this.read(token);
    return hosts > 0 && this.nowS() < untilS;
  }

  get tokens(): readonly Uint8Array[] {
    const names = existsSync(this.folder) ? readdirSync(this.folder) : [];
    return names.flatMap((name) => readToken(name) ?? []).filter((token) => this.isOpen(token));
  }

  /** A host has joined with this token. */
  use(token: Uint8Array): void {
    const [hosts = 0, untilS = 0] = this.read(token);
    this.write(token, hosts - 1, untilS);
  }

  cancel(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
