/**
 * What a node needs outside corosync.conf and the CIB: the settings of sbd and the watchdog, the key of remote nodes, and the certificate
 * for the quorum device. A member reads them, and a new host takes them over. Where it has settings of its own, these stay, since paths
 * can differ between hosts.
 */

import { CrmError, isRejection } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { limits } from "../../../base/limits.ts";
import { encodeText } from "../../../base/text-bytes.ts";
import type { Session } from "../../../cli/tool.ts";
import { spareSettings } from "../../../host/watchdog-settings.ts";
import { NODE_CERTIFICATES } from "../../../qdevice/server/certificate-paths.ts";
import { makeFolder, readTextFile, readWhole, writeNamedFile } from "../../../runtime/disk.ts";
import { nodePath } from "../../../runtime/engine/builtin.ts";
import { environmentFileText } from "../../../runtime/environment-file.ts";
import { NssDatabase } from "../../../runtime/nss-database.ts";
import { pidOfSbd } from "../../../runtime/pidfile.ts";
import { remoteKeyPath } from "../../../runtime/remote-key.ts";
import { serviceVariables, type Variables } from "../../../runtime/service-settings.ts";
import { withSlots } from "../../../sbd/command/disks.ts";
import { onDisks } from "../../../sbd/command/run.ts";
import { uuidLine } from "../../../sbd/command/slots.ts";
import { devicesIn } from "../../../sbd/system/settings.ts";
import type { SlotDisk } from "../../../sbd/system/slot-disk.ts";
import type { HostSettings, ServiceSettings } from "../invitation.ts";

const DEFAULT_WATCHDOG = "/dev/watchdog";
const NO_WATCHDOG = "/dev/null";
const SETTINGS_MODE = 0o644;
const SECRET_MODE = 0o600;
/** The option with which sbd takes the slot of a node, which another host must not. */
const NAME_OPTION = /(^|\s)-n\s*\S+/g;

const hasDisks = (sbd: Variables): boolean => devicesIn(sbd["SBD_DEVICE"]).length > 0;
const hasWatchdog = (manager: Variables): boolean =>
  !["", NO_WATCHDOG].includes(manager["SBD_WATCHDOG_DEV"] ?? "");

/** Returns in base64 the certificate that pcs or the originals have given this node, as a PEM file. */
async function databaseCertificate(session: Session): Promise<string | undefined> {
  const database = new NssDatabase(session, NODE_CERTIFICATES.database);
  // If it cannot be read, corosync-qdevice has said so, and does without it.
  const pem = database.exists()
    ? await database.readPem(NODE_CERTIFICATES.nickname).catch(() => "")
    : "";
  return pem.includes("PRIVATE KEY") ? Buffer.from(pem).toString("base64") : undefined;
}

function variablesLike(variables: Variables, pattern: RegExp): ServiceSettings {
  const found = Object.entries(variables).flatMap(([name, value = ""]) =>
    pattern.test(name)
      ? [[name, name === "SBD_OPTS" ? value.replace(NAME_OPTION, "") : value]]
      : [],
  );
  return Object.fromEntries(found);
}

/** Returns what identifies each disk of these settings, in any order of the disks. @throws CrmError if one cannot be read */
async function disksOf(session: Session, sbd: Variables): Promise<readonly string[]> {
  const found: string[] = [];
  for (const device of devicesIn(sbd["SBD_DEVICE"])) {
    const { exit } = await onDisks(session, [device], async (context) => {
      const note = async ({ header }: SlotDisk) => void found.push(uuidLine(header) ?? "");
      return (await withSlots(context, device, note)) === "done";
    });
    if (exit !== 0) {
      const text = `${session.hostName} cannot read the sbd disk ${device}, so the new node could not be fenced. Attach the disk, or set its path there in SBD_DEVICE in /etc/default/sbd`;
      throw new CrmError(text, Exit.unsafe);
    }
  }
  return found.sort();
}

/** @throws CrmError if the file exists, but cannot be read */
function fileOf(path: string): string | undefined {
  const data = readWhole(path, limits.remoteKeyBytes);
  if (isRejection(data)) throw new CrmError(data.text);
  return data && Buffer.from(data).toString("base64");
}

/** Returns the settings of this member. @param usesWatchdogs the cluster relies on them @throws CrmError */
export async function settingsOfThisHost(
  session: Session,
  usesWatchdogs: boolean,
): Promise<HostSettings> {
  const [sbd, manager] = [serviceVariables("sbd"), serviceVariables("pacemaker")];
  // Quorate's sbd needs disks. Without them, the manager feeds the watchdog.
  const isDiskless =
    (pidOfSbd() !== undefined && !hasDisks(sbd)) ||
    (usesWatchdogs && spareSettings(manager, sbd) !== undefined);
  const feeder = isDiskless ? { SBD_WATCHDOG_DEV: DEFAULT_WATCHDOG, ...sbd } : manager;
  const remoteKey = fileOf(remoteKeyPath(manager));
  const deviceCertificate = fileOf(NODE_CERTIFICATES.file) ?? (await databaseCertificate(session));
  return {
    ...(hasDisks(sbd) && {
      sbd: { variables: variablesLike(sbd, /^SBD_/), disks: await disksOf(session, sbd) },
    }),
    ...(hasWatchdog(feeder) && { watchdog: variablesLike(feeder, /^SBD_WATCHDOG_/) }),
    ...(remoteKey !== undefined && { remoteKey }),
    ...(deviceCertificate !== undefined && { deviceCertificate }),
  };
}

/** Returns a member's settings with another watchdog device, if one is given. */
export function withWatchdog(settings: HostSettings, device: string | undefined): HostSettings {
  if (device === undefined) return settings;
  const { sbd, watchdog } = settings;
  return {
    ...settings,
    ...(sbd && { sbd: { ...sbd, variables: { ...sbd.variables, SBD_WATCHDOG_DEV: device } } }),
    ...(watchdog && { watchdog: { ...watchdog, SBD_WATCHDOG_DEV: device } }),
  };
}

/** Returns by service the variables that this host lacks. */
export function missingVariables(
  { sbd, watchdog }: HostSettings,
  variablesOf = serviceVariables,
): Readonly<Record<"sbd" | "pacemaker", ServiceSettings>> {
  const [ownSbd, ownManager] = [variablesOf("sbd"), variablesOf("pacemaker")];
  const lacking = (theirs: ServiceSettings, own: Variables, isSetUp: boolean): ServiceSettings => {
    // A file that names no disk or watchdog is that of a package. And the others wait for their own timeout, not for this host's.
    const isOwn = (name: string): boolean =>
      isSetUp && own[name] !== undefined && name !== "SBD_WATCHDOG_TIMEOUT";
    return Object.fromEntries(
      Object.entries(theirs).filter(([name, value]) => !isOwn(name) && own[name] !== value),
    );
  };
  return {
    sbd: lacking(sbd?.variables ?? {}, ownSbd, hasDisks(ownSbd)),
    pacemaker: lacking(watchdog ?? {}, ownManager, hasWatchdog(ownManager)),
  };
}

/** Makes sure that this host can be fenced as the members expect. Nothing overrides this. @throws CrmError */
export async function checkSettings(
  session: Session,
  settings: HostSettings,
  variablesOf = serviceVariables,
): Promise<void> {
  const missing = missingVariables(settings, variablesOf);
  const sbd = { ...variablesOf("sbd"), ...missing.sbd };
  const manager = { ...variablesOf("pacemaker"), ...missing.pacemaker };
  const refuse = (why: string): CrmError =>
    new CrmError(
      `${session.hostName} ${why}, so it could not be fenced. Nothing was changed`,
      Exit.unsafe,
    );
  if (settings.sbd !== undefined) {
    if ((await disksOf(session, sbd)).join() !== settings.sbd.disks.join()) {
      throw refuse(`has other sbd disks at ${sbd["SBD_DEVICE"]} than the cluster`);
    }
    const expected = settings.sbd.variables["SBD_WATCHDOG_DEV"];
    if (sbd["SBD_WATCHDOG_DEV"] === NO_WATCHDOG && expected !== NO_WATCHDOG) {
      throw refuse("has turned the watchdog of sbd off (SBD_WATCHDOG_DEV)");
    }
  }
  const feeder = settings.sbd === undefined ? settings.watchdog && manager : sbd;
  const device = feeder && (feeder["SBD_WATCHDOG_DEV"] || DEFAULT_WATCHDOG);
  if (device !== undefined && !session.exists(device)) throw refuse(`has no watchdog ${device}`);
}

function write(path: string, data: Uint8Array, mode: number): void {
  makeFolder(nodePath().dirname(path));
  const failure = writeNamedFile(path, data, mode);
  if (failure !== undefined) throw new CrmError(failure.text, Exit.cannotCreate);
}

/** Returns the file for the settings of a service. The one in /etc/default wins, and so does the last line in it. */
export function settingsPath(session: Session, service: string): string {
  const usual = `/etc/default/${service}`;
  const isUsual = session.exists(usual) || !session.exists("/etc/sysconfig");
  return isUsual ? usual : `/etc/sysconfig/${service}`;
}

/** @throws CrmError */
export function writeSettings(path: string, text: string): void {
  write(path, encodeText(text), SETTINGS_MODE);
}

/** Writes the settings. A file that is replaced is kept beside the new one. @throws CrmError */
export function installSettings(session: Session, settings: HostSettings): void {
  for (const [service, variables] of Object.entries(missingVariables(settings))) {
    const added = environmentFileText(new Map(Object.entries(variables)));
    if (added === "") continue;
    const path = settingsPath(session, service);
    const text = (readTextFile(path, inputs.settings) ?? "").replace(/[^\n]$/, "$&\n");
    writeSettings(path, `${text}# From the cluster, by quorate join.\n${added}`);
  }
  const files = [
    [remoteKeyPath(serviceVariables("pacemaker")), settings.remoteKey],
    [NODE_CERTIFICATES.file, settings.deviceCertificate],
  ] as const;
  for (const [path, content] of files) {
    const old = content && fileOf(path);
    if (content === undefined || content === old) continue;
    if (old !== undefined) write(`${path}.old`, Buffer.from(old, "base64"), SECRET_MODE);
    write(path, Buffer.from(content, "base64"), SECRET_MODE);
  }
}

/** Writes the key for remote nodes, unless this host has one. @throws CrmError */
export function offerRemoteKey(key: Uint8Array): void {
  const path = remoteKeyPath(serviceVariables("pacemaker"));
  if (fileOf(path) === undefined) write(path, key, SECRET_MODE);
}
