/** Known bugs by which a configuration is refused that works on the originals. */

import { expect } from "bun:test";
import { readConfig } from "../../lib/corosync/conf/config.ts";
import { knownBug } from "./known-bug.ts";

knownBug("Nodes cannot use link-local addresses", {
  play() {
    const text = `totem {
  version: 2
  cluster_name: web
}
nodelist {
  node {
    ring0_addr: fe80::1%eth0
    nodeid: 1
  }
}
quorum {
  provider: corosync_votequorum
}
`;
    const { problems } = readConfig(text, "corosync.conf");
    return problems.find(({ severity }) => severity === "error")?.text;
  },
  today: expect.stringContaining("is a link-local address"),
  right: undefined,
});
