/** Finds an Apache server: its program, what its configuration says, and its processes. */
import { Exit } from "../../../lib/base/exit.ts";
import { nodeFs, nodePath } from "../../../lib/runtime/engine/builtin.ts";
import type { AgentCall } from "../../agent.ts";
import { processesWhere, wordsOf } from "../process.ts";
import { isFile } from "../state-file.ts";

const CONFIGURATION_FILES = [
  "/etc/apache2/apache2.conf",
  "/etc/httpd/conf/httpd.conf",
  "/etc/apache2/httpd.conf",
];
const PROGRAMS = ["apache2", "httpd"];
const ENVIRONMENT_FILES = ["/etc/apache2/envvars", "/etc/sysconfig/httpd"];
const INCLUDE = /^[ \t]*Include(?:Optional)?[ \t]+"?([^"\n]+?)"?[ \t]*$/gim;

export interface Server {
  readonly program: string;
  readonly configuration: string;
}

/** Returns the values of a directive in a configuration, in order. */
export function directives(text: string, name: string): readonly string[] {
  const lines = text.matchAll(new RegExp(`^[ \\t]*${name}[ \\t]+"?([^"\\n]+?)"?[ \\t]*$`, "gim"));
  return [...lines].map((line) => line[1]!);
}

function isInstalled(program: string): boolean {
  return Bun.which(program, { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` }) !== null;
}

function configurationOf(call: AgentCall): string | undefined {
  return call.parameter("configfile") || CONFIGURATION_FILES.find(isFile);
}

/** Finds the program and its configuration. Returns an exit code if one is missing. */
export function findServer(call: AgentCall): Server | number {
  const asked = call.parameter("httpd");
  const program = (asked === "" ? PROGRAMS : [asked]).find(isInstalled);
  if (program === undefined) {
    return call.fail(
      Exit.notInstalled,
      `web server not found or not executable: ${asked || PROGRAMS.join(" or ")}`,
    );
  }
  const configuration = configurationOf(call);
  if (configuration === undefined || !isFile(configuration)) {
    const wanted = configuration ?? CONFIGURATION_FILES.join(" or ");
    return call.fail(Exit.notInstalled, `configuration file not found: ${wanted}`);
  }
  return { program, configuration };
}

/** Returns a command that runs a script of the shell with the variables of `envfiles`. If that is set and empty, there are none. */
export function withVariables(
  call: AgentCall,
  script: string,
  ...words: readonly string[]
): readonly string[] {
  const files = call.env["OCF_RESKEY_envfiles"] ?? ENVIRONMENT_FILES.find(isFile) ?? "";
  const source = `for file in ${files}; do [ ! -f "$file" ] || . "$file"; done`;
  return ["sh", "-c", `${source}\n${script}`, ...words];
}

/** Returns a command that runs the server with its configuration and options, and these arguments. */
export function serverCommand(call: AgentCall, server: Server, more: string): readonly string[] {
  const script = `exec "$0" -f "$1" ${call.parameter("options")} ${more}`;
  return withVariables(call, script, server.program, server.configuration);
}

/** Expands shell variables: Debian's configuration takes the name of its pid file from envvars. */
async function expanded(call: AgentCall, text: string): Promise<string> {
  if (!text.includes("$")) return text;
  return (await call.run(withVariables(call, `printf %s "${text.replaceAll('"', "")}"`))).stdout;
}

/** Returns the files that an `Include` names: one, those that match a pattern, or those in a directory. */
function includedFiles(path: string): readonly string[] {
  if (isFile(path)) return [path];
  const pattern = /[*?[]/.test(path) ? path : `${path}/*`;
  return nodeFs().globSync(pattern).filter(isFile).sort();
}

/** Returns the configuration with all that it includes, and the directory to which its paths are relative. Conditions are not evaluated. */
function readConfiguration({ configuration }: Server): {
  readonly text: string;
  readonly root: string;
} {
  const main = nodeFs().readFileSync(configuration, "utf8");
  const root = directives(main, "ServerRoot").at(-1) ?? nodePath().dirname(configuration);
  const seen = new Set([configuration]);
  const read = (file: string): string => {
    if (seen.has(file)) return "";
    seen.add(file);
    return whole(nodeFs().readFileSync(file, "utf8"));
  };
  const whole = (text: string): string =>
    text.replace(INCLUDE, (_, path: string) =>
      includedFiles(nodePath().resolve(root, path)).map(read).join("\n"),
    );
  return { text: whole(main), root };
}

/** Returns the pid file as far as the text of the configuration tells. */
export async function writtenPidFile(call: AgentCall, server: Server): Promise<string> {
  const { text, root } = readConfiguration(server);
  const raw = directives(text, "PidFile").at(-1) ?? "/run/apache2/apache2.pid";
  return nodePath().resolve(root, await expanded(call, raw));
}

/** Asks the server for its pid file, which can depend on conditions, options and how it was built. It only answers if it could start. */
export async function pidFileOf(call: AgentCall, server: Server): Promise<string> {
  const { stdout } = await call.run(serverCommand(call, server, "-t -D DUMP_RUN_CFG"));
  return /^PidFile: "(.+)"$/m.exec(stdout)?.[1] ?? (await writtenPidFile(call, server));
}

/** Returns the URL of the server on this host, from its first `Listen` and the parameters. */
export async function baseUrl(call: AgentCall, server: Server): Promise<string> {
  const listens = directives(readConfiguration(server).text, "Listen");
  const asked = call.parameter("port");
  const listen =
    listens.find((one) => one.split(/\s/)[0]?.split(":").at(-1) === asked) ?? listens[0] ?? "";
  const [, address = "", port = "80"] =
    /^(?:(\S+):)?(\d+)/.exec(await expanded(call, listen)) ?? [];
  const isAny = ["", "*", "0.0.0.0", "[::]"].includes(address);
  const host = isAny ? (call.flag("use_ipv6") ? "[::1]" : "localhost") : address;
  return `${(asked || port) === "443" ? "https" : "http"}://${host}:${asked || port}`;
}

/**
 * Returns the processes that were started with this configuration, whatever has become of it and of the pid file. Another resource may
 * use the same one with other options.
 */
export function serverProcesses(call: AgentCall): readonly number[] {
  const configuration = configurationOf(call);
  const { basename } = nodePath();
  const programs = [...PROGRAMS, basename(call.parameter("httpd"))];
  return processesWhere((pid) => {
    const words = wordsOf(pid, "cmdline");
    const isServer = programs.includes(basename(words[0] ?? "-"));
    if (!isServer || !words.some((word, at) => word === configuration && words[at - 1] === "-f"))
      return false;
    const owner = wordsOf(pid, "environ").find((word) => word.startsWith("OCF_RESOURCE_INSTANCE="));
    return (
      !words.includes("-t") &&
      (owner === undefined || owner === `OCF_RESOURCE_INSTANCE=${call.instance}`)
    );
  });
}
