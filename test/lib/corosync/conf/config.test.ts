import { describe, expect, test } from "bun:test";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { configKeys } from "../../../../lib/corosync/conf/keys.ts";
import { printConf } from "../../../../lib/corosync/conf/print.ts";
import { type ConfNode, parseConf } from "../../../../lib/corosync/conf/tree.ts";
import { WALKTHROUGH_CONFIGURATION } from "../../../../lib/features/lab/configuration.ts";

const FILE = "corosync.conf";

const NODELIST = `totem {
  version: 2
  transport: udpu
  token: 5000
}
nodelist {
  node {
    nodeid: 6
    name: server6
    ring0_addr: 172.25.12.6
  }
  node {
    nodeid: 7
    ring0_addr: server7
    quorum_votes: 2
  }
}
quorum {
  provider: corosync_votequorum
}
`;

function config(text: string) {
  const result = readConfig(text, FILE);
  expect(result.problems.filter((p) => p.severity === "error")).toEqual([]);
  return result.config!;
}

describe("the walkthrough's configuration", () => {
  test("is read in the legacy form, with a warning about its misspelled section", () => {
    const { config: seed, problems } = readConfig(WALKTHROUGH_CONFIGURATION, FILE);
    expect(problems.map((p) => [p.severity, p.text])).toEqual([
      ["warning", "section aisxec is read as aisexec"],
    ]);
    expect(seed).toMatchObject({
      form: "legacy",
      pacemaker: { version: 0 },
      totem: {
        transport: "udp",
        nodeid: undefined,
        interfaces: expect.arrayContaining([
          expect.objectContaining({
            link: 0,
            bindnetaddr: "172.25.12.0",
            mcastaddr: "226.94.1.1",
            mcastport: 5405,
            ttl: 1,
          }),
        ]),
      },
      logging: {
        to_logfile: true,
        to_syslog: true,
        to_stderr: false,
        logfile: "/var/log/cluster/corosync.log",
        timestamp: "on",
        debug: false,
      },
    });
  });

  test("keeps all comments when it is printed", () => {
    const { children } = parseConf(WALKTHROUGH_CONFIGURATION);
    const again = parseConf(printConf(children)).children;
    const bare = (nodes: readonly ConfNode[]): unknown =>
      nodes.map((n) => (n.kind === "section" ? { ...n, children: bare(n.children) } : n));
    expect(bare(again)).toEqual(bare(children));
    expect(printConf(children)).toContain("#Version of totme, unchangeable");
  });
});

test("the nodelist form is read, with its keys for the configuration map", () => {
  const read = config(NODELIST);
  expect(read.form).toBe("nodelist");
  expect(read.totem.token).toBe(5000);
  expect(read.nodes.map((n) => [n.nodeId, n.name, n.address, n.votes])).toEqual([
    [6, "server6", "172.25.12.6", 1],
    [7, undefined, "server7", 2],
  ]);
  const keys = new Map(configKeys(read).map((k) => [k.key, [k.type, k.value]]));
  expect(keys.get("nodelist.node.1.quorum_votes")).toEqual(["u32", "2"]);
  expect(keys.get("totem.token")).toEqual(["u32", "5000"]);
  expect(keys.get("quorum.provider")).toEqual(["string", "corosync_votequorum"]);
});

test("a nodelist without transport means knet; secauth means aes256 and sha256", () => {
  const plain = config(NODELIST.replace("transport: udpu", "link_mode: rr"));
  expect(plain.totem.transport).toBe("knet");
  expect(plain.totem.link_mode).toBe("rr");
  expect(plain.totem.encryption).toEqual({ cipher: "none", hash: "none", keyFile: undefined });
  expect(plain.totem.interfaces.map((link) => link.mcastport)).toEqual([
    5405, 5406, 5407, 5408, 5409, 5410, 5411, 5412,
  ]);
  const secure = config(NODELIST.replace("transport: udpu", "secauth: on"));
  expect(secure.totem.encryption).toMatchObject({
    cipher: "aes256",
    hash: "sha256",
    keyFile: "/etc/corosync/authkey",
  });
});

test("with knet, nodes can have later links only, as after link 0 was removed", () => {
  const knet = NODELIST.replace("transport: udpu", "transport: knet").replaceAll("ring0", "ring1");
  const { nodes } = config(knet);
  expect(nodes.map(({ address }) => address)).toEqual(["172.25.12.6", "server7"]);
  const errors = (text: string) => readConfig(text, FILE).problems.map((p) => p.text);
  const missing = "section nodelist.node has no entry ring0_addr";
  expect(errors(NODELIST.replaceAll("ring0", "ring1"))).toEqual([missing, missing]);
  expect(errors(knet.replace("ring1_addr: server7", ""))).toContain(missing);
});

test("a legacy ring without secauth is encrypted, as in corosync 1", () => {
  const { config, problems } = readConfig(LEGACY(""), FILE);
  expect([config?.totem.encryption.keyFile, problems]).toEqual(["/etc/corosync/authkey", []]);
});

test("a # begins a comment after white space, but not within a word", () => {
  const text = WALKTHROUGH_CONFIGURATION.replace(
    "logfile: /var/log/cluster/corosync.log",
    "logfile: /var/log/a#b   # where",
  );
  expect(config(text).logging.logfile).toBe("/var/log/a#b");
});

const TOTEM = (entries: string) => `totem {\n version: 2\n${entries}\n}\n`;
const LEGACY = (entries: string, net = "") =>
  TOTEM(` ${entries}\n interface {\n  bindnetaddr: 10.0.0.0\n  ${net}\n }`);
const KNET = (entry: string) => NODELIST.replace("transport: udpu", entry);
const QUORUM = (entries: string) =>
  NODELIST.replace("provider: corosync_votequorum", `provider: corosync_votequorum\n${entries}`);

/** Name, configuration, line of the error, and a pattern for its message. */
const MALFORMED: readonly (readonly [string, string, number, RegExp])[] = [
  ["an empty file", "", 0, /no totem section/],
  ["a section that is never closed", "totem {\n version: 2\n", 1, /missing closing brace.*totem/],
  ["an extra closing brace", `${LEGACY("")}}\n`, 9, /unexpected closing brace/],
  ["a line that is neither an entry nor a section", `bla\n${LEGACY("")}`, 1, /neither .*section/],
  ["a section without a name", " {\n}\n", 1, /needs a name/],
  ["text after an opening brace", "totem { version: 2\n}\n", 1, /follow an opening brace/],
  ["text after a closing brace", "totem {\n version: 2\n} x\n", 3, /follow a closing brace/],
  ["an entry without a value", TOTEM(" token:"), 3, /token has no value/],
  ["an entry without a key", TOTEM(" : 3"), 3, /no key/],
  ["control characters", TOTEM(" token: \u00013"), 3, /control characters/],
  ["deep nesting", "a {\n".repeat(20), 17, /deeper than 16/],
  ["a name that the map cannot hold", LEGACY("to ken: 3"), 3, /unknown entry to ken.*mean token/],
  ["an unknown account entry", `uidgid {\n user: a\n}\n${LEGACY("")}`, 2, /allowed here: uid, gid/],
  ["the wrong version", "totem {\n version: 3\n}\n", 2, /totem.version is "3", but must be 2/],
  ["no version", "totem {\n interface {\n bindnetaddr: 10.0.0.0\n }\n}\n", 1, /no entry version/],
  ["an invalid number", LEGACY("token: abc"), 3, /totem.token is "abc".*whole number/],
  ["a number out of range", LEGACY("token: 5"), 3, /from 30 to/],
  ["an invalid switch", LEGACY("secauth: maybe"), 3, /one of: on, off/],
  ["an invalid address", LEGACY("", "mcastaddr: 300.1.1.1"), 6, /must be an IP address/],
  [
    "a unicast address as the group",
    LEGACY("", "mcastaddr: 10.1.1.1"),
    6,
    /not a multicast address/,
  ],
  ["a port out of range", LEGACY("", "mcastport: 70000"), 6, /from 1 to 65535/],
  ["knet without nodes", LEGACY("transport: knet"), 0, /knet needs a nodelist/],
  ["a cipher without a hash", KNET("crypto_cipher: aes256"), 3, /needs totem.crypto_hash/],
  ["an old cipher", KNET("crypto_cipher: 3des"), 3, /3des is no longer secure/],
  ["a key in the file", KNET("key: secret"), 3, /put it in a keyfile/],
  ["an unknown compression", KNET("knet_compression_model: rar"), 3, /one of: none, zlib/],
  [
    "a node id too large for knet",
    KNET("").replace("nodeid: 7", "nodeid: 70000"),
    12,
    /1 to 65535/,
  ],
  ["a knet node without an id", KNET("").replace(/ *nodeid: .\n/g, ""), 7, /knet needs one/],
  ["udpu without nodes", LEGACY("transport: udpu"), 0, /udpu needs a nodelist/],
  ["no network", TOTEM(""), 0, /bindnetaddr is missing/],
  ["two rings", LEGACY("", "ringnumber: 1"), 4, /is a further ring/],
  [
    "a repeated node id",
    NODELIST.replace("nodeid: 7", "nodeid: 6"),
    12,
    /nodeid 6 is already used/,
  ],
  [
    "only some nodes with an id",
    NODELIST.replace("    nodeid: 7\n", ""),
    12,
    /has no nodeid, but others/,
  ],
  [
    "a relative log file",
    `${LEGACY("")}logging {\n logfile: x\n to_logfile: yes\n}\n`,
    10,
    /absolute path/,
  ],
  [
    "a quorum device with two_node",
    QUORUM(" two_node: 1\n device {\n  model: net\n }"),
    21,
    /two_node and quorum device cannot be configured at the same time!/,
  ],
  [
    "a quorum device with an unknown tie breaker",
    QUORUM(" device {\n  model: net\n  net {\n   tie_breaker: first\n  }\n }"),
    20,
    /tie_breaker is "first", but must be lowest, highest or a node id/,
  ],
  ["an unknown service", `${LEGACY("")}service {\n name: pacemaker\n ver: 2\n}\n`, 11, /0, 1/],
];

describe("what other programs write", () => {
  const read = (text) => {
    const { config, problems } = readConfig(text, FILE);
    const keys = Object.fromEntries(configKeys(config).map(({ key, value }) => [key, value]));
    return { config, keys, warnings: problems.map(({ text }) => text) };
  };

  test("unknown names are warnings, and keys of the map", () => {
    const { keys, warnings } = read(`${KNET("tokn: 3\nempty:")}site {\n a {\n b: c\n }\n}\n`);
    expect(warnings).toEqual([
      "unknown entry tokn in section totem is ignored; did you mean token?",
      "unknown entry empty in section totem is ignored",
      "unknown section site at the top level is ignored",
    ]);
    expect(keys).toMatchObject({ "totem.tokn": "3", "totem.empty": "", "site.a.b": "c" });
  });

  test("a log file without a name is only a warning", () => {
    const { config, warnings } = read(`${KNET("")}logging {\n to_logfile: yes\n}\n`);
    expect(config.logging.logfile).toBeUndefined();
    expect(warnings).toEqual([expect.stringContaining("no logfile")]);
  });

  test("cluster_uuid is in the map, without a warning", () => {
    const { keys, warnings } = read(
      `${KNET("cluster_uuid: 01ab")}resources {\n watchdog_device: off\n}\n`,
    );
    expect([keys["totem.cluster_uuid"], warnings]).toEqual(["01ab", []]);
  });

  test("an interface is in the map under the number of its link", () => {
    const { keys } = read(KNET("interface {\nlinknumber: 1\nknet_link_priority: 9\n}"));
    expect(keys["totem.interface.1.knet_link_priority"]).toBe("9");
  });

  test("0 asks for the default", () => {
    const { totem } = read(KNET("hold: 0\njoin: 0\nwindow_size: 0")).config;
    expect([totem.hold, totem.join, totem.window_size]).toEqual([undefined, 50, 50]);
  });
});

describe("malformed configurations are refused, with the line", () => {
  test.each(MALFORMED.map((row) => [...row] as [string, string, number, RegExp]))(
    "%s",
    (_name, text, line, message) => {
      const { config: read, problems } = readConfig(text, FILE);
      expect(read).toBeUndefined();
      const found = problems.find((p) => message.test(p.text));
      expect(found === undefined ? problems : found.line).toEqual(line);
      expect(problems[0]?.severity).toBe("error");
    },
  );
});

describe("a wrong value", () => {
  const file = (transport: string, totem: string, rest = ""): string =>
    NODELIST.replace("transport: udpu", `transport: ${transport}\n${totem}`) + rest;
  const link = (entry: string): string => `interface {\n${entry}\n}`;
  const quorum = (entries: string): string =>
    file("knet", "", `quorum {\nprovider: corosync_votequorum\n${entries}\n}\n`);
  const logging = (entries: string): string => file("knet", "", `logging {\n${entries}\n}\n`);

  test.each([
    ["amf.mode", file("knet", "", "amf {\nmode: disable\n}\n")],
    ["compatibility", file("knet", "", "compatibility: Whitetank\n")],
    ["totem.vsftype", file("knet", "vsftype: None")],
    ["totem.interface.bindnetaddr", file("knet", link("bindnetaddr: 1.2.3"))],
    ["totem.threads", file("knet", "threads: many")],
    ["totem.rrp_mode", file("knet", "rrp_mode: passiv")],
    ["totem.interface.mcastaddr", file("udpu", link("mcastaddr: none"))],
    ["totem.interface.knet_pong_count", file("udpu", link("knet_pong_count: 999"))],
    ["totem.link_mode", file("udpu", "link_mode: Active")],
    ["totem.knet_compression_level", file("knet", "knet_compression_level: best")],
    ["quorum.last_man_standing_window", quorum("last_man_standing_window: 10s")],
    ["quorum.auto_tie_breaker_node", quorum("auto_tie_breaker_node: first")],
    ["logging.logfile", logging("logfile: x")],
    ["logging.syslog_facility", logging("to_syslog: no\nsyslog_facility: mail")],
  ])("is a warning where %s has no effect", (name, text) => {
    const { config: read, problems } = readConfig(text, FILE);
    expect(read).toBeDefined();
    expect(problems.map((p) => [p.severity, p.text.split(" ")[0]])).toEqual([["warning", name]]);
  });

  test.each([
    ["totem.rrp_mode", file("udpu", "rrp_mode: passiv")],
    ["totem.interface.mcastaddr", file("udp", link("mcastaddr: none"))],
    ["totem.link_mode", file("knet", "link_mode: Active")],
    ["quorum.auto_tie_breaker_node", quorum("auto_tie_breaker: 1\nauto_tie_breaker_node: first")],
    ["logging.logfile", logging("logfile: x\nlogger_subsys {\nsubsys: CPG\nto_logfile: yes\n}")],
  ])("is an error where %s has one", (name, text) => {
    const { config: read, problems } = readConfig(text, FILE);
    expect(read).toBeUndefined();
    expect(problems[0]?.text).toStartWith(`${name} is `);
  });
});
