/** A cluster whose resources are files in one directory (the agent Marker), so that what runs where is known without asking the cluster. */
import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { type Lab, until } from "../../e2e/hosts.ts";
import { online } from "../address.ts";
import { type Contender, openLab } from "../contenders.ts";
import { inDirectory } from "./scratch.ts";

const AGENTS = join(import.meta.dir, "usr");
/** Where the hosts see the directory. */
export const MARKERS = "/var/lib/bench";
const LIMIT_MS = 900_000;
export const SLOW_START_S = 30;
/** How long the slow start has been running when something else fails. */
const HEAD_START_MS = 4000;

export interface Instance {
  readonly id: string;
  readonly host: string;
}

export function markerXml(id: string, monitorS: number | undefined, startS = 0): string {
  const parameters = `<instance_attributes id="${id}-p"><nvpair id="${id}-seconds" name="seconds" value="${startS}"/></instance_attributes>`;
  const monitor = `<op id="${id}-monitor" name="monitor" interval="${monitorS}s" timeout="60s"/>`;
  const start = `<op id="${id}-start" name="start" interval="0" timeout="90s"/>`;
  const operations = `<operations>${monitorS === undefined ? "" : monitor}${start}</operations>`;
  return `<primitive id="${id}" class="ocf" provider="bench" type="Marker">${startS > 0 ? parameters : ""}${operations}</primitive>`;
}

export class MarkerCluster {
  /** The deadline of each command and wait. */
  limitMs = LIMIT_MS;

  private constructor(
    readonly lab: Lab,
    private readonly directory: string,
  ) {}

  /** Makes the hosts, lets `work` use them, and removes them. @param more further words for `quorate lab up` */
  static async onHosts<T>(
    stack: Contender,
    hosts: number,
    work: (cluster: MarkerCluster) => Promise<T>,
    ...more: readonly string[]
  ): Promise<T> {
    const ring = ["--form", "nodelist", "--transport", "knet", "--secauth"];
    const words = [String(hosts), "--usr", AGENTS, ...ring, ...more];
    return await inDirectory(async (directory) => {
      const lab = openLab(stack, `${stack}${process.pid}`, ...words, "--bind", directory);
      try {
        await Promise.all(lab.hosts.map((host) => lab.must(host, `ln -s ${directory} ${MARKERS}`)));
        return await work(new MarkerCluster(lab, directory));
      } finally {
        lab.down();
      }
    });
  }

  /** Like `onHosts`, with a running cluster without fencing. */
  static use<T>(
    stack: Contender,
    hosts: number,
    work: (cluster: MarkerCluster) => Promise<T>,
    ...more: readonly string[]
  ): Promise<T> {
    const prepared = async (cluster: MarkerCluster): Promise<T> => {
      await online(cluster.lab);
      await cluster.run("crm_attribute --name stonith-enabled --update false");
      await cluster.ignoreLoad();
      return await work(cluster);
    };
    return MarkerCluster.onHosts(stack, hosts, prepared, "--autostart", ...more);
  }

  /** Each host sees the load of the whole machine, and would hold its operations back. */
  async ignoreLoad(): Promise<void> {
    await this.run("crm_attribute --name load-threshold --update 10000%");
  }

  /** Runs a command on the first host that has power. */
  async run(line: string, stdin?: string): Promise<void> {
    const host = this.lab.hosts.find((one) => this.lab.pidOf(one) !== undefined)!;
    const { exit, text } = await this.lab.sh(host, line, stdin, this.limitMs);
    if (exit !== 0) throw new Error(`${this.lab.name}: ${line}\n${text}`);
  }

  async settle(): Promise<void> {
    await this.run(`crm_resource --wait --timeout ${this.limitMs / 1000}s`);
  }

  running(): readonly Instance[] {
    return readdirSync(this.directory).map((name) => {
      const [id = "", host = ""] = name.split("@");
      return { id, host };
    });
  }

  /** Lets a resource fail. */
  end(id: string): void {
    this.remove((one) => one.id === id);
  }

  /** Turns a host off. Its files would outlive it. */
  async cutPower(host: string): Promise<void> {
    await this.lab.power("off", host);
    this.remove((one) => one.host === host);
  }

  private remove(isMeant: (instance: Instance) => boolean): void {
    for (const { id, host } of this.running().filter(isMeant)) {
      rmSync(join(this.directory, `${id}@${host}`));
    }
  }

  /** Returns the seconds from the beginning of `act` until the last start or stop, once `isDone`. The directory's time is finer than polling. */
  async timed(
    what: string,
    act: () => Promise<void> | void,
    isDone: (running: readonly Instance[]) => boolean,
  ): Promise<number> {
    const from = Date.now();
    await act();
    await until(`${this.lab.name}: ${what}`, this.limitMs, async () =>
      isDone(this.running()) ? true : undefined,
    );
    return (statSync(this.directory).mtimeMs - from) / 1000;
  }

  /** Configures these resources at once, and returns the seconds until all of them run. @param count the files that they make */
  startAll(resources: readonly string[], count = resources.length): Promise<number> {
    const xml = `<resources>${resources.join("")}</resources>`;
    return this.timed(
      "all resources run",
      () => this.run("cibadmin --replace --scope resources --xml-pipe", xml),
      (running) => running.length === count,
    );
  }

  /** Adds a resource that is slow to start on this host, and returns while it is starting. */
  async beginSlowStart(host: string): Promise<void> {
    const resources = `<resources>${markerXml("slow", 10, SLOW_START_S)}</resources>`;
    const location = `<rsc_location id="slow-home" rsc="slow" node="${host}" score="INFINITY"/>`;
    await this.run(
      "cibadmin --modify --allow-create --scope configuration --xml-pipe",
      `<configuration>${resources}<constraints>${location}</constraints></configuration>`,
    );
    await Bun.sleep(HEAD_START_MS);
  }

  async removeSlowStart(): Promise<void> {
    await this.run("crm_resource -r slow --meta -p target-role -v Stopped");
    await this.settle();
    await this.run("crm configure delete slow");
  }
}
