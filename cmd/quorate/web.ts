/** `quorate web`: a web UI with the state of the cluster, and the HTTP API behind it. lib/web/system does the work. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type ParsedOptions, type Session } from "../../lib/cli/tool.ts";
import type { WebOptions } from "../../lib/web/system/processes.ts";

const DEFAULT_PORT = 7630;
const DEFAULT_MONITORING_PORT = 7631;
const LOOPBACK = /^(127(\.\d{1,3}){3}|::1|localhost)$/;

function portOf(option: string, text: string): number {
  const port = Number(text);
  // 0 lets the system choose.
  if (/^\d+$/.test(text) && port < 65_536) return port;
  throw new CrmError(`${option} needs a port from 1 to 65535, not '${text}'`, Exit.usage);
}

/** Returns where load balancers and monitoring can ask: "10.0.0.6", "10.0.0.6:8008" or "[::]:8008". */
function monitoringAddress(given: ParsedOptions): WebOptions["monitoring"] {
  const text = given.value("health-address");
  if (text === undefined) return undefined;
  const [, inner, plain, port] = /^(?:\[(.+)\]|([^:]+))(?::(.*))?$/.exec(text) ?? [];
  return {
    address: inner ?? plain ?? text,
    port: portOf("--health-address", port ?? String(DEFAULT_MONITORING_PORT)),
  };
}

/** Returns the administrator's own certificate, if there is one. */
function filesOf(given: ParsedOptions): WebOptions["files"] {
  const [certificate, key] = [given.value("certificate"), given.value("key")];
  if (certificate !== undefined && key !== undefined) return { certificate, key };
  if (certificate === undefined && key === undefined) return undefined;
  throw new CrmError("--certificate and --key belong together", Exit.usage);
}

/** Returns the address that stands for all, of IPv4 too; the kernel can be without IPv6. */
function everywhere(session: Session): string {
  return session.exists("/proc/net/if_inet6") ? "::" : "0.0.0.0";
}

function optionsOf(given: ParsedOptions, session: Session): WebOptions {
  const socket = given.value("socket");
  const everyone = given.value("everyone-is");
  const hasTls = socket === undefined && everyone === undefined && !given.flag("without-tls");
  const address = given.value("address") ?? (hasTls ? everywhere(session) : "127.0.0.1");
  if (everyone !== undefined && socket === undefined && !LOOPBACK.test(address)) {
    const text = `--everyone-is needs a loopback address: anyone who reaches ${address} could act as ${everyone}`;
    throw new CrmError(text, Exit.usage);
  }
  const listenAt =
    socket === undefined
      ? { address, port: portOf("--port", given.value("port") ?? String(DEFAULT_PORT)) }
      : { socket };
  return {
    ...{ listenAt, everyone, hasTls },
    monitoring: monitoringAddress(given),
    files: filesOf(given),
  };
}

async function runToken(given: ParsedOptions, session: Session) {
  const [, verb, name] = given.positionals;
  const { TokenFile } = await import("../../lib/web/system/tokens.ts");
  const tokens = new TokenFile();
  if (verb === "list") {
    const rows = tokens.list().map(({ name, user, canChange, since }) => {
      return `${name.padEnd(20)} ${canChange ? "reads and changes" : "reads"} as ${user}, since ${since.slice(0, 10)}\n`;
    });
    return { exit: Exit.ok, out: rows.join("") || "There are no tokens.\n" };
  }
  if (name === undefined || (verb !== "add" && verb !== "remove")) {
    throw new CrmError(`use \`quorate web ${TOKEN_USAGE}\``, Exit.usage);
  }
  if (verb === "remove") {
    tokens.remove(name);
    return { exit: Exit.ok, out: `The token ${name} does not work any more.\n` };
  }
  const user = given.value("user") ?? "hacluster";
  const { uidOf } = await import("../../lib/runtime/ffi/accounts.ts");
  if (uidOf(user) === undefined) throw new CrmError(`there is no user ${user}`, Exit.noUser);
  const since = new Date(session.now()).toISOString();
  const secret = tokens.add({ name, user, canChange: given.flag("change"), since });
  return {
    exit: Exit.ok,
    out: `${secret}\n`,
    err: "Keep it safe: it is not stored, and cannot be shown again.\n",
  };
}

const TOKEN_USAGE = "token add NAME [--change] [--user USER] | token list | token remove NAME";

export default defineTool({
  name: "web",
  command: "quorate web",
  summary: "Serve a page with the live state of the cluster",
  usage: `[OPTION ...] | ${TOKEN_USAGE}`,
  description:
    "The web UI is at https://HOST:7630/. Members of the group haclient log in with their account of this host, and can see and do there what\n" +
    "the cluster's access rules allow. A certificate is made at the first start. SIGHUP makes the service read its certificate again.\n" +
    "`token` manages secrets for scripts that use the API (docs/api.md).",
  options: [
    value("address", "a", "ADDRESS", "Address to listen on (default: all; without TLS: 127.0.0.1)"),
    value("port", "p", "PORT", `Port to listen on (default: ${DEFAULT_PORT})`),
    value(
      "certificate",
      undefined,
      "FILE",
      "Use this certificate (PEM, with those between it and its root)",
    ),
    value("key", undefined, "FILE", "The key of this certificate (PEM)"),
    flag("without-tls", undefined, "Speak HTTP without encryption, for a proxy on this host"),
    value(
      "everyone-is",
      undefined,
      "USER",
      "No login: everyone on this host acts as USER. Only with a loopback address, and without TLS",
    ),
    value(
      "health-address",
      undefined,
      "ADDRESS[:PORT]",
      `A second address, only for load balancers and Prometheus (default port: ${DEFAULT_MONITORING_PORT})`,
    ),
    value(
      "socket",
      undefined,
      "PATH",
      "Listen on this socket in the file system instead, without TLS (for a proxy on this host)",
    ),
    flag("change", undefined, "token add: it can also change things, not only read"),
    value(
      "user",
      undefined,
      "USER",
      "token add: whose rights it has (default: hacluster, who has all)",
    ),
    { key: "role", long: ["role"], kind: "value", value: "ROLE", help: "", hidden: true },
  ],
  async run(given, session) {
    if (given.positionals[0] === "token") return await runToken(given, session);
    if (given.positionals.length > 0) {
      throw new CrmError(`unknown argument '${given.positionals[0]}'`, Exit.usage);
    }
    const role = given.value("role");
    if (role === "password") {
      const { runPasswordCheck } = await import("../../lib/web/system/accounts.ts");
      return await runPasswordCheck(session);
    }
    const processes = await import("../../lib/web/system/processes.ts");
    if (role === "http") return await processes.runHttp();
    if (role === "backend") return await processes.runBackend(session);
    return await processes.runSupervisor(session, optionsOf(given, session));
  },
});
