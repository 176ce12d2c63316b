/** corosync-qnetd: the server of quorum devices. It runs on a host outside the clusters, and gives its vote to one part of each. */
import { CrmError } from "../../lib/base/error.ts";
import { table } from "../../lib/base/table.ts";
import { VERSION } from "../../lib/base/version.ts";
import {
  defineTool,
  type OptionSpec,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import {
  daemonOptions,
  numberSetting,
  readSettingsOption,
  runPlainDaemon,
  settingsOption,
  settingsText,
} from "../../lib/qdevice/command/plain-daemon.ts";
import {
  NODE_CERTIFICATES,
  SERVER_CERTIFICATES,
} from "../../lib/qdevice/server/certificate-paths.ts";
import type { QnetdDaemonOptions } from "../../lib/qdevice/server/system/daemon.ts";
import type { CertificatePaths } from "../../lib/runtime/nss-database.ts";
import type { TlsSupport } from "../../lib/wire/qnetd.ts";

const EXIT_USAGE = 1;
const DEFAULT_PORT = 5403;
const MAX_PORT = 65_535;

/** Names and defaults of `-S`. All but the first are the original's. */
const defaults = {
  certificate_file: SERVER_CERTIFICATES.file,
  nss_db_dir: SERVER_CERTIFICATES.database,
  cert_nickname: SERVER_CERTIFICATES.nickname,
  listen_backlog: "10",
  max_client_send_size: "32768",
  max_client_receive_size: "32768",
  heartbeat_interval_min: "1000",
  heartbeat_interval_max: "120000",
  dpd_enabled: "on",
  dpd_interval_coefficient: "1.5",
  lock_file: "/run/corosync-qnetd/corosync-qnetd.pid",
  local_socket_file: "/run/corosync-qnetd/corosync-qnetd.sock",
  keep_active_partition_tie_breaker: "off",
};

const withoutEffect = [
  ...["max_client_send_buffers", "local_socket_backlog"],
  ...["ipc_max_clients", "ipc_max_receive_size", "ipc_max_send_size"],
];

/** Answers that a client has not read, in messages of the largest size. */
const UNREAD_MESSAGES = 32;

type Settings = Readonly<Record<keyof typeof defaults, string>>;

function wholeNumber(options: ParsedOptions, key: string, most: number): number | undefined {
  const text = options.value(key);
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) <= most) return Number(text);
  throw new CrmError(`"${text}" is not a number from 0 to ${most}`, EXIT_USAGE);
}

const tlsWords = table<TlsSupport>({
  on: "yes",
  off: "no",
  req: "required",
  required: "required",
});
const switchWords = table<boolean>({ on: true, off: false });

function oneOf<Value>(text: string, words: ReturnType<typeof table<Value>>, option: string): Value {
  const found = words[text];
  if (found !== undefined) return found;
  const allowed = Object.keys(words).join(", ");
  throw new CrmError(`${option} ${text}: expected ${allowed}`, EXIT_USAGE);
}

function serverOptions(options: ParsedOptions, settings: Settings): QnetdDaemonOptions["server"] {
  const number = (name: keyof Settings) => numberSetting(name, settings[name]);
  const isOn = (text: string, option: string) => oneOf(text, switchWords, option);
  return {
    tls: oneOf(options.value("tls") ?? "on", tlsWords, "-s"),
    needsClientCertificate: isOn(options.value("client-certificate") ?? "on", "-c"),
    maxClients: wholeNumber(options, "max-clients", Number.MAX_SAFE_INTEGER) ?? 0,
    maxRequestBytes: number("max_client_receive_size"),
    maxReplyBytes: number("max_client_send_size"),
    heartbeatMinMs: number("heartbeat_interval_min"),
    heartbeatMaxMs: number("heartbeat_interval_max"),
    silentHeartbeats: isOn(settings.dpd_enabled, "-S dpd_enabled")
      ? number("dpd_interval_coefficient")
      : 0,
    keepActivePartition: isOn(
      settings.keep_active_partition_tie_breaker,
      "-S keep_active_partition_tie_breaker",
    ),
  };
}

/** Loads the certificates. Without them, TLS is off, unless it is required. */
async function withIdentity(
  server: QnetdDaemonOptions["server"],
  session: Session,
  paths: CertificatePaths,
  warn: (text: string) => void,
) {
  if (server.tls === "no") return { server, identity: undefined };
  const { readIdentity } = await import("../../lib/qdevice/system/pem-file.ts");
  const identity = await readIdentity(session, paths, true, warn);
  if (identity !== undefined) return { server, identity };
  const missing = `neither ${paths.file} nor ${paths.database} has a usable certificate; \`corosync-qnetd --certificate=CLUSTER\` makes one`;
  if (server.tls === "required") throw new CrmError(`TLS is required, but ${missing}`, EXIT_USAGE);
  warn(`Connections are not encrypted: ${missing}`);
  return { server: { ...server, tls: "no" as const }, identity };
}

async function run(options: ParsedOptions, session: Session): Promise<ToolResult> {
  if (options.flag("engine")) {
    return { exit: EXIT_USAGE, out: `Corosync Qdevice Network Daemon (Quorate ${VERSION})\n` };
  }
  const settings = readSettingsOption(options, defaults, withoutEffect);
  const { certificate_file: file, nss_db_dir: database, cert_nickname: nickname } = settings;
  const paths = { file, database, nickname };
  const cluster = options.value("certificate");
  if (cluster !== undefined) {
    const { makeCertificate } = await import("../../lib/qdevice/server/system/certificates.ts");
    return { exit: 0, out: await makeCertificate(session, paths, cluster) };
  }
  const given = serverOptions(options, settings);
  const port = wholeNumber(options, "port", MAX_PORT) ?? DEFAULT_PORT;
  const address = options.value("listen") ?? (options.flag("ipv4") ? "0.0.0.0" : undefined);
  const name = "corosync-qnetd";
  const daemon = {
    name,
    pidFile: settings.lock_file,
    run: async (terminal: ((text: string) => void) | undefined, onReady: () => void) => {
      const { runQnetd } = await import("../../lib/qdevice/server/system/daemon.ts");
      const { openPlainLog } = await import("../../lib/qdevice/system/plain-log.ts");
      const log = openPlainLog(name, terminal, options.count("debug") > 0);
      const { server, identity } = await withIdentity(given, session, paths, (text) =>
        log({ kind: "log", level: "warning", subsystem: "QNETD", text }),
      );
      const backlog = numberSetting("listen_backlog", settings.listen_backlog);
      return runQnetd({
        server,
        listen: {
          ...{ address, port, backlog, identity },
          ipv6Only: options.flag("ipv6"),
          maxUnreadBytes: UNREAD_MESSAGES * server.maxReplyBytes,
        },
        toolSocket: settings.local_socket_file,
        log,
        onReady,
      });
    },
  };
  return runPlainDaemon(daemon, options, session);
}

const ownOptions: readonly OptionSpec[] = [
  { key: "ipv4", short: ["4"], kind: "flag", help: "Listen only on IPv4 addresses" },
  { key: "ipv6", short: ["6"], kind: "flag", help: "Listen only on IPv6 addresses" },
  {
    key: "listen",
    short: ["l"],
    kind: "value",
    value: "ADDRESS",
    help: "Listen only on this address",
  },
  {
    key: "port",
    short: ["p"],
    kind: "value",
    value: "PORT",
    help: `TCP port (default: ${DEFAULT_PORT})`,
  },
  {
    key: "tls",
    short: ["s"],
    kind: "value",
    value: "on|off|req",
    help: "Encryption: offered (on, default), never, or required",
  },
  {
    key: "client-certificate",
    short: ["c"],
    kind: "value",
    value: "on|off",
    help: "With encryption: whether nodes need the certificate of their cluster (default: on)",
  },
  {
    key: "max-clients",
    short: ["m"],
    kind: "value",
    value: "COUNT",
    help: "Maximum number of connected nodes (default: no limit)",
  },
  {
    key: "certificate",
    long: ["certificate"],
    kind: "value",
    value: "CLUSTER",
    help: "Print a certificate for the nodes of this cluster and exit; the first time, also make the server's",
  },
];

export default defineTool({
  name: "corosync-qnetd",
  summary: "The server of quorum devices: gives its vote to one part of each divided cluster",
  parsing: "getopt",
  misuseOutput: "help",
  usage: "[-f] [-d] [-4|-6] [-l ADDRESS] [-p PORT] [-s on|off|req] [-c on|off] [-m COUNT]",
  description: `Runs on a host outside the clusters that use it. It needs no configuration: nodes connect with corosync-qdevice and bring the settings of their corosync.conf. corosync-qnetd-tool shows who is connected.

To encrypt the connections, give all nodes of a cluster its certificate, and restart corosync-qnetd after the first one:
    corosync-qnetd --certificate=web > web.pem
    scp web.pem node1:${NODE_CERTIFICATES.file}

${settingsText(defaults)}`,
  examples: [
    [
      "corosync-qnetd --certificate=web",
      "Print the certificate for the nodes of the cluster `web`",
    ],
  ],
  files: [
    [
      defaults.certificate_file,
      "The server's certificate (common name: Qnetd Server), its key, and the certificate of the authority.",
    ],
    [
      defaults.nss_db_dir,
      "Without that file: the same in an NSS database, as corosync-qnetd-certutil(8) and the original make it.",
    ],
  ],
  options: [
    ...daemonOptions,
    ...ownOptions,
    settingsOption,
    { key: "engine", short: ["v"], kind: "flag", help: "Show the version and exit" },
  ],
  run,
});
