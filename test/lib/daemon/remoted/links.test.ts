/** The port of pacemaker-remoted: who gets in, and what the log says about others. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lazy } from "../../../../lib/base/lazy.ts";
import { limits } from "../../../../lib/base/limits.ts";
import { ClusterLinks } from "../../../../lib/daemon/remoted/links.ts";
import type { RemotedEvent } from "../../../../lib/pacemaker/remote/api.ts";
import { readRemoteCredentials } from "../../../../lib/runtime/remote-key.ts";
import {
  connectRemote,
  type LinkFailure,
  type RemoteLink,
} from "../../../../lib/runtime/remote-link.ts";
import { isMissing } from "../../../missing.ts";
import { tlsTest } from "../../support/tls-test.ts";

const folder = mkdtempSync(join(tmpdir(), "links-"));
const keyPath = join(folder, "authkey");
const KEY = "the key of the cluster";
const listening: ClusterLinks[] = [];

afterAll(() => {
  for (const links of listening) links.close();
  rmSync(folder, { recursive: true });
});

function freePort(): Promise<number> {
  const server = createServer();
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      const port = typeof address === "object" && address !== null ? address.port : 0;
      server.close(() => resolve(port));
    });
  });
}

/** A remote node's port, with what it reports. */
async function listen(env = { PCMK_authkey_location: keyPath }) {
  const port = await freePort();
  const events: RemotedEvent[] = [];
  const warnings: string[] = [];
  const links = new ClusterLinks({
    address: "127.0.0.1",
    port,
    env,
    post: (event) => events.push(event),
    warn: (text) => warnings.push(text),
  });
  listening.push(links);
  await links.listen();
  /** Waits until so many members have connected: their end is open a moment earlier than ours. */
  const opened = async (count: number) => {
    while (events.filter((event) => event.kind === "link-opened").length < count) {
      await Bun.sleep(1);
    }
  };
  return { port, events, warnings, opened };
}

/** Returns an open link, or why there is none. */
function connect(port: number, key): Promise<RemoteLink | LinkFailure> {
  const credentials = typeof key === "string" ? { proof: Buffer.from(key) } : key;
  return new Promise((resolve) => {
    const target = { host: "127.0.0.1", port, credentials, timeoutMs: 5000 };
    const link = connectRemote(target, {
      onOpen: () => resolve(link),
      onMessage: () => {},
      onEnd: resolve,
    });
  });
}

tlsTest("a member with another key is refused, and the log says so once", async () => {
  writeFileSync(keyPath, KEY);
  const { port, events, warnings } = await listen();
  expect(await connect(port, "another key")).toBe("wrong-key");
  expect(await connect(port, "another key")).toBe("wrong-key");
  const reason = `the key in ${keyPath} differs from the key there`;
  expect(warnings).toEqual([`Refused a connection from 127.0.0.1: ${reason}`]);
  expect(events).toEqual([]);
});

tlsTest("a new key counts without a restart", async () => {
  rmSync(keyPath, { force: true });
  const { port, events, warnings, opened } = await listen();
  expect(typeof (await connect(port, KEY))).toBe("string");
  expect(warnings[0]).toContain(`${keyPath} is missing`);
  writeFileSync(keyPath, KEY);
  expect(typeof (await connect(port, KEY))).toBe("object");
  await opened(1);
  expect(events).toMatchObject([{ kind: "link-opened", address: "127.0.0.1" }]);
});

tlsTest("links that lost members leave behind keep nobody out", async () => {
  writeFileSync(keyPath, KEY);
  const { port, events, opened } = await listen();
  for (let count = 0; count <= limits.remoteConnections; count++) await connect(port, KEY);
  await opened(limits.remoteConnections + 1);
  expect(events.find((event) => event.kind === "link-closed")).toMatchObject({ link: 1 });
});

/** Makes an authority that has signed "host", "node" and "thief" and has revoked "thief", and "stranger", which has signed itself. */
const makeCertificates = lazy(() => {
  const script = `set -e; new="req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    for n in ca stranger; do openssl $new -x509 -subj /CN=$n -keyout $n.key -out $n.pem; done
    for n in host node thief; do
      openssl $new -subj /CN=$n -keyout $n.key | openssl x509 -req -CA ca.pem -CAkey ca.key -CAcreateserial -out $n.pem
    done
    : > index; printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\ndefault_md=sha256\\n' > ca.conf
    ca="openssl ca -config ca.conf -cert ca.pem -keyfile ca.key"
    $ca -revoke thief.pem; $ca -gencrl -crldays 1 -out revoked.pem`;
  const { exitCode, stderr } = Bun.spawnSync(["sh", "-c", script], { cwd: folder });
  if (exitCode !== 0) throw new Error(`${stderr}`);
});

function certified(name) {
  makeCertificates();
  const files = { ca: "ca.pem", cert: `${name}.pem`, key: `${name}.key`, crl: "revoked.pem" };
  const entries = Object.entries(files).map(([k, file]) => [`PCMK_${k}_file`, join(folder, file)]);
  return { PCMK_authkey_location: keyPath, ...Object.fromEntries(entries) };
}

/** Returns whether the remote node lets a member with these settings in. */
async function isAdmitted({ port, events, warnings }, env) {
  const before = [events.length, warnings.length];
  const link = await connect(port, readRemoteCredentials(env));
  // With TLS 1.3, the member's end is open before its certificate has been checked.
  while (events.length === before[0] && warnings.length === before[1]) await Bun.sleep(1);
  const isOpened = events.length > before[0];
  link.close?.();
  return isOpened;
}

const certificateTest = isMissing("openssl", "certificates of remote nodes") ? test.skip : tlsTest;

certificateTest(
  "PCMK_ca_file, PCMK_cert_file, PCMK_key_file and PCMK_crl_file decide who gets in, not the key",
  async () => {
    writeFileSync(keyPath, KEY);
    const meet = async (host, member) => isAdmitted(await listen(host), member);
    const host = certified("host");
    const withKey = { PCMK_authkey_location: keyPath };
    expect(await meet(host, certified("node"))).toBe(true);
    expect(await meet(host, withKey)).toBe(false);
    expect(await meet(withKey, certified("node"))).toBe(false);
    for (const name of ["stranger", "thief"]) {
      expect([await meet(host, certified(name)), await meet(certified(name), host)]).toEqual([
        false,
        false,
      ]);
    }
    expect(await meet({ ...host, PCMK_crl_file: "" }, certified("thief"))).toBe(true);
  },
);

certificateTest.each([
  [{ PCMK_key_file: "" }, "PCMK_ca_file is set, but PCMK_key_file is not"],
  [{ PCMK_crl_file: join(folder, "lost") }, "lost is missing. PCMK_crl_file names it"],
  [{ PCMK_crl_file: keyPath }, "The list of revoked certificates cannot be used"],
  [{ PCMK_ca_file: keyPath }, "The certificate authority cannot be used"],
  [{ PCMK_key_file: join(folder, "node.key") }, "with its private key cannot be used"],
  [{ PCMK_tls_priorities: "STRONG" }, "TLS with the priorities STRONG"],
])(
  "certificates that cannot be used let nobody in, and the log says why (%#)",
  async (wrong, text) => {
    writeFileSync(keyPath, KEY);
    const remote = await listen({ ...certified("host"), ...wrong });
    expect(await isAdmitted(remote, { PCMK_authkey_location: keyPath })).toBe(false);
    expect(remote.warnings).toEqual([expect.stringContaining(text)]);
  },
);

tlsTest("PCMK_tls_priorities limits the ciphers", async () => {
  writeFileSync(keyPath, KEY);
  const only = (cipher) => ({
    PCMK_authkey_location: keyPath,
    PCMK_tls_priorities: `NORMAL:-CIPHER-ALL:+${cipher}`,
  });
  const remote = await listen(only("CHACHA20-POLY1305"));
  expect(await isAdmitted(remote, only("AES-128-GCM"))).toBe(false);
  expect(await isAdmitted(remote, only("CHACHA20-POLY1305"))).toBe(true);
});
