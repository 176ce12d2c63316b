/** Changes this host's secrets for cibsecret on another host. The caller passes on one question after the other. */

import type { SecretFiles } from "../../host/secrets.ts";
import { HAS_NEWER_SECRET, type HostAnswer, type HostQuestion } from "../../wire/host-exchange.ts";
import { inBackground } from "./host-files.ts";

type Question = HostQuestion & { readonly ask: "secret" };
type Result = Omit<HostAnswer, "node">;

const DONE: Result = { ok: true, text: "" };

export class SecretChanges {
  /** By resource and parameter: the files that the last value has replaced, if its sender may take it back. */
  private readonly replaced = new Map<
    string,
    { readonly setAt: number | undefined; readonly files: SecretFiles }
  >();

  constructor(
    private readonly folder: string | undefined,
    private readonly say: (text: string) => void,
  ) {}

  async answer(question: Question): Promise<Result> {
    const { resource, parameter, setAt, isTentative, takesBack } = question;
    const key = `${resource} ${parameter}`;
    if (takesBack !== undefined) {
      const former = this.replaced.get(key);
      if (former?.setAt !== takesBack) return { ok: false, text: "it has not stored that value" };
      await inBackground("restoreSecret", resource, parameter, former.files, this.folder);
      this.replaced.delete(key);
      this.say(`The change of the secret ${parameter} of ${resource} was taken back`);
      return DONE;
    }
    this.replaced.delete(key);
    if (isTentative) {
      const files = await inBackground("secretFiles", resource, parameter, this.folder);
      this.replaced.set(key, { setAt, files });
    }
    return await this.store(question);
  }

  private async store({ resource, parameter, value, setAt, isResent }: Question): Promise<Result> {
    const { folder } = this;
    if (isResent && setAt !== undefined) {
      const newer = await inBackground("newerSecret", resource, parameter, setAt, folder);
      if (newer !== undefined)
        return newer === value ? DONE : { ok: false, text: HAS_NEWER_SECRET };
    }
    if (value === undefined) await inBackground("deleteSecret", resource, parameter, folder);
    else {
      const refusal = await inBackground("writeSecret", resource, parameter, value, folder, setAt);
      if (refusal !== undefined) return { ok: false, text: refusal };
    }
    this.say(
      `The secret ${parameter} of ${resource} was changed by an administrator on another host`,
    );
    return DONE;
  }
}
