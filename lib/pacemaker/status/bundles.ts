/**
 * Creates the parts of a bundle: containers, addresses, connections, nodes and a clone (RULES.md "Bundles").
 */
import { limits } from "../../base/limits.ts";
import { INFINITY } from "../../base/score.ts";
import { isTrue, parseBoolean } from "../../base/truth.ts";
import { attr, child, childrenOf, element, idOf, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../cib/document.ts";
import type { Bundle, Clone, Primitive } from "../cib/model.ts";
import { readPrimitive } from "../cib/read.ts";
import { Discovery } from "./node-table.ts";
import { connectionXml, setKind, toInteger } from "./nodes.ts";
import type { StatusReader } from "./reader.ts";
import type { BundleReplica, MutableNode, MutableResource } from "./state.ts";

const REMOTE_PORT = "3121";
const REMOTE_DAEMON = "/usr/sbin/pacemaker-remoted";
const AUTH_KEY = "/etc/pacemaker/authkey";
const LOG_DIRECTORY = "/var/log/pacemaker/bundles";
const LOG_TARGET = "/var/log";
/** Initial score of a bundled resource on its node. */
const OWN_NODE_SCORE = 500;

/** Creates a resource below a parent; lib/pacemaker/status/resources.ts passes this function. */
export type Unpack = (
  config: Primitive | Clone,
  parent: MutableResource,
) => MutableResource | undefined;

interface Mount {
  readonly source: string;
  readonly target: string;
  readonly options: string | undefined;
  /** Each replica has its own directory below the source. */
  readonly perReplica: boolean;
}

interface Port {
  readonly host: string;
  readonly inside: string;
}

interface BundleSettings {
  readonly technology: "docker" | "podman" | "rkt";
  readonly id: string;
  readonly image: string;
  readonly network: string | undefined;
  readonly options: string | undefined;
  readonly command: string | undefined;
  readonly replicas: number;
  readonly perHost: number;
  readonly promotedMax: number;
  readonly firstAddress: string | undefined;
  readonly netmask: string | undefined;
  readonly interfaceName: string | undefined;
  readonly controlPort: string | undefined;
  readonly addHost: boolean;
  readonly mounts: readonly Mount[];
  readonly ports: readonly Port[];
  readonly hasChild: boolean;
}

function readMounts(xml: XmlElement, hasChild: boolean): Mount[] {
  const mounts: Mount[] = [];
  const storage = child(xml, "storage");
  for (const mapping of storage === undefined ? [] : childrenOf(storage, "storage-mapping")) {
    const root = attr(mapping, "source-dir-root");
    const source = attr(mapping, "source-dir") ?? root;
    const target = attr(mapping, "target-dir");
    if (source === undefined || target === undefined) continue;
    const options = attr(mapping, "options");
    const perReplica = attr(mapping, "source-dir") === undefined;
    mounts.push({ source, target, options, perReplica });
  }
  if (!hasChild) return mounts;
  const hasLogs = mounts.some((mount) => mount.target === LOG_TARGET);
  mounts.push({ source: AUTH_KEY, target: AUTH_KEY, options: undefined, perReplica: false });
  if (!hasLogs) {
    mounts.push({
      source: LOG_DIRECTORY,
      target: LOG_TARGET,
      options: undefined,
      perReplica: true,
    });
  }
  return mounts;
}

function readPorts(network: XmlElement | undefined, impliedPrimitive: string | undefined): Port[] {
  const ports: Port[] = [];
  for (const mapping of network === undefined ? [] : childrenOf(network, "port-mapping")) {
    const host = attr(mapping, "port") ?? attr(mapping, "range");
    if (host === undefined) continue;
    const inside = attr(mapping, "range") ?? attr(mapping, "internal-port") ?? host;
    ports.push({ host, inside });
  }
  if (impliedPrimitive !== undefined)
    ports.push({ host: impliedPrimitive, inside: impliedPrimitive });
  return ports;
}

interface Containers {
  readonly xml: XmlElement;
  readonly technology: "docker" | "podman" | "rkt";
  readonly promotedMax: number;
  readonly replicas: number;
  /** More than `replicas` if that is above the limit. */
  readonly wanted: number;
}

/** Reads what a bundle says of its containers; undefined if it has none. */
function readContainers(bundle: XmlElement): Containers | undefined {
  const xml = child(bundle, "docker") ?? child(bundle, "podman") ?? child(bundle, "rkt");
  if (xml === undefined) return undefined;
  const promotedMax = Math.max(0, toInteger(attr(xml, "promoted-max") ?? attr(xml, "masters")));
  const replicas = attr(xml, "replicas");
  const wanted = Math.max(1, replicas === undefined ? promotedMax : toInteger(replicas));
  return {
    xml,
    technology: xml.name === "docker" || xml.name === "rkt" ? xml.name : "podman",
    promotedMax,
    replicas: Math.min(wanted, limits.bundleReplicas),
    wanted,
  };
}

/** Reads the settings of a bundle; undefined if they are invalid. */
function readSettings(config: Bundle): BundleSettings | undefined {
  const { xml } = config;
  const containers = readContainers(xml);
  if (containers === undefined) return undefined;
  const { xml: container, technology, promotedMax, replicas } = containers;
  const network = child(xml, "network");
  const firstAddress = network === undefined ? undefined : attr(network, "ip-range-start");
  const controlPort = network === undefined ? undefined : attr(network, "control-port");
  const hasChild = config.child !== undefined;
  if (hasChild && firstAddress === undefined && controlPort === undefined) return undefined;
  let perHost = Math.max(1, toInteger(attr(container, "replicas-per-host") ?? "1"));
  if (hasChild && firstAddress === undefined) perHost = 1;
  return {
    technology,
    id: config.id,
    image: attr(container, "image") ?? "",
    network: attr(container, "network"),
    options: attr(container, "options"),
    command: attr(container, "run-command"),
    replicas,
    perHost,
    promotedMax,
    firstAddress,
    netmask: network === undefined ? undefined : attr(network, "host-netmask"),
    interfaceName: network === undefined ? undefined : attr(network, "host-interface"),
    controlPort,
    addHost: network === undefined || parseBoolean(attr(network, "add-host")) !== false,
    mounts: readMounts(xml, hasChild),
    ports: readPorts(network, hasChild ? (controlPort ?? REMOTE_PORT) : undefined),
    hasChild,
  };
}

/** Returns the next address: increments the last octet, after 254 the third one. */
function nextAddress(address: string): string | undefined {
  const octets = address.split(".").map(Number);
  if (octets.length !== 4 || octets.some(Number.isNaN)) return undefined;
  const [a, b, c, d] = octets as [number, number, number, number];
  if (d < 254) return `${a}.${b}.${c}.${d + 1}`;
  return c > 253 ? undefined : `${a}.${b}.${c + 1}.1`;
}

function addressesOf(settings: BundleSettings): (string | undefined)[] {
  const addresses: (string | undefined)[] = [];
  let next = settings.firstAddress;
  for (let i = 0; i < settings.replicas; i++) {
    addresses.push(next);
    next = next === undefined ? undefined : nextAddress(next);
  }
  return addresses;
}

/** Returns the options that put the names of all replicas into a container's hosts file. */
function hostEntries(settings: BundleSettings, addresses: readonly (string | undefined)[]): string {
  let text = "";
  addresses.forEach((address, i) => {
    if (address === undefined) return;
    text += settings.addHost
      ? ` --add-host=${settings.id}-${i}:${address}`
      : ` --hosts-entry=${address}=${settings.id}-${i}`;
  });
  return text;
}

function mountSource(settings: BundleSettings, mount: Mount, number: number): string {
  return mount.perReplica ? `${mount.source}/${settings.id}-${number}` : mount.source;
}

function runOptions(
  settings: BundleSettings,
  number: number,
  address: string | undefined,
  hosts: string,
): string {
  const parts: string[] = [];
  if (settings.technology === "docker") parts.push("--restart=no");
  if (settings.firstAddress !== undefined) parts.push(`-h ${settings.id}-${number}`);
  parts.push("-e PCMK_stderr=1");
  if (settings.network !== undefined) parts.push(`--net=${settings.network}`);
  parts.push(`-e PCMK_remote_port=${settings.controlPort ?? REMOTE_PORT}`);
  for (const mount of settings.mounts) {
    const options = mount.options === undefined ? "" : `:${mount.options}`;
    parts.push(`-v ${mountSource(settings, mount, number)}:${mount.target}${options}`);
  }
  for (const port of settings.ports) {
    if (address !== undefined) parts.push(`-p ${address}:${port.host}:${port.inside}`);
    else if (settings.network !== "host") parts.push(`-p ${port.host}:${port.inside}`);
  }
  if (settings.options !== undefined) parts.push(settings.options);
  return `${parts.map((part) => ` ${part}`).join("")} ${hosts}`;
}

type Pair = readonly [name: string, value: string | undefined];

function impliedPrimitive(
  id: string,
  provider: string,
  type: string,
  parameters: readonly Pair[],
  monitor: string,
): XmlElement {
  const set = `${id}-attributes`;
  const pairs = parameters
    .filter((pair): pair is [string, string] => pair[1] !== undefined)
    .map(([name, value]) => element("nvpair", { id: `${set}-${name}`, name, value }));
  return element("primitive", { id, class: "ocf", provider, type }, [
    element("instance_attributes", { id: set }, pairs),
    element("operations", {}, [
      element("op", { id: `${id}-monitor-${monitor}`, name: "monitor", interval: monitor }),
    ]),
  ]);
}

function containerXml(
  settings: BundleSettings,
  number: number,
  address: string | undefined,
  hosts: string,
): XmlElement {
  const own = settings.mounts.filter((mount) => mount.perReplica);
  const command = settings.command ?? (settings.hasChild ? REMOTE_DAEMON : undefined);
  return impliedPrimitive(
    containerId(settings, number),
    "heartbeat",
    settings.technology,
    [
      ["image", settings.image],
      ["allow_pull", "true"],
      ["force_kill", "false"],
      ["reuse", "false"],
      ["run_opts", runOptions(settings, number, address, hosts)],
      ["mount_points", own.map((mount) => mountSource(settings, mount, number)).join(",")],
      ["run_cmd", command],
      ["monitor_cmd", "/bin/true"],
    ],
    "60s",
  );
}

function addressXml(settings: BundleSettings, address: string): XmlElement {
  return impliedPrimitive(
    sanitize(`${settings.id}-ip-${address}`),
    "heartbeat",
    "IPaddr2",
    [
      ["ip", address],
      ["nic", settings.interfaceName],
      ["cidr_netmask", settings.netmask ?? "32"],
    ],
    "60s",
  );
}

/** Replaces characters that are not allowed in XML ids with dots. */
function sanitize(id: string): string {
  return id.replace(/[^A-Za-z0-9_.-]/g, ".");
}

function containerId(
  { id, technology }: Pick<BundleSettings, "id" | "technology">,
  number: number,
): string {
  return sanitize(`${id}-${technology}-${number}`);
}

/** Returns the ids of the resources that are a bundle's containers. */
export function containerIds(bundle: XmlElement): readonly string[] {
  const containers = readContainers(bundle);
  if (containers === undefined) return [];
  const { technology, replicas } = containers;
  return Array.from({ length: replicas }, (_, number) =>
    containerId({ id: idOf(bundle), technology }, number),
  );
}

/** Returns the id of the bundle that implies a resource: a container, an address or a connection. Undefined if none does. */
export function bundleOf({ root }: CibDoc, resource: string): string | undefined {
  const bundles = childrenOf(sectionOf(root, "resources") ?? root, "bundle").map(idOf);
  return bundles.find((bundle) => {
    const start = `${bundle}-`;
    const rest = resource.slice(start.length);
    return resource.startsWith(start) && /^((docker-|podman-|rkt-)?\d+$|ip-)/.test(rest);
  });
}

/** Returns the clone that runs the contained primitive in each replica. */
function cloneConfig(settings: BundleSettings, config: Bundle, primitive: Primitive): Clone {
  const id = `${config.id}-${settings.promotedMax > 0 ? "master" : "clone"}`;
  const set = `${id}-meta`;
  const values: (readonly [string, string])[] = [
    ["ordered", "true"],
    ["clone-max", String(settings.replicas)],
    ["clone-node-max", String(settings.perHost)],
    ["globally-unique", settings.perHost > 1 ? "true" : "false"],
  ];
  if (settings.promotedMax > 0) {
    values.push(["promotable", "true"], ["promoted-max", String(settings.promotedMax)]);
  }
  const pairs = values.map(([name, value]) =>
    element("nvpair", { id: `${set}-${name}`, name, value }),
  );
  const meta = element("meta_attributes", { id: set }, pairs);
  return {
    kind: "clone",
    id,
    xml: element("clone", { id }, [meta, primitive.xml]),
    meta: [meta],
    parameters: [],
    utilization: [],
    isMaster: false,
    child: primitive,
  };
}

/**
 * Creates the node behind a replica's connection. Only the contained resource can run or be probed there. All resources that
 * were read before are banned. The other parts of the bundle keep their scores until they are assigned.
 */
function bundleNode(reader: StatusReader, bundle: MutableResource, name: string): MutableNode {
  let node = reader.nodeByName(name);
  if (node === undefined) node = reader.addNode(name, name, "guest", undefined);
  node.kind = "guest";
  node.unclean = false;
  node.baseScore = -INFINITY;
  node.baseDiscovery = Discovery.never;
  setKind(node);
  const close = ({ allowed, children }: MutableResource, isBanned: boolean): void => {
    if (allowed.has(node.index)) {
      allowed.set(node.index, isBanned ? -INFINITY : allowed.score(node.index), Discovery.never);
    }
    for (const c of children) close(c, isBanned);
  };
  for (const resource of reader.resources) close(resource, true);
  close(bundle, false);
  return node;
}

interface Build {
  readonly reader: StatusReader;
  readonly bundle: MutableResource;
  readonly settings: BundleSettings;
  readonly unpack: Unpack;
  readonly clone: MutableResource | undefined;
}

function connectReplica(
  build: Build,
  number: number,
  container: MutableResource,
  address: string | undefined,
  bundled: MutableResource,
) {
  const { reader, bundle, settings, unpack, clone } = build;
  let name = `${settings.id}-${number}`;
  if (reader.findResource(name) !== undefined) {
    name = `pcmk-internal-${bundled.id}-remote-${number}`;
  }
  const node = bundleNode(reader, bundle, name);
  const xml = connectionXml(name, container.id, {
    address: address ?? "#uname",
    port: settings.controlPort ?? REMOTE_PORT,
    timeout: undefined,
    allowMigrate: undefined,
    managed: undefined,
  });
  const connection = unpack(readPrimitive(xml), bundle);
  if (connection === undefined) return undefined;
  connection.nestingAllowed = true;
  connection.launcher = container;
  container.launched.push(connection);
  node.connection = connection;
  for (const other of reader.nodesByIndex) {
    if (other.isRemote && connection.allowed.has(other.index)) {
      connection.allowed.setScore(other.index, -INFINITY);
    }
  }
  for (const index of reader.nodesByIndex.keys()) bundled.allowed.remove(index);
  bundled.allowed.set(node.index, OWN_NODE_SCORE, Discovery.exclusive);
  bundled.exclusiveDiscovery = true;
  clone?.allowed.set(node.index, -INFINITY, Discovery.exclusive);
  container.utilization = new Map(bundled.utilization);
  bundled.utilization = new Map();
  return { connection, node };
}

function buildReplica(
  build: Build,
  number: number,
  address: string | undefined,
  hosts: string,
): BundleReplica<MutableResource> | undefined {
  const { bundle, settings, unpack, clone } = build;
  const container = unpack(readPrimitive(containerXml(settings, number, address, hosts)), bundle);
  if (container === undefined) return undefined;
  container.replicaContainer = true;
  bundle.children.push(container);
  let ip: MutableResource | undefined;
  if (address !== undefined) {
    ip = unpack(readPrimitive(addressXml(settings, address)), bundle);
    if (ip !== undefined) bundle.children.push(ip);
  }
  const bundled = clone?.children[number];
  if (bundled !== undefined && ip !== undefined) {
    bundled.meta = new Map(bundled.meta).set("external-ip", address!);
  }
  const connected =
    bundled === undefined ? undefined : connectReplica(build, number, container, address, bundled);
  if (connected !== undefined) bundle.children.push(connected.connection);
  return {
    number,
    container,
    ip,
    connection: connected?.connection,
    child: bundled,
    node: connected?.node.index,
    address,
  };
}

/** Creates the parts of a bundle; returns false if it is invalid. */
export function unpackBundle(
  reader: StatusReader,
  bundle: MutableResource,
  config: Bundle,
  unpack: Unpack,
): boolean {
  const settings = readSettings(config);
  if (settings === undefined) return false;
  const wanted = readContainers(config.xml)?.wanted ?? 0;
  if (wanted > settings.replicas) {
    const text = `Bundle ${config.id} gets only ${settings.replicas} replicas, as ${wanted} is above the limit`;
    reader.messages.push({ level: "warning", source: "", text });
  }
  bundle.unique = settings.perHost > 1;
  const clone =
    config.child === undefined
      ? undefined
      : unpack(cloneConfig(settings, config, config.child), bundle);
  if (config.child !== undefined && clone === undefined) return false;
  bundle.promotable = clone?.promotable === true;
  if (clone !== undefined && isTrue(clone.children[0]?.meta.get("notify"))) {
    clone.notify = true;
    bundle.notify = true;
  }
  const build: Build = { reader, bundle, settings, unpack, clone };
  const addresses = addressesOf(settings);
  const hosts = hostEntries(settings, addresses);
  const replicas: BundleReplica<MutableResource>[] = [];
  addresses.forEach((address, i) => {
    const replica = buildReplica(build, i, address, hosts);
    if (replica !== undefined) replicas.push(replica);
  });
  if (clone !== undefined) bundle.children.push(clone);
  bundle.bundle = {
    image: settings.image,
    technology: settings.technology,
    replicasPerHost: settings.perHost,
    replicas,
  };
  return true;
}
