/** What the command lines of corosync-qnetd and corosync-qdevice hand to their daemons, which do not start here. */
import { expect, test } from "bun:test";
import { existsSync, readFileSync } from "node:fs";
import qdevice from "../../../../cmd/corosync/corosync-qdevice.ts";
import qnetd from "../../../../cmd/corosync/corosync-qnetd.ts";
import { MemoryHost } from "../../support/memory-session.ts";
import { temporaryFolder } from "../folder.ts";

const folder = temporaryFolder();
const PID = `${folder}/pid`;
const TOOLS = { qnetd, qdevice };

async function start(name: string, line: string, daemon = (_given) => 0) {
  const database = name === "qnetd" ? "nss_db_dir" : "net_nss_db_dir";
  const paths = `lock_file=${PID},certificate_file=${folder}/pem,${database}=${folder}/db`;
  let given: unknown;
  const run = (options, session) =>
    TOOLS[name].run(options, session, async (options) => {
      given = options;
      return daemon(options);
    });
  const result = await new MemoryHost().run(
    { ...TOOLS[name], run },
    "-f",
    "-S",
    paths,
    ...(line.match(/\S+/g) ?? []),
  );
  return { ...result, err: result.err.replaceAll(/^\w+ +\d+ [\d:.]+ /gm, ""), given };
}

const SERVER = {
  tls: "no",
  needsClientCertificate: true,
  maxClients: 0,
  maxRequestBytes: 32_768,
  maxReplyBytes: 32_768,
  heartbeatMinMs: 1000,
  heartbeatMaxMs: 120_000,
  silentHeartbeats: 1.5,
  keepActivePartition: false,
};
const LISTEN = { port: 5403, backlog: 10, ipv6Only: false, maxUnreadBytes: 32 * 32_768 };

test.each([
  ["-S ipc_max_clients=1,listen_backlog=7", {}, { backlog: 7 }],
  ["-c off -m 70000", { needsClientCertificate: false, maxClients: 70_000 }, {}],
  ["-S max_client_receive_size=500", { maxRequestBytes: 500 }, {}],
  ["-S max_client_send_size=500", { maxReplyBytes: 500 }, { maxUnreadBytes: 16_000 }],
  [
    "-S heartbeat_interval_min=5 -S heartbeat_interval_max=6",
    { heartbeatMinMs: 5, heartbeatMaxMs: 6 },
    {},
  ],
  ["-S dpd_interval_coefficient=2.25", { silentHeartbeats: 2.25 }, {}],
  ["-S dpd_enabled=off", { silentHeartbeats: 0 }, {}],
  ["-S keep_active_partition_tie_breaker=on", { keepActivePartition: true }, {}],
  ["-4 -p 65535", {}, { address: "0.0.0.0", port: 65_535 }],
  ["-4 -l 127.0.0.1", {}, { address: "127.0.0.1" }],
  ["-6", {}, { ipv6Only: true }],
])("corosync-qnetd %s", async (line, server, listen) => {
  const { given } = await start("qnetd", line);
  expect([given.server, given.listen, given.toolSocket]).toEqual([
    { ...SERVER, ...server },
    { ...LISTEN, ...listen },
    "/run/corosync-qnetd/corosync-qnetd.sock",
  ]);
});

test.each([
  ["net_heartbeat_interval_min=1", {}],
  ["master_wins=off", {}],
  ["master_wins=on", { masterWins: true }],
  ["votequorum_device_name=a=b", { deviceName: "a=b" }],
  ["max_cs_try_again=3", { patienceSeconds: 3 }],
  ["net_nss_qnetd_cn=arbiter", { serverName: "arbiter" }],
  ["local_socket_file=/s", { toolSocket: "/s" }],
])("corosync-qdevice -S %s", async (setting, changes) => {
  expect((await start("qdevice", `-S ${setting}`)).given).toMatchObject({
    deviceName: "Qdevice",
    masterWins: false,
    patienceSeconds: 10,
    serverName: "Qnetd Server",
    toolSocket: "/run/corosync-qdevice/corosync-qdevice.sock",
    ...changes,
  });
});

const MISSING = `neither ${folder}/pem nor ${folder}/db has a usable certificate; \`corosync-qnetd --certificate=CLUSTER\` makes one`;

test.each([
  ["-p 65536", '"65536" is not a number from 0 to 65535'],
  ["-p 1.5", '"1.5" is not a number from 0 to 65535'],
  ["-s yes", "-s yes: expected on, off, req, required"],
  ["-c req", "-c req: expected on, off"],
  ["-S colour=1", "-S colour=1: expected NAME=VALUE with a known name"],
  ["-S dpd_enabled", "-S dpd_enabled: expected NAME=VALUE with a known name"],
  ["-S heartbeat_interval_min=1s", "-S heartbeat_interval_min=1s: expected a number"],
  ["-s req", `TLS is required, but ${MISSING}`],
  ["-s required", `TLS is required, but ${MISSING}`],
])("corosync-qnetd refuses %s", async (line, text) => {
  const { exit, err, given } = await start("qnetd", line);
  expect([exit, given, existsSync(PID)]).toEqual([1, undefined, false]);
  expect(err).toStartWith(`corosync-qnetd: ${text}`);
});

test.each([
  ["qnetd", "", `warning Connections are not encrypted: ${MISSING}\n`],
  ["qnetd", "-s off -d", "debug   text\n"],
  ["qdevice", "", ""],
  ["qdevice", "-d", "debug   text\n"],
])(
  "%s -f %s logs on the terminal, has a pid file while it runs, and ends with the daemon's code",
  async (name, line, first) => {
    const { exit, err } = await start(name, line, ({ log }) => {
      log({ level: "debug", text: "text" });
      log({ level: "info", text: readFileSync(PID, "utf8").trim() });
      return 7;
    });
    expect([exit, err, existsSync(PID)]).toEqual([7, `${first}info    ${process.pid}\n`, false]);
  },
);

test("--pid starts nothing, and says by its code that the daemon is stopped", async () => {
  expect(await start("qdevice", "--pid")).toEqual({ exit: 3, out: "", err: "" });
});
