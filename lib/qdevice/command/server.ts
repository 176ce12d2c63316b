/** corosync-qnetd: the server of quorum devices. It runs on a host outside the clusters, and gives its vote to one part of each. */
import { CrmError } from "../../base/error.ts";
import { table } from "../../base/table.ts";
import { VERSION } from "../../base/version.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import type { CertificatePaths } from "../../runtime/nss-database.ts";
import type { TlsSupport } from "../../wire/qnetd.ts";
import { SERVER_CERTIFICATES } from "../server/certificate-paths.ts";
import type { QnetdDaemonOptions } from "../server/system/daemon.ts";
import { numberSetting, readSettingsOption, runPlainDaemon } from "./plain-daemon.ts";

const EXIT_USAGE = 1;
export const SERVER_PORT = 5403;
const MAX_PORT = 65_535;

/** Names and defaults of `-S`. All but the first two are the original's. */
export const serverDefaults = {
  certificate_file: SERVER_CERTIFICATES.file,
  state_file: "/var/lib/corosync/qnetd/clusters.json",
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
  "max_client_send_buffers",
  "local_socket_backlog",
  "ipc_max_clients",
  "ipc_max_receive_size",
  "ipc_max_send_size",
];

/** Answers that a client has not read, in messages of the largest size. */
const UNREAD_MESSAGES = 32;

type Settings = Readonly<Record<keyof typeof serverDefaults, string>>;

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
  const { readIdentity } = await import("../system/pem-file.ts");
  const identity = await readIdentity(session, paths, true, warn);
  if (identity !== undefined) return { server, identity };
  const missing = `neither ${paths.file} nor ${paths.database} has a usable certificate; \`corosync-qnetd --certificate=CLUSTER\` makes one`;
  if (server.tls === "required") throw new CrmError(`TLS is required, but ${missing}`, EXIT_USAGE);
  warn(`Connections are not encrypted: ${missing}`);
  return { server: { ...server, tls: "no" as const }, identity };
}

async function runDaemon(options: QnetdDaemonOptions): Promise<number> {
  const { runQnetd } = await import("../server/system/daemon.ts");
  return runQnetd(options);
}

export async function runServer(
  options: ParsedOptions,
  session: Session,
  run: typeof runDaemon = runDaemon,
): Promise<ToolResult> {
  if (options.flag("engine")) {
    return { exit: EXIT_USAGE, out: `Corosync Qdevice Network Daemon (Quorate ${VERSION})\n` };
  }
  const settings = readSettingsOption(options, serverDefaults, withoutEffect);
  const { certificate_file: file, nss_db_dir: database, cert_nickname: nickname } = settings;
  const paths = { file, database, nickname };
  const cluster = options.value("certificate");
  if (cluster !== undefined) {
    const { makeCertificate } = await import("../server/system/certificates.ts");
    return { exit: 0, out: await makeCertificate(session, paths, cluster) };
  }
  const given = serverOptions(options, settings);
  const port = wholeNumber(options, "port", MAX_PORT) ?? SERVER_PORT;
  const address = options.value("listen") ?? (options.flag("ipv4") ? "0.0.0.0" : undefined);
  const name = "corosync-qnetd";
  const daemon = {
    name,
    pidFile: settings.lock_file,
    run: async (terminal: ((text: string) => void) | undefined, onReady: () => void) => {
      const { openPlainLog } = await import("../system/plain-log.ts");
      const log = openPlainLog(name, terminal, options.count("debug") > 0);
      const { server, identity } = await withIdentity(given, session, paths, (text) =>
        log({ kind: "log", level: "warning", subsystem: "QNETD", text }),
      );
      const backlog = numberSetting("listen_backlog", settings.listen_backlog);
      return run({
        server,
        listen: {
          address,
          port,
          backlog,
          identity,
          ipv6Only: options.flag("ipv6"),
          maxUnreadBytes: UNREAD_MESSAGES * server.maxReplyBytes,
        },
        toolSocket: settings.local_socket_file,
        stateFile: settings.state_file,
        log,
        onReady,
      });
    },
  };
  return runPlainDaemon(daemon, options, session);
}
