/** sbd and the watchdog on this host: facts about them, their settings, and the headers of the disks. */
import { CrmError } from "../../../base/error.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { commandOfService } from "../../../base/service-command.ts";
import type { Session } from "../../../cli/tool.ts";
import { spareSettings, watchdogSettings } from "../../../host/watchdog-settings.ts";
import { otherWatchdogUser } from "../../../host/watchdog-users.ts";
import { readTextFile } from "../../../runtime/disk.ts";
import { nodeFs } from "../../../runtime/engine/builtin.ts";
import { environmentFileText } from "../../../runtime/environment-file.ts";
import { isExecutable } from "../../../runtime/ffi/file.ts";
import { pidOfSbd } from "../../../runtime/pidfile.ts";
import { serviceVariables } from "../../../runtime/service-settings.ts";
import { isStrayFile } from "../../../runtime/watchdog.ts";
import { type DiskTimeouts, encodeHeader } from "../../../sbd/disk.ts";
import { DiskProcess } from "../../../sbd/system/disk-process.ts";
import { devicesIn, watchdogIn } from "../../../sbd/system/settings.ts";
import { SlotDisk } from "../../../sbd/system/slot-disk.ts";
import { settingsPath, writeSettings } from "../../join/command/host-settings.ts";
import type { DiskFacts, SbdFacts } from "./sbd-plan.ts";

const WATCHDOGS = "/sys/class/watchdog";
/** The agent, and where it looks for the program. */
const FENCE_SBD = ["/usr/sbin/fence_sbd", "/usr/sbin/sbd"];
const PROBE_MS = 10_000;
const filesOf = (service: string): readonly string[] =>
  ["sysconfig", "default"].map((folder) => `/etc/${folder}/${service}`);

async function withDisk<T>(path: string, act: (disk: DiskProcess) => Promise<T>): Promise<T> {
  const disk = new DiskProcess(path);
  try {
    await disk.open({ path, isUnused: false, isUrgent: false });
    return await act(disk);
  } finally {
    disk.close();
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof CrmError) return error.message;
  throw error;
}

async function diskFacts(session: Session, path: string): Promise<DiskFacts> {
  const look = async (disk: DiskProcess): Promise<DiskFacts> => {
    // A disk that cannot be read must not pass for an empty one.
    await disk.read(0, 1);
    const slots = await SlotDisk.open(disk).catch(reasonOf);
    if (typeof slots !== "string") {
      const { uuid = "", timeouts } = slots.header;
      const owners = (await slots.slots()).map(({ name }) => name);
      return { path, header: { uuid, timeouts, owners } };
    }
    const probe = ["blkid", "-p", "-o", "value", "-s", "TYPE", "-s", "PTTYPE", path];
    const content = (await session.runProgram(probe, { timeoutMs: PROBE_MS })).stdout.trim();
    return { path, ...(content !== "" && { content }) };
  };
  return await withDisk(path, look).catch((error: unknown) => ({ path, problem: reasonOf(error) }));
}

/** Gives a disk other timeouts. Its identity and slots stay, so running daemons do not lose it. @throws CrmError */
export function changeTimeouts(path: string, timeouts: DiskTimeouts): Promise<void> {
  return withDisk(path, async (disk) => {
    const { header } = await SlotDisk.open(disk);
    await disk.write(0, encodeHeader({ ...header, timeouts }));
  });
}

/** Returns the device of a loaded driver. */
export async function deviceOfDriver(
  session: Session,
  driver: string,
  folder = WATCHDOGS,
): Promise<string | undefined> {
  const linesOf = (path: string) => readTextFile(path, inputs.settings)?.split("\n") ?? [];
  const names = session.exists(folder) ? await session.listFolder(folder) : [];
  const found = names.find((name) =>
    driver === "softdog"
      ? linesOf(`${folder}/${name}/identity`).includes("Software Watchdog")
      : linesOf(`${folder}/${name}/device/uevent`).includes(`DRIVER=${driver}`),
  );
  return found && `/dev/${found}`;
}

/** Whatever is named gets written to, so it must not be a disk or a file. */
const isWatchdog = (session: Session, path: string): boolean =>
  session.exists(path) &&
  /^\/dev\/watchdog\d*$/.test(nodeFs().realpathSync(path)) &&
  !isStrayFile(path);

/** @param watchdog a device or a driver; empty for the one in the settings */
export async function sbdFacts(
  session: Session,
  others: readonly string[],
  watchdog: string,
): Promise<SbdFacts> {
  const [sbd, manager] = [serviceVariables("sbd"), serviceVariables("pacemaker")];
  const devices = devicesIn(sbd["SBD_DEVICE"]);
  const diskless =
    devices.length > 0 ? undefined : (watchdogSettings(manager) ?? spareSettings(manager, sbd));
  const named = watchdog || diskless?.device || watchdogIn(sbd) || "/dev/null";
  const path = named.startsWith("/") ? named : await deviceOfDriver(session, named);
  const exists = path !== undefined && isWatchdog(session, path);
  const paths = [...new Set([...devices, ...others])];
  return {
    devices,
    disks: await Promise.all(paths.map((one) => diskFacts(session, one))),
    watchdog: { path: path ?? named, exists, user: exists ? otherWatchdogUser(path) : undefined },
    seconds: diskless && diskless.timeoutMs / 1000,
    pid: pidOfSbd(),
    hasFenceSbd: FENCE_SBD.every(isExecutable),
  };
}

/** Returns a file of settings with other values, each where it was. Undefined removes a variable. */
export function withVariables(
  text: string,
  values: ReadonlyMap<string, string | undefined>,
): string {
  const left = new Map(
    [...values].flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
  const lines = text
    .replace(/[^\n]$/, "$&\n")
    .split(/(?<=\n)/)
    .flatMap((line) => {
      const name = /^\s*(?:export\s+)?(\w+)\s*=/.exec(line)?.[1] ?? "";
      if (!values.has(name)) return line;
      const value = left.get(name);
      left.delete(name);
      return value === undefined ? [] : environmentFileText(new Map([[name, value]]));
    });
  return `${lines.join("")}${environmentFileText(left)}`;
}

function changeFile(path: string, change: (text: string) => string): void {
  const before = readTextFile(path, inputs.settings) ?? "";
  const after = change(before);
  if (after !== before) writeSettings(path, after);
}

/** The manager's own settings of the watchdog would win over those of sbd. */
function dropManagerSettings(): void {
  const none = new Map([
    ["SBD_WATCHDOG_DEV", undefined],
    ["SBD_WATCHDOG_TIMEOUT", undefined],
  ]);
  for (const path of filesOf("pacemaker")) changeFile(path, (text) => withVariables(text, none));
}

/** @param disks undefined keeps those of this host @throws CrmError */
export function storeSbdSettings(
  session: Session,
  disks: readonly string[] | undefined,
  watchdog: string,
  seconds: number,
): void {
  const values = new Map<string, string | undefined>([
    ...(disks === undefined ? [] : [["SBD_DEVICE", disks.join(";") || undefined] as const]),
    ["SBD_WATCHDOG_DEV", watchdog],
    ["SBD_WATCHDOG_TIMEOUT", String(seconds)],
  ]);
  for (const path of new Set([
    ...filesOf("sbd").filter(session.exists),
    settingsPath(session, "sbd"),
  ])) {
    // With the first line of pcs, sbd would only start if its unit were enabled.
    changeFile(path, (text) =>
      withVariables(text.replace(/^# This file has been generated by pcs.*\n/m, ""), values),
    );
  }
  dropManagerSettings();
}

/** @throws CrmError */
export function purgeSbdSettings(session: Session): void {
  for (const path of filesOf("sbd").filter(session.exists))
    nodeFs().renameSync(path, `${path}.bak`);
  dropManagerSettings();
}

/** sbd starts without its unit too, but pcs and the originals go by that. So a host that lacks it is no error. */
export async function switchSbdUnit(session: Session, verb: "enable" | "disable"): Promise<void> {
  const command = commandOfService(session.exists, verb, "sbd");
  if (command?.[0] === "systemctl") await session.runProgram(command, { timeoutMs: PROBE_MS });
}
