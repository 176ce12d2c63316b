/** The files of `quorate web`: tokens, and the administrator's own certificate. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fingerprint, loadIdentity } from "../../../../../lib/features/web/system/certificate.ts";
import { isToken, TokenFile } from "../../../../../lib/features/web/system/tokens.ts";
import { isMissing } from "../../../../missing.ts";
import { memoryIpc, memorySession } from "../../../client/memory-ipc.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-web-"));
afterAll(() => rmSync(folder, { recursive: true }));
const session = memorySession(memoryIpc({}));

test("a token is stored as a hash, in a file that only its owner can read", () => {
  const path = join(folder, "new/tokens.json");
  const file = new TokenFile(path);
  const row = { name: "script", user: "anna", canChange: false, since: "2026-12-23" };
  const secret = file.add(row);
  expect(isToken(secret)).toBe(true);
  expect(file.list()).toMatchObject([row]);
  expect(readFileSync(path, "utf8")).not.toContain(secret);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(() => file.add(row)).toThrow("there is a token script already");
  expect(() => file.add({ ...row, name: "a b" })).toThrow("cannot be the name of a token");
  expect(() => file.remove("other")).toThrow("there is no token other");
  file.remove("script");
  expect(file.list()).toEqual([]);
  writeFileSync(path, "{");
  expect(() => file.list()).toThrow("is damaged");
});

/** Makes a key and a certificate. */
function make(name: string) {
  const files = { certificate: join(folder, `${name}.crt`), key: join(folder, `${name}.key`) };
  const done = Bun.spawnSync([
    "openssl",
    "req",
    "-x509",
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:prime256v1",
    "-nodes",
    "-subj",
    `/CN=${name}`,
    "-keyout",
    files.key,
    "-out",
    files.certificate,
  ]);
  expect(done.exitCode).toBe(0);
  return files;
}

test.skipIf(isMissing("openssl", "the page's own certificate"))(
  "an own certificate is used only with its key, and errors name the files",
  async () => {
    const [a, b] = [make("a"), make("b")];
    expect(fingerprint(await loadIdentity(session, a))).toMatch(/^([\dA-F]{2}:){31}[\dA-F]{2}$/);
    const load = (certificate: string, key: string) => loadIdentity(session, { certificate, key });
    await expect(load(a.certificate, b.key)).rejects.toThrow(`${b.key} is not the key of`);
    await expect(load(a.key, a.certificate)).rejects.toThrow(
      "must contain a certificate and its key",
    );
    await expect(load(a.certificate, "/none")).rejects.toThrow("/none does not exist");
  },
);
