/**
 * Hosts for a ring without a lab: network namespaces on a bridge, each with its own /run, /dev/shm, /etc/corosync and
 * state, running our corosync or Debian's in the foreground. For tests and benchmarks of the ring alone.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { whyNoPackages } from "../packages.ts";
import { Host, type Output, outputOf } from "./host.ts";
import { whyNoNamespaces } from "./rights.ts";

const binary = join(import.meta.dir, "../../dist/corosync");
const original = "/usr/sbin/corosync";
/** The command that starts our daemon; RING_DAEMON names another one, for example one that runs it under a profiler. */
export const ours = process.env["RING_DAEMON"] ?? binary;

/** Returns why this machine cannot run such hosts; undefined if it can. */
export function whyNoRing(): string | undefined {
  for (const path of [binary, original]) if (!existsSync(path)) return `${path} is missing`;
  return whyNoNamespaces() ?? whyNoPackages(["iproute2"]);
}

export type Kind = "ours" | "original";
/** `secure` is knet with aes256 and sha256. */
export type Transport = "udp" | "udpu" | "knet" | "secure";

export type Family = "ipv4" | "ipv6" | "link-local";
/** The prefixes of the hosts' addresses; the rest is the host's number. */
const NETWORKS: Readonly<Record<Family, string>> = {
  ipv4: "10.77.0.",
  ipv6: "fd77::",
  "link-local": "fe80::",
};

function sh(...argv: readonly string[]): string {
  const done = Bun.spawnSync([...argv], { stdout: "pipe", stderr: "pipe" });
  if (done.exitCode !== 0) throw new Error(`${argv.join(" ")}: ${done.stderr.toString()}`);
  return done.stdout.toString();
}

/**
 * Returns the hosts' corosync.conf. `token` is in milliseconds; with `patient`, ring and links survive lost datagrams; `lossy`
 * is what an administrator would configure for a network that loses every fifth datagram.
 *
 * Pings with `patient`: at 20 % loss each way, a ping is answered with a probability of 0.64, and all 40 pings within a timeout
 * fail with 0.36^40 < 10^-17.
 *
 * Token with `lossy`: three nodes have (5000 + 650) / 80.2 = 70 ms between retransmissions, the shortest round figure whose
 * hold timer (0.8 * 70 - 10 = 46 ms) is above corosync's minimum of 30 ms. A rotation loses 3 * 0.25 retransmissions on
 * average, 53 ms, and is given up after about 80. With this netmtu, each datagram of the ring fits into one packet, even if it
 * is encrypted. By default, messages that wait for the token are packed into 64 KiB, and all 46 packets of such a datagram
 * arrive with 0.8^46 < 10^-4, whoever sends.
 */
function configuration(
  transport: Transport,
  count: number,
  token: number,
  patient: boolean,
  lossy: boolean,
  family: Family,
) {
  const zone = family === "link-local" ? "%eth0" : "";
  const nodes = Array.from({ length: count }, (_, index) => index + 1).map(
    (id) =>
      `  node {\n    ring0_addr: ${NETWORKS[family]}${id}${zone}\n    nodeid: ${id}\n    name: n${id}\n  }\n`,
  );
  const name = transport === "secure" ? "knet" : transport;
  // With corosync's default timers, a knet link counts as down after a few lost pings in a row, and at 20 % loss one token in
  // 3000 is lost with its four retransmissions, so the membership would change while messages are being exchanged.
  const repetitions = lossy
    ? "  token_retransmits_before_loss_const: 80\n  netmtu: 1300\n"
    : "  token_retransmits_before_loss_const: 10\n";
  const pings =
    "  interface {\n    linknumber: 0\n    knet_ping_interval: 100\n    knet_ping_timeout: 4000\n  }\n";
  const crypto = "  crypto_cipher: aes256\n  crypto_hash: sha256\n";
  const group =
    family !== "ipv4"
      ? "  ip_version: ipv6\n"
      : "  interface {\n    bindnetaddr: 10.77.0.0\n    mcastaddr: 239.192.7.7\n  }\n";
  return `totem {
  version: 2
  cluster_name: rings
  transport: ${name}
  token: ${token}
${patient ? repetitions : ""}${name === "knet" && patient ? pings : ""}${transport === "secure" ? crypto : ""}${transport === "udp" ? group : ""}}
nodelist {
${nodes.join("")}}
quorum {
  provider: corosync_votequorum
}
logging {
  to_stderr: yes
  to_syslog: no
}
`;
}

const key = Uint8Array.from({ length: 256 }, (_, index) => (index * 167 + 13) & 0xff);

/** A network namespace without a name. It ends with this process, however that ends, and so leaves nothing on the machine. */
class Network {
  private readonly holder = Bun.spawn(["unshare", "--net", "cat"], { stdin: "pipe" });
  readonly pid = String(this.holder.pid);
  /** The words before a command that runs in it. */
  readonly enter = ["nsenter", "-t", this.pid, "-n"];

  constructor() {
    // This throws if unshare has failed.
    const spaceOf = (pid: string) => readlinkSync(`/proc/${pid}/ns/net`);
    while (spaceOf(this.pid) === spaceOf("self")) Bun.sleepSync(1);
  }

  ip(...words: readonly string[]): void {
    sh(...this.enter, "ip", ...words);
  }

  async close(): Promise<void> {
    this.holder.kill();
    await this.holder.exited;
  }
}

/** Such a host consists of its daemon, so that is what its power switch ends and starts. */
class RingHost extends Host {
  constructor(
    private readonly ring: Hosts,
    private readonly number: number,
  ) {
    super(`n${number}`, 30_000, 200);
  }

  sh(line: string, timeout?: number): Promise<Output> {
    return outputOf(this.ring.command(this.number, "sh", "-c", line), timeout);
  }

  async power(action: "on" | "off"): Promise<void> {
    if (action === "off") await this.ring.kill(this.number);
    else if (!this.ring.isRunning(this.number)) this.ring.start(this.number);
  }

  protected async lastLogs(): Promise<string> {
    return this.ring.logs();
  }
}

/** Hosts on their own bridge, each with its own /run, /dev/shm, /etc/corosync and state. */
export class Hosts {
  private readonly folder = mkdtempSync(join(tmpdir(), "rings-"));
  private readonly daemons = new Map<number, Bun.Subprocess>();
  private readonly kinds = new Map<number, Kind>();
  private readonly bridge = new Network();
  private readonly networks: Network[] = [];
  /** The corosync.conf with which daemons start, unless `prepare` has set another. */
  readonly configuration: string;

  constructor(
    readonly count: number,
    transport: Transport,
    {
      lossy = false,
      token = lossy ? 5000 : 2500,
      patient = true,
      family = "ipv4",
    }: {
      readonly lossy?: boolean;
      readonly token?: number;
      readonly patient?: boolean;
      readonly family?: Family;
    } = {},
  ) {
    this.configuration = configuration(transport, count, token, patient, lossy, family);
    this.prepare(this.configuration);
    writeFileSync(join(this.folder, "authkey"), key, { mode: 0o400 });
    this.bridge.ip("link", "add", "ring", "type", "bridge", "mcast_snooping", "0");
    this.bridge.ip("link", "set", "ring", "up");
    for (let host = 1; host <= count; host++) {
      const network = new Network();
      this.networks.push(network);
      this.plug(host);
      network.ip("link", "set", "lo", "up");
      mkdirSync(join(this.folder, `${host}/state`), { recursive: true });
    }
  }

  private plug(host: number): void {
    const network = this.networks[host - 1]!;
    const peer = ["peer", "name", "eth0", "netns", network.pid];
    this.bridge.ip("link", "add", this.link(host), "type", "veth", ...peer);
    this.bridge.ip("link", "set", this.link(host), "master", "ring", "up");
    network.ip("address", "add", `10.77.0.${host}/24`, "brd", "+", "dev", "eth0");
    network.ip("address", "add", `fd77::${host}/64`, "dev", "eth0", "nodad");
    network.ip("address", "add", `fe80::${host}/64`, "dev", "eth0", "nodad");
    // A second network on the same interface, for a link that is added to a running ring.
    network.ip("address", "add", `10.78.0.${host}/24`, "brd", "+", "dev", "eth0");
    network.ip("link", "set", "eth0", "up");
  }

  /** Replaces a host's interface with another one of the same name, as a restart of a bond or VLAN does. */
  recreateInterface(host: number): void {
    this.bridge.ip("link", "delete", this.link(host));
    this.plug(host);
  }

  /** Sets the corosync.conf of daemons that start from now on. */
  prepare(text: string): void {
    writeFileSync(join(this.folder, "corosync.conf"), text);
  }

  /** Starts a daemon, by default of the kind that ran there last. */
  start(host: number, kind: Kind = this.kinds.get(host) ?? "ours", variables = ""): void {
    this.kinds.set(host, kind);
    const folder = join(this.folder, String(host));
    const script = [
      "mount --make-rprivate /",
      "mount -t sysfs sysfs /sys",
      "mount -t tmpfs none /run && mkdir -p /run/corosync /run/lock",
      "mount -t tmpfs none /dev/shm",
      "mount -t tmpfs none /etc/corosync",
      `mount --bind ${folder}/state /var/lib/corosync`,
      `cp -p ${this.folder}/corosync.conf ${this.folder}/authkey /etc/corosync/`,
      `${variables} exec ${kind === "ours" ? ours : original} -f`,
    ].join(" && ");
    const space = [...this.enter(host), "unshare", "-m", "-u", "-i"];
    const log = Bun.file(join(folder, "log"));
    this.daemons.set(
      host,
      Bun.spawn([...space, "sh", "-c", script], { stdin: "ignore", stdout: log, stderr: log }),
    );
  }

  async kill(host: number): Promise<void> {
    const daemon = this.daemons.get(host);
    daemon?.kill("SIGKILL");
    await daemon?.exited;
    this.daemons.delete(host);
  }

  isRunning(host: number): boolean {
    const daemon = this.daemons.get(host);
    return daemon?.exitCode === null && daemon.signalCode === null;
  }

  /** The daemon's pid on this machine. */
  pid(host: number): number {
    return this.daemons.get(host)?.pid ?? 0;
  }

  /** Returns the command line that runs a command on a host, with the same mounts as its daemon. */
  command(host: number, ...argv: readonly string[]): readonly string[] {
    return ["nsenter", "-t", String(this.pid(host)), "-m", "-n", "-u", "-i", ...argv];
  }

  host(number: number): Host {
    return new RingHost(this, number);
  }

  /** Runs a program on a host. */
  run(host: number, ...argv: readonly string[]): Promise<Output> {
    return this.host(host).sh(`exec ${argv.map(shellQuote).join(" ")}`);
  }

  /** Replaces corosync.conf on every host whose daemon is running; the daemons do not reload it by themselves. */
  configure(text: string): void {
    for (const host of this.daemons.keys()) {
      const { exitCode } = Bun.spawnSync(
        [...this.command(host, "sh", "-c", "cat > /etc/corosync/corosync.conf")],
        { stdin: new TextEncoder().encode(text) },
      );
      if (exitCode !== 0) throw new Error(`could not replace corosync.conf on host ${host}`);
    }
  }

  /** Returns the log of a host's daemon. */
  log(host: number): string {
    return readFileSync(join(this.folder, `${host}/log`), "utf8");
  }

  votes(host: number): number {
    const done = Bun.spawnSync([...this.command(host, "corosync-quorumtool", "-s")]);
    return Number(/Total votes: +(\d+)/.exec(done.stdout.toString())?.[1] ?? 0);
  }

  async untilVotes(host: number, votes: number): Promise<void> {
    const line = `corosync-quorumtool -s | grep -Ew "Total votes: +${votes}"`;
    await this.host(host).until(`it counts ${votes} votes`, line);
  }

  /** Returns the last log lines of every daemon. */
  logs(): string {
    return Array.from({ length: this.count }, (_, index) => {
      return `--- ${index + 1}\n${this.log(index + 1)
        .split("\n")
        .slice(-12)
        .join("\n")}`;
    }).join("\n");
  }

  /** Makes every host lose this percentage of its datagrams; 0 stops the loss. */
  lose(percent: number): void {
    for (let host = 1; host <= this.count; host++) {
      const nft = (rule: string) => sh(...this.enter(host), "nft", rule);
      nft("add table inet loss");
      nft("delete table inet loss");
      if (percent === 0) continue;
      nft("add table inet loss");
      nft("add chain inet loss input { type filter hook input priority 0; }");
      nft(`add rule inet loss input udp dport 5404-5405 numgen random mod 100 < ${percent} drop`);
    }
  }

  /** Drops those datagrams from and to a host that match a condition of nftables. */
  impair(host: number, condition: string): void {
    // A batch of datagrams would count as one large packet.
    for (const network of this.networks) network.ip("link", "set", "eth0", "gso_max_segs", "1");
    for (let other = 1; other <= this.count; other++) {
      const nft = (rule: string) => sh(...this.enter(other), "nft", rule);
      const from = other === host ? "iif eth0" : `ip saddr ${NETWORKS.ipv4}${host}`;
      nft("add table inet bad");
      nft("add chain inet bad input { type filter hook prerouting priority -500; }");
      nft(`add rule inet bad input ${from} ${condition} drop`);
    }
  }

  cut(host: number, apart: boolean): void {
    this.bridge.ip("link", "set", this.link(host), apart ? "down" : "up");
  }

  /** Like `cut`, but the host's interface keeps its carrier. */
  isolate(host: number, apart: boolean): void {
    this.bridge.ip("link", "set", this.link(host), ...(apart ? ["nomaster"] : ["master", "ring"]));
  }

  async close(): Promise<void> {
    for (const host of [...this.daemons.keys()]) await this.kill(host);
    await Promise.all([this.bridge, ...this.networks].map((network) => network.close()));
    rmSync(this.folder, { recursive: true, force: true });
  }

  private enter(host: number): readonly string[] {
    return this.networks[host - 1]!.enter;
  }

  private link(host: number): string {
    return `host${host}`;
  }
}
