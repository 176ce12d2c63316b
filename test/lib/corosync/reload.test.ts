import { describe, expect, test } from "bun:test";
import { planReload } from "../../../lib/corosync/reload.ts";
import { readHeader } from "../../../lib/wire/fields.ts";
import { CsError } from "../../../lib/wire/ipc/cs-error.ts";
import { encodeCfgRequest } from "../../../lib/wire/ipc/services-cfg.ts";
import { decodeCmapGet, encodeCmapRequest } from "../../../lib/wire/ipc/services-cmap.ts";
import {
  decodeVotequorumInfo,
  encodeVotequorumRequest,
} from "../../../lib/wire/ipc/services-votequorum.ts";
import { configOf, LEGACY_CONF, SimulatedCluster } from "./simulated-cluster.ts";

const CONF = `totem {
  version: 2
  transport: udpu
  token: 1000
}
nodelist {
  node {
    nodeid: 6
    ring0_addr: 10.0.0.6
  }
  node {
    nodeid: 7
    ring0_addr: 10.0.0.7
  }
}
quorum {
  provider: corosync_votequorum
}
`;
const EIGHT = "  node {\n    nodeid: 8\n    ring0_addr: 10.0.0.8\n  }\n}\nquorum {";
const WITH_EIGHT = CONF.replace("}\nquorum {", EIGHT);

describe("which changes of corosync.conf take effect", () => {
  const plan = (text: string, before = CONF) => {
    const { config, lines } = planReload(configOf(before), configOf(text), 6);
    return { config, texts: lines.map((line) => line.text) };
  };

  test("those of timers and nodes", () => {
    const { config, texts } = plan(WITH_EIGHT.replace("token: 1000", "token: 2000"));
    expect(config?.totem.token).toBe(2000);
    expect(config?.nodes.map((node) => node.nodeId)).toEqual([6, 7, 8]);
    expect(texts).toEqual(["adding new UDPU member {10.0.0.8}"]);
    expect(plan(CONF, WITH_EIGHT).texts).toEqual(["removing UDPU member {10.0.0.8}"]);
  });

  test("those of encryption, if the transport stays knet", () => {
    const before = CONF.replace("udpu", "knet");
    const after = before.replace("knet", "knet\n  crypto_cipher: aes256\n  crypto_hash: sha256");
    const { config, texts } = plan(after, before);
    const { cipher, hash, keyFile } = config?.totem.encryption ?? {};
    expect({ cipher, hash, keyFile }).toEqual({
      cipher: "aes256",
      hash: "sha256",
      keyFile: "/etc/corosync/authkey",
    });
    expect(texts).toEqual([]);
  });

  test("not those of transport and name, which are reported, nor encryption that needs the new transport", () => {
    const { config, texts } = plan(
      CONF.replace(
        "transport: udpu",
        "transport: knet\n  cluster_name: other\n  crypto_cipher: aes256\n  crypto_hash: sha256",
      ),
    );
    const fixed = (key: string) =>
      `Modified entry '${key}' in corosync.conf cannot be changed at run-time`;
    expect(texts).toContain(fixed("totem.transport"));
    expect(texts).toContain(fixed("totem.cluster_name"));
    expect(config?.totem).toMatchObject({
      transport: "udpu",
      cluster_name: "",
      encryption: { cipher: "none", keyFile: undefined },
    });
  });

  test("none, if a node's address has changed or the local node is missing", () => {
    const moved = plan(CONF.replace("10.0.0.7", "10.0.0.9"));
    expect(moved.config).toBeUndefined();
    expect(moved.texts[0]).toBe(
      "new config has different address for link 0 (addr changed from 10.0.0.7 to 10.0.0.9). Internal value was NOT changed.",
    );
    expect(plan(CONF.replace("nodeid: 6", "nodeid: 5")).config).toBeUndefined();
  });
});

describe("corosync-cfgtool -R", () => {
  function up(conf = CONF): SimulatedCluster {
    const cluster = new SimulatedCluster(3, [6, 7], conf);
    for (const id of [6, 7]) cluster.start(id);
    cluster.run(3000);
    return cluster;
  }

  function reload(cluster: SimulatedCluster, conf: string): number | undefined {
    cluster.nextConfig = conf === "" ? "corosync.conf:4: unknown entry" : configOf(conf);
    const client = cluster.connect(6, "cfg");
    expect(cluster.request(6, client, encodeCfgRequest({ op: "reload" }))).toBeUndefined();
    cluster.run(1000);
    const answer = cluster.nodes.get(6)!.clients.get(client)!.answers.at(-1);
    return answer === undefined ? undefined : readHeader(answer).error;
  }

  describe.each([
    ["with votequorum", CONF],
    ["without a quorum section", LEGACY_CONF.replace("version: 2", "version: 2\n  token: 1000")],
  ])("%s, the token is not missed", (_, conf) => {
    const withToken = (ms: number) => conf.replace("token: 1000", `token: ${ms}`);

    test.each([
      [7000, 530],
      [530, 7000],
    ])("when its timeout changes from %d to %d ms on one node after the other", (from, to) => {
      for (const late of [6, 7]) {
        for (const readMs of [1, 3, 10, 30, 100, 300]) {
          const cluster = up(withToken(from));
          cluster.run(20_000);
          cluster.nodes.get(late)!.readMs = readMs;
          expect(reload(cluster, withToken(to))).toBe(CsError.ok);
          cluster.run(10_000);
          const log = [...cluster.nodes.values()].flatMap((node) => node.log);
          const losses = log.filter((line) => line.includes("A processor failed"));
          expect({ late, readMs, losses }).toEqual({ late, readMs, losses: [] });
        }
      }
    });
  });

  const shown = (cluster: SimulatedCluster, id: number, key: string) => {
    const message = encodeCmapRequest({ op: "get", key, bufferBytes: 64 });
    const answer = cluster.request(id, cluster.connect(id, "cmap"), message)!;
    return decodeCmapGet(answer).value?.value;
  };

  const number = (cluster: SimulatedCluster, id: number, key: string) => {
    const value = shown(cluster, id, key);
    return value === undefined ? undefined : Number(value);
  };

  const votes = (cluster: SimulatedCluster, id: number) => {
    const message = encodeVotequorumRequest({ op: "get-info", nodeId: id });
    return decodeVotequorumInfo(cluster.request(id, cluster.connect(id, "votequorum"), message)!)!;
  };

  test("every node adopts the new timers and votes, and then the client is answered", () => {
    const cluster = up();
    expect(reload(cluster, WITH_EIGHT.replace("token: 1000", "token: 2000"))).toBe(CsError.ok);
    for (const id of [6, 7]) {
      expect(number(cluster, id, "runtime.config.totem.token")).toBe(2650);
      expect(votes(cluster, id)).toMatchObject({ expectedVotes: 3, quorum: 2 });
      expect(number(cluster, id, "config.reload_in_progress")).toBe(0);
    }
    expect(reload(cluster, CONF)).toBe(CsError.ok);
    for (const id of [6, 7]) {
      expect(number(cluster, id, "nodelist.node.2.nodeid")).toBeUndefined();
      expect(votes(cluster, id).expectedVotes).toBe(2);
    }
  });

  test("the map keeps what needs a restart, and shows no encryption that is not in use", () => {
    const conf = (name: string, ttl: number) =>
      CONF.replace("token: 1000", `cluster_name: ${name}\n  interface {\n    ttl: ${ttl}\n  }`);
    const cluster = up(conf("web", 1));
    const knet = "knet\n  crypto_cipher: aes256\n  crypto_hash: sha256\n  token: 2000";
    const next = `${conf("shop", 1).replace("udpu", knet)}system {\n  sched_rr: no\n}\n`;
    for (const text of [next, next]) {
      expect(reload(cluster, text)).toBe(CsError.ok);
      expect(shown(cluster, 7, "totem.cluster_name")).toBe("web");
      expect(shown(cluster, 7, "totem.crypto_cipher")).toBeUndefined();
      expect(shown(cluster, 7, "system.sched_rr")).toBeUndefined();
      expect(number(cluster, 7, "totem.token")).toBe(2000);
    }
    expect(reload(cluster, conf("web", 5).replace("udpu", "udp"))).toBe(CsError.ok);
    expect(number(cluster, 7, "totem.interface.0.ttl")).toBe(1);
  });

  test("two_node can be turned on and off", () => {
    const cluster = up();
    const provider = "provider: corosync_votequorum";
    expect(reload(cluster, CONF.replace(provider, `${provider}\n  two_node: 1`))).toBe(CsError.ok);
    expect(votes(cluster, 6).quorum).toBe(1);
    cluster.crash(7);
    cluster.run(5000);
    expect(cluster.nodes.get(6)!.log.at(-2)).toContain("Members[1]: 6");
    expect(votes(cluster, 6)).toMatchObject({ quorum: 1, totalVotes: 1 });
    expect(reload(cluster, CONF)).toBe(CsError.ok);
    expect(votes(cluster, 6).quorum).toBe(2);
  });

  test("a client gets no answer when the file is read for another reason", () => {
    const cluster = up();
    const config = configOf(CONF);
    cluster.nextConfig = config;
    const ask = (id: number) => {
      const client = cluster.connect(id, "cfg");
      cluster.request(id, client, encodeCfgRequest({ op: "reload" }));
      return cluster.nodes.get(id)!.clients.get(client)!.answers;
    };
    const first = ask(6);
    cluster.post(6, { kind: "configuration-read", cause: "names", config, problems: [] });
    expect(first).toHaveLength(0);
    cluster.run(1000);
    expect(first).toHaveLength(1);
    ask(7);
    const { log } = cluster.nodes.get(6)!;
    while (!log.at(-1)!.includes("requested by node 7")) cluster.run(0.1);
    const second = ask(6);
    cluster.run(1);
    expect(second).toHaveLength(0);
    cluster.run(1000);
    expect(second).toHaveLength(1);
  });

  test("a file with an error is refused, and changes nothing", () => {
    const cluster = up();
    expect(reload(cluster, "")).toBe(CsError.invalidParameter);
    expect(cluster.nodes.get(7)!.log.at(-1)).toContain("Unable to reload config file: ");
    expect(number(cluster, 6, "runtime.config.totem.token")).toBe(1000);
  });

  test("logging.debug in the map takes effect at once, and a reload removes it if it is not in the file", () => {
    const cluster = up();
    const client = cluster.connect(6, "cmap");
    const key = "logging.debug";
    const set = (value: string) => {
      const message = encodeCmapRequest({ op: "set", key, value: { type: "string", value } });
      expect(readHeader(cluster.request(6, client, message)!).error).toBe(CsError.ok);
      return cluster.nodes.get(6)!.inUse?.logging.debug;
    };
    expect(set("on")).toBe(true);
    expect(set("off")).toBe(false);
    expect(set("on")).toBe(true);
    expect(reload(cluster, CONF)).toBe(CsError.ok);
    expect(number(cluster, 6, key)).toBeUndefined();
    expect(cluster.nodes.get(6)!.inUse?.logging.debug).toBe(false);
  });
});

test("quorum.cancel_wait_for_all: from now on, the nodes that are present are enough", () => {
  const provider = "provider: corosync_votequorum";
  const conf = WITH_EIGHT.replace(provider, `${provider}\n  wait_for_all: 1`);
  const cluster = new SimulatedCluster(4, [6, 7, 8], conf);
  for (const id of [6, 7]) cluster.start(id);
  cluster.run(4000);
  const quorate = (id: number) =>
    cluster.nodes.get(id)!.log.some((line) => line.includes("within the primary component"));
  expect([6, 7].some(quorate)).toBe(false);
  const client = cluster.connect(6, "cmap");
  const asking = encodeCmapRequest({
    op: "get",
    key: "runtime.votequorum.wait_for_all_status",
    bufferBytes: 8,
  });
  const status = () => decodeCmapGet(cluster.request(6, client, asking));
  expect(status()).toMatchObject({ value: { type: "u8", value: 1 } });
  const key = "quorum.cancel_wait_for_all";
  const message = encodeCmapRequest({ op: "set", key, value: { type: "u8", value: 1 } });
  expect(readHeader(cluster.request(6, client, message)!).error).toBe(CsError.ok);
  cluster.run(1000);
  expect([6, 7].every(quorate)).toBe(true);
  expect(status()).toMatchObject({ value: { type: "u8", value: 0 } });
});
