/** Plays a script on hosts whose daemons are all ours or all Debian's. */
import { readFileSync } from "node:fs";
import { until } from "../e2e/hosts.ts";
import { Hosts, type Kind, type Transport } from "../e2e/ring-hosts.ts";
import { Comparable } from "./comparable.ts";
import { Probe } from "./probe.ts";
import { type Outputs, type Step, transcript } from "./script.ts";

const PATIENCE_MS = 30_000;
/** Waiting for callbacks takes most of the time. If one of these calls did cause any, a later step would print them. */
const ONLY_READS = /^\w+ \w+_(get|iter)\w* /;

class Player {
  private readonly hosts: Hosts;
  private configuration: string;
  private readonly processes = new Map<string, Probe>();
  /** A probe on each running host, whose round trips show that everything before them has been delivered. */
  private readonly witnesses = new Map<number, Probe>();
  private readonly isolated = new Set<number>();
  /** The names of all processes that were started, by their pids. */
  private readonly names = new Map<number, string>();
  private readonly comparable = new Comparable(this.names);

  constructor(
    private readonly kind: Kind,
    private readonly folder: string,
    firstCommand: string,
  ) {
    const [, count, transport] = firstCommand.split(" ");
    this.hosts = new Hosts(Number(count), transport as Transport, { token: 3000, patient: false });
    this.configuration = this.hosts.configuration;
  }

  /** Lists of processes are sorted by pid, so they are comparable only if the machine's pids have not wrapped around. */
  get arePidsInOrder(): boolean {
    const pids = [...this.names.keys()];
    return pids.every((pid, index) => pid >= (pids[index - 1] ?? 0));
  }

  /** Carries out a command. Returns its output, followed by the callbacks that it has caused. */
  async step(command: string): Promise<readonly string[]> {
    const [, least = "0", action = command] = /^awaiting (\d+) (.*)/.exec(command) ?? [];
    const lines = await this.act(action);
    if (ONLY_READS.test(command)) return this.comparable.lines(lines);
    // A second round follows what other nodes send in reaction to the first.
    for (let round = 0; round < Math.min(this.witnesses.size, 2); round++) {
      for (const witness of this.witnesses.values()) await witness.ask("round_trip");
    }
    const callbacks = await this.callbacks(Number(least));
    return this.comparable.lines([...lines, ...callbacks]);
  }

  /** Returns the callbacks of one process after the other, once there are at least this many. */
  private callbacks(least: number): Promise<readonly string[]> {
    const idle = [...this.processes].filter(([, probe]) => !probe.isBusy);
    const found = idle.map((): string[] => []);
    return until(`${least} callbacks`, PATIENCE_MS, async () => {
      for (const [index, [name, probe]] of idle.entries()) {
        found[index]!.push(...(await probe.ask("callbacks")).map((line) => `${name}.${line}`));
      }
      return found.flat().length >= least ? found.flat() : undefined;
    });
  }

  private async act(command: string): Promise<readonly string[]> {
    const [verb = "", ...words] = command.split(" ");
    const [name = ""] = words;
    const hosts = words.map(Number);
    switch (verb) {
      case "hosts":
        return [];
      case "configure":
        this.configure(words.join(" "));
        return [];
      case "start":
        for (const host of hosts) await this.start(host);
        return this.untilRing();
      case "stop":
      case "crash":
        process.kill(this.hosts.pid(hosts[0]!), verb === "stop" ? "SIGTERM" : "SIGKILL");
        return this.untilEnded(hosts[0]!);
      case "isolate":
      case "reconnect":
        this.hosts.isolate(hosts[0]!, verb === "isolate");
        this.isolated[verb === "isolate" ? "add" : "delete"](hosts[0]!);
        return this.untilRing();
      case "process":
        this.processes.set(name, this.spawn(name, hosts[1]!, words[2]));
        return [];
      case "kill":
        await this.process(name).kill();
        this.processes.delete(name);
        return [];
      case "begin":
        this.process(name).send(words.slice(1).join(" "));
        return [];
      case "finish":
        return this.process(name).answer();
      case "ending":
        return [
          ...(await this.act(words.slice(1).join(" "))),
          ...(await this.untilEnded(hosts[0]!)),
        ];
      default:
        return this.process(verb).ask(words.join(" "));
    }
  }

  private process(name: string): Probe {
    const probe = this.processes.get(name);
    if (probe === undefined) throw new Error(`there is no process or command "${name}"`);
    return probe;
  }

  private configure(change: string): void {
    const [before = "", after = ""] = change.replaceAll("; ", "\n").split(" => ");
    if (!this.configuration.includes(before)) throw new Error(`corosync.conf lacks "${before}"`);
    this.configuration = this.configuration.replace(before, after);
    this.hosts.prepare(this.configuration);
    this.hosts.configure(this.configuration);
  }

  private spawn(name: string, host: number, account = "0:0"): Probe {
    const [uid, gid] = account.split(":");
    const user = ["setpriv", `--reuid=${uid}`, `--regid=${gid}`, "--clear-groups"];
    // Other users may be unable to reach the directory, so it is entered first.
    const argv = ["env", `--chdir=${this.folder}`, ...user, "./probe"];
    const probe = new Probe(host, this.hosts.command(host, ...argv));
    this.names.set(probe.pid, name);
    return probe;
  }

  private async start(host: number): Promise<void> {
    this.hosts.start(host, this.kind);
    // Until the daemon runs, its process may not have entered the host.
    await until(`corosync runs on host ${host}`, PATIENCE_MS, async () => {
      const name = readFileSync(`/proc/${this.hosts.pid(host)}/comm`, "utf8");
      return name === "corosync\n" || undefined;
    });
    this.witnesses.set(host, this.spawn("witness", host));
  }

  private async untilEnded(host: number): Promise<readonly string[]> {
    await until(`corosync ends on host ${host}`, PATIENCE_MS, async () => {
      return !this.hosts.isRunning(host) || undefined;
    });
    await this.hosts.kill(host);
    await this.witnesses.get(host)?.kill();
    this.witnesses.delete(host);
    return this.untilRing();
  }

  /** Waits until each host is in a ring with all that it can reach. */
  private async untilRing(): Promise<readonly string[]> {
    const connected = [...this.witnesses.keys()].filter((host) => !this.isolated.has(host)).sort();
    for (const [host, witness] of this.witnesses) {
      const members = `members=[${(this.isolated.has(host) ? [host] : connected).join(" ")}]`;
      await until(`host ${host} has ${members}`, PATIENCE_MS, async () => {
        return (await witness.ask("round_trip"))[0]?.endsWith(members) || undefined;
      });
    }
    return [];
  }

  logs(): string {
    return [...this.witnesses.keys()].map((host) => this.hosts.log(host).slice(-500)).join("\n");
  }

  async close(): Promise<void> {
    for (const probe of [...this.processes.values(), ...this.witnesses.values()])
      await probe.kill();
    await this.hosts.close();
  }
}

/** @param folder the directory with the compiled probe */
export async function play(steps: readonly Step[], kind: Kind, folder: string): Promise<Outputs> {
  const player = new Player(kind, folder, steps[0]!.command);
  const outputs: (readonly string[])[] = [];
  try {
    for (const { command } of steps) outputs.push(await player.step(command));
  } catch (cause) {
    const before = transcript(steps.slice(0, outputs.length), outputs).slice(-2000);
    throw new Error(
      `${before}\n${steps[outputs.length]?.command}\n${kind}: ${cause}\n${player.logs()}`,
    );
  } finally {
    await player.close();
  }
  return player.arePidsInOrder ? outputs : play(steps, kind, folder);
}
