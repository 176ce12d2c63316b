/**
 * Runs whole commands on server6 of a simulated cluster. Its time passes only while the command
 * sleeps or waits for an answer, so a wait of minutes takes a moment, and each run is the same.
 */
import { toolbox } from "../../../cmd/applets.ts";
import type { Session } from "../../../lib/cli/tool.ts";
import { configurationText, type WorldOptions } from "../../../lib/simulator/configuration.ts";
import { decodePacemakerFrame, PacemakerFlag } from "../../../lib/wire/ipc/pacemaker.ts";
import type { IpcConnection } from "../../../lib/wire/ipc/transport.ts";
import { Stage } from "../../sim/scenes/stage.ts";
import { MemoryRing } from "../client/memory-ring.ts";
import { MemoryHost, type ToolOutput } from "./memory-session.ts";

const HOST = "server6";
/** Longer sleeps are deadlines that run beside a request. */
const LONGEST_POLL_MS = 5000;
/** Enough for a request to go round the ring. */
const REQUEST_S = 0.02;

export const CONF = "/nonexistent/corosync.conf";
export const UNFENCED = "property stonith-enabled=false";
export const dummy = (id: string, more = ""): string =>
  `primitive ${id} ocf:pacemaker:Dummy ${more} op monitor interval=10s`;

export class SimulatedHost extends MemoryHost {
  readonly stage: Stage;
  /** For questions to other hosts, which the simulator does not answer. */
  readonly ring = new MemoryRing();
  /** What agents have begun since the cluster came to rest, such as "stop db". */
  readonly actions: string[] = [];
  /** How many seconds these actions take. */
  readonly durations = new Map<string, number>();
  private readonly hooks = new Map<string, () => void>();
  private printed = "";

  constructor(lines: readonly string[], options: Partial<WorldOptions> = {}) {
    super();
    // Only the built-in agents exist, whatever this machine has installed.
    this.env.OCF_ROOT = "/nonexistent";
    this.stage = Stage.open(lines.join("\n"), { nodes: 1, ...options });
    const { world } = this.stage;
    this.env.COROSYNC_MAIN_CONFIG_FILE = CONF;
    this.files.set(CONF, configurationText(world.options, world.nodes));
    world.agents.durationOf = ({ action, resource }) => {
      const name = `${action} ${resource}`;
      if (/^(start|stop|promote|demote)$/.test(action)) this.actions.push(name);
      const hook = this.hooks.get(name);
      if (this.hooks.delete(name)) world.after(0, hook);
      return 1000 * (this.durations.get(name) ?? 0.05);
    };
  }

  /** Makes an action take a few seconds, and lets something happen when it next begins. */
  during(action: string, happen: () => void): void {
    this.durations.set(action, 5);
    this.hooks.set(action, happen);
  }

  /** Makes an action fail on all nodes. */
  fail(action: string, resource: string): void {
    const { nodes, agents } = this.stage.world;
    for (const { id } of nodes) agents.broken.add(`${id} ${resource} ${action}`);
  }

  /** Cuts the power of all other nodes. */
  loseOthers(): void {
    const { world } = this.stage;
    for (const sim of world.nodes.slice(1)) world.crash(sim);
  }

  /** Runs a command line without quotes, such as "apply --yes -". */
  async type(line: string, stdin = ""): Promise<ToolOutput> {
    const [name, ...words] = line.trim().split(/ +/);
    [this.stdin, this.printed] = [stdin, ""];
    const tool = await toolbox.load(name);
    const result = await this.run(tool, ...(tool.parsing === "pass" ? ["--", ...words] : words));
    return { ...result, out: this.printed + result.out };
  }

  /** Runs crm as a script does, so that it never asks on the terminal of the tests. */
  crm(line: string, options = ""): Promise<ToolOutput> {
    return this.type(`crm ${options} -f -`, `${line}\n`);
  }

  async configuration(): Promise<string> {
    return (await this.crm("configure show")).out;
  }

  /** Returns what really runs after some seconds, in alphabetical order. */
  running(seconds = 2): string {
    this.stage.pass(seconds);
    const all = [...this.stage.world.agents.running];
    return all
      .flatMap(([id, nodes]) => (nodes.size > 0 ? id : []))
      .sort()
      .join(" ");
  }

  override session(program: string): Session {
    const { stage } = this;
    const now = (): number => stage.world.epochMs(stage.node(HOST));
    return {
      ...super.session(program),
      hostName: HOST,
      now,
      clusterTime: () => Math.floor(now() / 1000),
      sleep: async (ms) =>
        ms > LONGEST_POLL_MS
          ? new Promise((wake) => stage.world.after(ms, wake))
          : stage.pass(ms / 1000),
      print: (text) => {
        this.printed += text;
      },
      ipc: {
        connect: async (service) =>
          /^(cmap|cpg|cfg|(vote)?quorum)$/.test(service)
            ? this.ring.from(6).connect(service)
            : this.connect(service),
      },
    };
  }

  private connect(service: string): IpcConnection {
    const { stage } = this;
    const sim = stage.node(HOST);
    const client = stage.workload.send(sim, service);
    const responses: Uint8Array[] = [];
    const connection: IpcConnection = {
      server: { pid: 1, uid: 0, gid: 0 },
      maxMessageBytes: 1024 * 1024,
      onEvent: undefined,
      onClose: undefined,
      send: async (message) => {
        stage.world.toManager(sim, { kind: "client-request", client, message });
        stage.pass(REQUEST_S);
      },
      request: async (message) => {
        await connection.send(message);
        stage.until(`${service} answers`, () => responses.length > 0);
        return responses.shift();
      },
      close: () => stage.world.toManager(sim, { kind: "client-gone", client }),
    };
    stage.listeners.set(`${HOST} ${client}`, (message) => {
      if (decodePacemakerFrame(message).flags & PacemakerFlag.event) connection.onEvent?.(message);
      else responses.push(message);
    });
    return connection;
  }
}
