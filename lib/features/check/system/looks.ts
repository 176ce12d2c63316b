/** Looks whether this host has a user, a device, an interface or the like. */
import { X509Certificate } from "node:crypto";
import * as fs from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { isInDirectory } from "../../../diagnosis/findings/mistakes/needs.ts";
import { addressesOf } from "../../../host/host-health.ts";
import { interfacesAround } from "../../../host/service-facts.ts";
import { programPath, runProgram } from "../../../runtime/spawn.ts";
import type { Prerequisite } from "../../../wire/standby-facts.ts";
import type { MentionKind } from "../standby/mentions.ts";

export type Look = Partial<Omit<Prerequisite, "kind" | "key" | "name" | "by" | "within">>;

export interface HostContext {
  /** What the cluster mounts or links. */
  readonly storage: readonly string[];
  readonly isRunning: boolean;
  readonly isFloating: (address: string) => boolean;
  /** Matches what may differ between two copies of a file, such as the names of nodes. */
  readonly peculiar: RegExp;
}

export const ABSENT = "does not exist";
const PROGRAM_MS = 15_000;
const MOST_LINKS = 40;
const MOST_ENTRIES = 100;

export const digestOf = (data: string | Uint8Array): string =>
  Bun.CryptoHasher.hash("sha256", data, "base64").slice(0, 22);

/** Many services ask the same, and this process lives for one answer. */
const outputs = new Map<string, string | undefined>();

/** Returns what a program prints; undefined if it fails. @throws if it hangs: that is no answer */
export async function outputOf(...argv: readonly string[]): Promise<string | undefined> {
  const key = argv.join("\0");
  if (!outputs.has(key)) {
    const { exit, stdout, timedOut } = await runProgram({ argv, timeoutMs: PROGRAM_MS }).done;
    if (timedOut) throw new Error(`${argv[0]} hangs`);
    outputs.set(key, exit === 0 ? stdout.trim() : undefined);
  }
  return outputs.get(key);
}

function unlessFailing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export const statusOf = (path: string): fs.Stats | undefined =>
  unlessFailing(() => fs.statSync(path));
/** Most paths are no links, and an exception for each would take much of a check's time. */
export const linkOf = (path: string): string | undefined =>
  unlessFailing(() =>
    fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()
      ? fs.readlinkSync(path)
      : undefined,
  );
export const textOf = (path: string): string =>
  unlessFailing(() => fs.readFileSync(path, "latin1")) ?? "";

/** Returns where a path leads, also if that does not exist, as on storage that is not mounted. */
export function destinationOf(path: string, links = { left: MOST_LINKS }): string {
  if (dirname(path) === path) return path;
  const folder = destinationOf(dirname(path), links);
  const own = resolve(folder, basename(path));
  const target = links.left > 0 ? linkOf(own) : undefined;
  if (target === undefined) return own;
  links.left--;
  return destinationOf(resolve(folder, target), links);
}

/** Returns whether a file begins with a certificate that has expired. Bundles of authorities have some. */
export function hasExpired(data: Buffer): boolean {
  if (!data.includes("-----BEGIN CERTIFICATE-----")) return false;
  const first = unlessFailing(() => new X509Certificate(data));
  const isBundle = first?.ca && data.indexOf("BEGIN CERT") !== data.lastIndexOf("BEGIN CERT");
  return first !== undefined && !isBundle && Date.parse(first.validTo) < Date.now();
}

/** Returns whether fstab mounts something on a directory, or above it, that is not mounted. */
export function lacksMount(path: string): boolean {
  const pointsIn = (file: string): readonly string[] =>
    textOf(file).match(/(?<=^[^#\s]\S*[ \t]+)\/\S+(?![^\n]*noauto)(?=\s)/gm) ?? [];
  const mounted = pointsIn("/proc/mounts");
  return pointsIn("/etc/fstab").some(
    (point) => isInDirectory(path, point) && !mounted.includes(destinationOf(point)),
  );
}

export function isReadOnly(path: string): boolean {
  return unlessFailing(() => fs.accessSync(path, fs.constants.W_OK) ?? true) === undefined;
}

export async function accountName(database: "passwd" | "group", id: number): Promise<string> {
  return (await outputOf("getent", database, String(id)))?.split(":")[0] ?? String(id);
}

/** Returns the names in a directory, sorted; none if it is no directory. */
export const namesIn = (folder: string): readonly string[] =>
  (unlessFailing(() => fs.readdirSync(folder)) ?? []).sort();

/** Returns the name and version of the package that has installed a file. */
export async function packageOf(path: string): Promise<readonly string[] | undefined> {
  if (!programPath("dpkg-query")) {
    const format = "--queryformat=%{NAME} %{VERSION}-%{RELEASE}\\n";
    return (await outputOf("rpm", "--query", format, "--file", path))?.split(/\s/);
  }
  // dpkg knows a file by only one of its names.
  const other = path.startsWith("/usr/") ? path.slice("/usr".length) : `/usr${path}`;
  const search = (name: string) => outputOf("dpkg-query", "--search", name);
  const name = /^[\w.+-]+(?=[:,])/m.exec((await search(path)) ?? (await search(other)) ?? "")?.[0];
  return name ? (await outputOf("dpkg-query", "--show", name))?.split(/\s/) : undefined;
}

/** Returns the users or groups that own something in the first two levels of the mounted storage. */
export function ownersOf(storage: readonly string[], field: "uid" | "gid"): ReadonlySet<string> {
  const inside = (folder: string): readonly string[] =>
    namesIn(folder)
      .slice(0, MOST_ENTRIES)
      .map((name) => `${folder}/${name}`);
  const first = storage.flatMap(inside);
  const all = [...storage, ...first, ...first.flatMap(inside)];
  return new Set(all.map((path) => String(statusOf(path)?.[field])));
}

async function account(kind: "user" | "group", name: string, around: HostContext): Promise<Look> {
  const entry = await outputOf("getent", kind === "user" ? "passwd" : "group", name);
  const [, , id, gid = ""] = entry?.split(":") ?? [];
  if (id === undefined) return { flaw: ABSENT };
  if (id === "0") return {};
  if (kind === "group")
    return { traits: { gid: id }, isStored: ownersOf(around.storage, "gid").has(id) };
  const groups = (await outputOf("id", "-Gn", name))?.split(" ").sort().join(",") ?? "";
  return { traits: { uid: id, gid, groups }, isStored: ownersOf(around.storage, "uid").has(id) };
}

const existing = (isThere: unknown): Look => (isThere ? {} : { flaw: ABSENT });

async function device(name: string): Promise<Look | undefined> {
  if (/^\/dev\/(shm|log|fd|std|tcp|udp)|\*/.test(name)) return undefined;
  const path = name[0] === "/" ? name : await outputOf("findfs", name);
  const status = statusOf(path ?? "");
  if (path === undefined || !status?.isBlockDevice()) return existing(status);
  // Disks are named in the sequence in which they are found.
  const uuid = await outputOf("blkid", "--probe", "--output=value", "--match-tag=UUID", path);
  return { traits: { UUID: uuid || "none" } };
}

async function networkInterface(name: string): Promise<Look> {
  const link = await outputOf("ip", "-oneline", "link", "show", "dev", name.replace(/:.*/, ""));
  if (link === undefined) return { flaw: ABSENT };
  const traits = {
    "bridge or bond": / master (\S+)/.exec(link)?.[1] ?? "none",
    MTU: / mtu (\d+)/.exec(link)?.[1] ?? "none",
  };
  if (/[<,]LOWER_UP/.test(link)) return { traits };
  // A bridge has no carrier until its first guest starts.
  const isIdle = /[<,]UP/.test(link) && fs.existsSync(`/sys/class/net/${name}/bridge`);
  return isIdle ? {} : { flaw: "is down" };
}

function port(number: string, { isRunning }: HostContext): Look {
  const hex = Number(number).toString(16).toUpperCase().padStart(4, "0");
  const sockets = textOf("/proc/net/tcp") + textOf("/proc/net/tcp6");
  const isTaken = !isRunning && new RegExp(`: 0+:${hex} \\S+ 0A `).test(sockets);
  return isTaken ? { flaw: "is in use" } : {};
}

async function listeningAddress(ip: string, { isFloating }: HostContext): Promise<Look> {
  const isAny = textOf("/proc/sys/net/ipv4/ip_nonlocal_bind").trim() === "1";
  if (isFloating(ip)) return { traits: { "setting ip_nonlocal_bind": isAny ? "1" : "0" } };
  return existing(isAny || ip === "0.0.0.0" || (await interfacesAround([])).find(ip) !== undefined);
}

async function hostName(name: string): Promise<Look> {
  if ((await addressesOf(name)).length === 0) return { flaw: "cannot be resolved" };
  // Name servers may answer differently each time, and a host's own name often means loopback.
  const entry = await outputOf("getent", "--service=files", "ahostsv4", name);
  const address = /^(?!127\.)\S+/.exec(entry ?? "")?.[0];
  return address === undefined ? {} : { digests: [digestOf(address)] };
}

async function image(name: string): Promise<Look> {
  // To ask Docker's socket would start its daemon.
  const isInDocker =
    fs.existsSync("/run/docker.pid") && (await outputOf("docker", "image", "inspect", name));
  return existing(isInDocker || (await outputOf("podman", "image", "inspect", name)));
}

/** Returns undefined for what is not compared. */
export async function lookAtThing(
  kind: Exclude<MentionKind, "path" | "home" | "data" | "unit">,
  name: string,
  around: HostContext,
): Promise<Look | undefined> {
  switch (kind) {
    case "user":
    case "group":
      return await account(kind, name, around);
    case "program":
      return existing(programPath(name));
    case "device":
      return await device(name);
    case "interface":
      return await networkInterface(name);
    case "volume group":
      return existing(await outputOf("vgs", "--readonly", "--foreign", "--shared", name));
    case "file system type": {
      const isLoaded = textOf("/proc/filesystems").includes(`\t${name}\n`);
      return existing(isLoaded || (await outputOf("modinfo", `fs-${name}`)));
    }
    case "kernel module":
      return existing(statusOf(`/sys/module/${name}`) ?? (await outputOf("modinfo", name)));
    case "kernel setting":
      return { traits: { value: textOf(`/proc/sys/${name.replaceAll(".", "/")}`).trim() } };
    case "host":
      return await hostName(name);
    case "image":
      return await image(name);
    case "virtual network":
      return existing(fs.existsSync(`/run/libvirt/network/${name}.xml`));
    case "listening address":
      return await listeningAddress(name, around);
    case "port":
      return port(name, around);
  }
}
