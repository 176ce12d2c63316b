/** Finds the agents on this host: OCF agents below OCF_ROOT, built-in ones, init scripts, systemd units and fence agents. */
import { builtinAgents, builtinPrograms } from "../../../agents/table.ts";
import { CrmError } from "../../base/error.ts";
import type { Session } from "../../cli/tool.ts";
import type { AgentName, AgentPort } from "../../crm/ports.ts";
import { asFenceDevice, FENCE_AGENT_FOLDER } from "../../pacemaker/ocf/fence-agent.ts";
import { type AgentInfo, readMetadata } from "../../pacemaker/ocf/metadata.ts";
import { scriptMetadata } from "../../pacemaker/ocf/script-metadata.ts";
import { unitMetadata } from "../../pacemaker/systemd/metadata.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { nodeFs } from "../../runtime/engine/builtin.ts";
import { isExecutable } from "../../runtime/ffi/file.ts";
import { agentCommand, agentUnit } from "./agent-command.ts";
import { fenceEnvironment } from "./fence-environment.ts";
import { fencePlugins, pluginMetadataCommand } from "./fence-plugins.ts";
import { namesIn, programsIn } from "./programs.ts";
import { toolsEnvironment } from "./tools-environment.ts";
import { unitFile, unitTypes } from "./unit-files.ts";

const INIT_SCRIPTS = "/etc/init.d";
/** Long enough to start an interpreter, which is all that an agent's meta-data action needs. */
const METADATA_TIMEOUT_MS = 20_000;

export const isFenceAgent = (name: string): boolean => name.startsWith("fence_");

function fenceAgents(): readonly string[] {
  const built = Object.keys(builtinPrograms).flatMap(
    (name) => /^stonith:(.*)/.exec(name)?.[1] ?? [],
  );
  const installed = namesIn(FENCE_AGENT_FOLDER).filter(isFenceAgent);
  return [...new Set([...installed, ...fencePlugins(), ...built])].sort();
}

/** Returns the file of the unit that is the agent; undefined if it is no unit, or a missing one. */
function unitFileOf({ standard, type }: AgentName): string | undefined {
  const unit = agentUnit({ standard, agent: type });
  return unit === undefined ? undefined : unitFile(unit);
}

/** Returns the init script that is the agent; undefined if it is none, or a missing one. */
function scriptOf({ standard, type }: AgentName): string | undefined {
  if (standard !== "lsb" && standard !== "service") return undefined;
  const [path] = agentCommand({ standard, provider: undefined, agent: type, action: "" }) ?? [];
  const isScript = path !== undefined && isExecutable(path) && nodeFs().statSync(path).isFile();
  return isScript ? path : undefined;
}

/** Returns the start of a file; "" if it cannot be read. */
function headerOf(path: string): string {
  try {
    return nodeFs().readFileSync(path, "utf8").slice(0, 4096);
  } catch {
    return "";
  }
}

export class HostAgents implements AgentPort {
  private readonly session: Session;
  private readonly root: string;
  private readonly known = new Map<string, AgentInfo | undefined>();

  constructor(session: Session) {
    this.session = session;
    this.root = session.env["OCF_ROOT"] ?? "/usr/lib/ocf";
  }

  classes(): readonly { readonly name: string; readonly providers: readonly string[] }[] {
    const units = unitTypes().length > 0;
    const found = [
      ...(namesIn(INIT_SCRIPTS).length > 0 ? ["lsb"] : []),
      "ocf",
      "service",
      "stonith",
      ...(units ? ["systemd"] : []),
    ];
    return found.map((name) => ({ name, providers: name === "ocf" ? this.providers() : [] }));
  }

  list(standard: string, provider: string | undefined): readonly string[] {
    switch (standard) {
      case "ocf": {
        const all = provider === undefined ? this.providers() : [provider];
        return [...new Set(all.flatMap((p) => this.typesOf(p)))].sort();
      }
      case "lsb":
        return this.initScripts();
      case "systemd":
        return unitTypes();
      case "service":
        return [...new Set([...this.initScripts(), ...unitTypes()])].sort();
      case "stonith":
        return fenceAgents();
      default:
        return [];
    }
  }

  providersOf(type: string): readonly string[] {
    return this.providers().filter((provider) => this.exists({ standard: "ocf", provider, type }));
  }

  exists(agent: AgentName): boolean {
    const { standard, provider, type } = agent;
    if ((unitFileOf(agent) ?? scriptOf(agent)) !== undefined) return true;
    if (standard !== "ocf") return this.list(standard, undefined).includes(type);
    if (builtinAgents[`${provider}:${type}`] !== undefined) return true;
    return /^[^.]/.test(type) && this.programOf(agent) !== undefined;
  }

  async info(agent: AgentName): Promise<AgentInfo | undefined> {
    const key = [agent.standard, agent.provider ?? "", agent.type].join(":");
    if (!this.known.has(key)) this.known.set(key, await this.readInfo(agent));
    return this.known.get(key);
  }

  async validate(
    agent: AgentName,
    parameters: ReadonlyMap<string, string>,
  ): Promise<{ exit: number; text: string }> {
    const name = `${agent.provider}:${agent.type}`;
    if (agent.standard !== "ocf" || !this.exists(agent)) {
      throw new CrmError(`${agent.type}: validate-all works only for installed OCF agents`);
    }
    const path = this.programOf(agent);
    const program = path === undefined ? [...selfCommand(), "agent", `ocf:${name}`] : [path];
    const env = this.environment(agent);
    for (const [name, value] of parameters) env[`OCF_RESKEY_${name}`] = value;
    const done = await this.session.runProgram([...program, "validate-all"], {
      env,
      timeoutMs: METADATA_TIMEOUT_MS,
    });
    return { exit: done.exit, text: `${done.stdout}${done.stderr}`.trimEnd() };
  }

  private async readInfo(agent: AgentName): Promise<AgentInfo | undefined> {
    const { standard, type } = agent;
    try {
      const text = await this.metadata(agent);
      if (text === undefined) return undefined;
      const info = readMetadata(text, type);
      return standard === "stonith" ? asFenceDevice(info) : info;
    } catch (error) {
      // An agent whose answer is not XML has no metadata.
      if (error instanceof CrmError) return undefined;
      throw error;
    }
  }

  /** Returns the metadata of an agent of any standard; undefined if there is no such agent, or it has none. */
  async metadata(agent: AgentName): Promise<string | undefined> {
    const { standard, provider, type } = agent;
    const file = unitFileOf(agent);
    if (file !== undefined) return unitMetadata(type, headerOf(file));
    const script = scriptOf(agent);
    if (script !== undefined) return scriptMetadata(type, headerOf(script));
    const argv = this.metadataCommand(agent);
    if (argv === undefined) {
      const load = standard === "ocf" ? builtinAgents[`${provider}:${type}`] : undefined;
      return load === undefined ? undefined : (await load()).default.metadata();
    }
    const options = { env: this.environment(agent), timeoutMs: METADATA_TIMEOUT_MS };
    const done = await this.session.runProgram(argv, options);
    return done.exit === 0 ? done.stdout : undefined;
  }

  /** Returns the command that prints an agent's metadata; undefined if the agent is not installed. */
  private metadataCommand(agent: AgentName): readonly string[] | undefined {
    const path = this.programOf(agent);
    if (agent.standard !== "stonith") return path === undefined ? undefined : [path, "meta-data"];
    if (path !== undefined) return [path, "-o", "metadata"];
    const name = `stonith:${agent.type}`;
    const isBuiltin = isFenceAgent(agent.type) && builtinPrograms[name] !== undefined;
    return isBuiltin
      ? [...selfCommand(), "agent", name, "-o", "metadata"]
      : pluginMetadataCommand(agent.type);
  }

  /** Returns the path of an installed agent; undefined if it is not installed. */
  private programOf({ standard, provider, type }: AgentName): string | undefined {
    if ([type, provider].some((name) => name === ".." || name?.includes("/"))) return undefined;
    if (standard !== "ocf" && standard !== "stonith") return undefined;
    // The folder has all of the system's programs, and a configuration can name any of them.
    if (standard === "stonith" && !isFenceAgent(type)) return undefined;
    const path =
      standard === "stonith"
        ? `${FENCE_AGENT_FOLDER}/${type}`
        : `${this.root}/resource.d/${provider}/${type}`;
    return isExecutable(path) ? path : undefined;
  }

  private environment({ standard, provider, type }: AgentName): Record<string, string> {
    const inherited = Object.entries(this.session.env).filter(
      (e): e is [string, string] => e[1] !== undefined,
    );
    return {
      ...Object.fromEntries(inherited),
      ...toolsEnvironment(this.session.env, this.session.tools.linked),
      ...(standard === "stonith" && fenceEnvironment()),
      OCF_ROOT: this.root,
      OCF_RA_VERSION_MAJOR: "1",
      OCF_RA_VERSION_MINOR: "1",
      OCF_RESOURCE_INSTANCE: type,
      OCF_RESOURCE_PROVIDER: provider ?? "",
      OCF_RESOURCE_TYPE: type,
    };
  }

  private providers(): readonly string[] {
    const built = Object.keys(builtinAgents).map((k) => k.slice(0, k.indexOf(":")));
    const folder = `${this.root}/resource.d`;
    const installed = namesIn(folder).filter((p) => programsIn(`${folder}/${p}`).length > 0);
    return [...new Set([...installed, ...built])].sort();
  }

  private typesOf(provider: string): readonly string[] {
    const built = Object.keys(builtinAgents)
      .filter((k) => k.startsWith(`${provider}:`))
      .map((k) => k.slice(provider.length + 1));
    const installed = programsIn(`${this.root}/resource.d/${provider}`);
    return [...new Set([...installed, ...built])].sort();
  }

  private initScripts(): readonly string[] {
    return programsIn(INIT_SCRIPTS);
  }
}
