/** The certificates that corosync-qnetd makes, and who accepts them, on the loopback address. */
import { beforeAll, describe, expect, test } from "bun:test";
import { EventEmitter, once } from "node:events";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { toolbox } from "../../../../../cmd/applets.ts";
import { ServerLink } from "../../../../../lib/qdevice/client/system/server-link.ts";
import { makeCertificate } from "../../../../../lib/qdevice/server/system/certificates.ts";
import { QnetdConnections } from "../../../../../lib/qdevice/server/system/connections.ts";
import { readIdentity } from "../../../../../lib/qdevice/system/pem-file.ts";
import { realSession } from "../../../../../lib/runtime/session.ts";
import { isMissing } from "../../../../missing.ts";
import { temporaryFolder } from "../../folder.ts";

const folder = temporaryFolder();
const session = realSession("corosync-qnetd", toolbox);
const pathsOf = (name) => ({ file: `${folder}/${name}`, database: `${folder}/db`, nickname: "" });
const read = (name) => readFileSync(`${folder}/${name}`, "utf8");
const blocksOf = (name) => read(name).split(/(?=-----BEGIN)/);
const identityOf = (name) => readIdentity(session, pathsOf(name), false, console.error);

/** Connects both ends, and begins the handshake. */
async function handshake(node: string, serverName?: string) {
  const events = new EventEmitter();
  const post = (event) => events.emit(event.kind, event);
  const next = async (kind) => (await once(events, kind))[0];
  const options = {
    address: "127.0.0.1",
    port: 0,
    maxUnreadBytes: 1000,
    identity: await identityOf("own/server"),
  };
  const server = new QnetdConnections(options, post, () => {});
  const link = new ServerLink(await identityOf(node), post, serverName);
  await server.listen();
  link.connect({
    device: { host: options.address, port: server.server.address().port, forceIpVersion: "0" },
  });
  const [{ client }] = await Promise.all(["client-connected", "server-connected"].map(next));
  link.startTls();
  server.startTls({ client, unread: (await next("client-data")).data });
  return {
    server,
    link,
    client,
    next,
    [Symbol.dispose]() {
      link.disconnect();
      server.close();
    },
  };
}

describe.skipIf(isMissing("openssl", "certificates of the quorum device"))("certificates", () => {
  beforeAll(async () => {
    for (const [name, server] of [
      ["a+b", "own"],
      ["second", "own"],
      ["foreign", "other"],
    ]) {
      writeFileSync(
        `${folder}/${name}`,
        await makeCertificate(session, pathsOf(`${server}/server`), name),
      );
    }
    writeFileSync(
      `${folder}/trusting`,
      blocksOf("foreign").with(2, blocksOf("second")[2]).join(""),
    );
    writeFileSync(`${folder}/reversed`, blocksOf("second").reverse().join(""));
  });

  test("the keys of the server and the authority stay private", () => {
    expect(read("second").match(/(?<=BEGIN )[A-Z ]+/g)).toEqual([
      "PRIVATE KEY",
      "CERTIFICATE",
      "CERTIFICATE",
    ]);
    expect(
      ["server", "authority.pem"].map((name) => statSync(`${folder}/own/${name}`).mode & 0o777),
    ).toEqual([0o600, 0o600]);
  });

  test("a server's certificate from elsewhere gets no new authority", async () => {
    await expect(makeCertificate(session, pathsOf("foreign"), "web")).rejects.toThrow(
      "was made elsewhere",
    );
  });

  test.each([0, 1, 2])("a file without block %d is refused", async (at) => {
    writeFileSync(`${folder}/part`, blocksOf("second").toSpliced(at, 1).join(""));
    await expect(identityOf("part")).rejects.toThrow("must contain a certificate, its key");
  });

  test.each([
    ["a+b", "a+b"],
    ["reversed", "second"],
    ["trusting", undefined],
  ])(
    "the server knows the node with the file %s as %p, and notices its end",
    async (file, name) => {
      using ends = await handshake(file);
      const { server, link, client, next } = ends;
      const [{ commonName }] = await Promise.all(
        ["client-encrypted", "server-encrypted"].map(next),
      );
      link.send(Uint8Array.of(7));
      server.send({ client, message: (await next("client-data")).data });
      expect([commonName, ...(await next("server-data")).data]).toEqual([name, 7]);
      link.disconnect();
      expect((await next("client-gone")).client).toBe(client);
    },
  );

  test("a node notices that the server has disconnected it", async () => {
    using ends = await handshake("second");
    await Promise.all(["client-encrypted", "server-encrypted"].map(ends.next));
    ends.server.disconnect(ends);
    expect((await ends.next("server-gone")).reason).toBe("the server closed the connection");
  });

  test.each([
    ["foreign", undefined],
    ["second", "Another Server"],
  ])("the node %s, which expects the name %p, refuses the server", async (file, name) => {
    using ends = await handshake(file, name);
    expect(await Promise.race(["server-gone", "server-encrypted"].map(ends.next))).toEqual({
      kind: "server-gone",
      reason: "Server certificate verification failure.",
    });
  });
});
