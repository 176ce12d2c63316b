/** The connection to the server of a quorum device, on the loopback address. */
import { expect, test } from "bun:test";
import { ServerLink } from "../../../../../lib/qdevice/client/system/server-link.ts";

test.each([
  ["4", "server-connected"],
  ["6", "server-gone"],
])(
  "host and port name a server with IPv4 only, and force_ip_version is %s",
  async (forceIpVersion, kind) => {
    using server = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
    const { promise, resolve } = Promise.withResolvers();
    const link = new ServerLink(undefined, resolve);
    link.connect({ device: { host: "localhost", port: server.port, forceIpVersion } });
    expect((await promise).kind).toBe(kind);
    link.disconnect();
  },
);
