/**
 * Tokens for scripts (`quorate web token`). Each acts for a user of this host, so the cluster's access rules apply, and can only read
 * unless it was made for changes. The file contains hashes, never the tokens themselves.
 */

import * as v from "valibot";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { formatOfJson, refuseNewerFile } from "../../../base/formats.ts";
import { type Checked, parseJson } from "../../../base/json.ts";
import { entropyBytes } from "../../../runtime/entropy.ts";
import { secretHash } from "./logins.ts";
import { readSettings, settingsPath, writeSettings } from "./settings-folder.ts";

const storedToken = v.object({
  name: v.string(),
  user: v.string(),
  canChange: v.boolean(),
  /** ISO date. */
  since: v.string(),
  hash: v.string(),
});

export type Token = Checked<typeof storedToken>;

/** Tells tokens from other secrets, also for programs that look for secrets in published code. */
const PREFIX = "quorate_";
const NAME = /^[\w.-]{1,64}$/;
const SECRET_BYTES = 32;

/** Returns a random secret that cannot be guessed. */
export function newSecret(): string {
  return Buffer.from(entropyBytes(SECRET_BYTES)).toString("base64url");
}

export function isToken(secret: string): boolean {
  return secret.startsWith(PREFIX);
}

export class TokenFile {
  private readonly path: string;

  constructor(path = settingsPath("web-tokens.json")) {
    this.path = path;
  }

  /** Returns all tokens. @throws CrmError if the file cannot be read, or is from a newer version */
  list(): readonly Token[] {
    const text = readSettings(this.path);
    if (text === undefined) return [];
    const stored = parseJson(text);
    for (const part of [stored].flat()) refuseNewerFile("tokens", formatOfJson(part), this.path);
    if (v.is(v.array(storedToken), stored)) return stored;
    throw new CrmError(
      `${this.path} is damaged; remove it, and create the tokens again`,
      Exit.configError,
    );
  }

  /** Creates a token. @returns its text, which is not stored anywhere @throws CrmError */
  add(token: Omit<Token, "hash">): string {
    const tokens = this.list();
    if (!NAME.test(token.name)) {
      const text = `'${token.name}' cannot be the name of a token: use letters, digits, '.', '_' and '-'`;
      throw new CrmError(text, Exit.usage);
    }
    if (tokens.some(({ name }) => name === token.name)) {
      const text = `there is a token ${token.name} already; \`quorate web token remove ${token.name}\` removes it`;
      throw new CrmError(text, Exit.exists);
    }
    const secret = `${PREFIX}${newSecret()}`;
    this.write([...tokens, { ...token, hash: secretHash(secret) }]);
    return secret;
  }

  /** @throws CrmError if there is no such token */
  remove(name: string): void {
    const tokens = this.list();
    const rest = tokens.filter((token) => token.name !== name);
    if (rest.length === tokens.length) {
      throw new CrmError(
        `there is no token ${name}; \`quorate web token list\` shows all`,
        Exit.noSuch,
      );
    }
    this.write(rest);
  }

  private write(tokens: readonly Token[]): void {
    writeSettings(this.path, `${JSON.stringify(tokens, undefined, 2)}\n`);
  }
}
