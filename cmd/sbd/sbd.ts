/** sbd: fencing through shared disks, with the original's output and exit codes. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { table } from "../../lib/base/table.ts";
import { parseOptions } from "../../lib/cli/options.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { pidOfSbd } from "../../lib/runtime/pidfile.ts";
import { serviceVariables, type Variables } from "../../lib/runtime/service-settings.ts";
import type { SbdContext } from "../../lib/sbd/command/disks.ts";
import { sbdOptions, secondsOf } from "../../lib/sbd/command/options.ts";
import { devicesIn, watchdogIn } from "../../lib/sbd/system/settings.ts";
import { defaultTimeouts } from "../../lib/sbd/timing.ts";

/** The settings of the service, as its own process would see them, with the options on top. */
function variablesOf(options: ParsedOptions, session: Session): Variables {
  const stored = serviceVariables("sbd", (text) => session.warn(`sbd: warning: ${text}\n`));
  const given = { SBD_WATCHDOG_DEV: "w", SBD_STARTMODE: "S", SBD_TIMEOUT_ACTION: "r" };
  const byOption = Object.entries(given).flatMap(([name, key]) => {
    const value = options.value(key);
    return value === undefined ? [] : [[name, value] as const];
  });
  return { ...stored, ...session.env, ...Object.fromEntries(byOption) };
}

function nodeNameOf(options: ParsedOptions, session: Session): string {
  return options.value("n") ?? session.hostName;
}

/** Returns the disks of this command. Throws CrmError if there are none; `advice` then says what else the user can do. */
function devicesOf(options: ParsedOptions, variables: Variables, advice = ""): readonly string[] {
  const given = options.list("d");
  const devices = given.length > 0 ? given : devicesIn(variables["SBD_DEVICE"]);
  if (devices.length > 0) return devices;
  const text = "no disk is given; use -d PATH, or set SBD_DEVICE in /etc/default/sbd";
  throw new CrmError(advice === "" ? text : `${text}. ${advice}`);
}

async function contextOf(
  devices: readonly string[],
  nodeName: string,
  session: Session,
): Promise<SbdContext> {
  const { DiskProcess } = await import("../../lib/sbd/system/disk-process.ts");
  const { openSyslog } = await import("../../lib/runtime/syslog.ts");
  const syslog = openSyslog("sbd", "daemon");
  return {
    devices,
    nodeName,
    openDisk: async (device, isUnused) => {
      const disk = new DiskProcess(device);
      await disk.open({ path: device, isUnused, isUrgent: false });
      return disk;
    },
    newUuid: () => crypto.randomUUID(),
    pause: (ms) => session.sleep(ms),
    print: (line) => session.print(`${line}\n`),
    complain: (line) => {
      session.warn(`${line}\n`);
      syslog.write("error", line);
    },
  };
}

/** Starts the daemon, unless it runs already, as the services of the cluster do. Without disks there is nothing to start. */
async function start(variables: Variables, session: Session): Promise<ToolResult> {
  if (devicesIn(variables["SBD_DEVICE"]).length === 0 || pidOfSbd() !== undefined) {
    return { exit: Exit.ok };
  }
  const words = (variables["SBD_OPTS"] ?? "").split(/\s+/).filter((word) => word !== "");
  const options = parseOptions(sbdOptions, [...words, "watch"], "getopt");
  // The warnings about the settings are out already.
  return await watch(options, session, variablesOf(options, { ...session, warn: () => {} }));
}

async function watch(
  options: ParsedOptions,
  session: Session,
  variables: Variables,
): Promise<ToolResult> {
  const { startService } = await import("../../lib/sbd/system/service.ts");
  return await startService({
    devices: devicesOf(
      options,
      variables,
      "Without disks, the cluster itself can use the watchdog: set SBD_WATCHDOG_DEV in /etc/default/pacemaker",
    ),
    nodeName: nodeNameOf(options, session),
    variables,
    startSeconds: secondsOf(options, "s"),
    words: options.words,
    warn: (text) => session.warn(text),
  });
}

type Command = (options: ParsedOptions, session: Session) => Promise<ToolResult>;

/** The commands that do not work with the disks themselves. */
const otherCommands = table<Command>({
  "query-watchdog": async (_options, session) => {
    const { describeWatchdogs } = await import("../../lib/sbd/command/watchdogs.ts");
    return { exit: Exit.ok, out: await describeWatchdogs(session) };
  },
  "test-watchdog": async (options, session) => {
    const { testWatchdog } = await import("../../lib/sbd/command/watchdogs.ts");
    const variables = variablesOf(options, session);
    const seconds = Number(variables["SBD_WATCHDOG_TIMEOUT"]) || defaultTimeouts.watchdog;
    return await testWatchdog(session, watchdogIn(variables), seconds);
  },
  start: (options, session) => start(variablesOf(options, session), session),
  stop: async (_options, session) => {
    const { stopService } = await import("../../lib/sbd/system/service.ts");
    return await stopService((text) => session.warn(text));
  },
  watch: (options, session) => watch(options, session, variablesOf(options, session)),
  // The helper processes of the daemon, of the other commands, and of the manager.
  "serve-disk": async () => {
    await (await import("../../lib/sbd/system/disk-process.ts")).serveDisk();
    return { exit: Exit.ok };
  },
  "serve-watchdog": async (options, session) => {
    (await import("../../lib/sbd/system/urgent.ts")).becomeUrgent(variablesOf(options, session));
    await (await import("../../lib/runtime/watchdog-keeper.ts")).serveLeases();
    return { exit: Exit.ok };
  },
  "serve-lease": async (options, session) => {
    (await import("../../lib/sbd/system/urgent.ts")).becomeUrgent(variablesOf(options, session));
    const { WatchdogDevice } = await import("../../lib/runtime/watchdog.ts");
    const { keepLease } = await import("../../lib/daemon/remoted/lease-keeper.ts");
    const [, path, seconds] = options.positionals;
    const watchdog = path === undefined ? undefined : new WatchdogDevice(path, Number(seconds));
    await keepLease(console, undefined, watchdog);
    return { exit: Exit.ok };
  },
  "serve-cluster": async (_options, session) => {
    await (await import("../../lib/sbd/system/cluster-check.ts")).serveCluster(session);
    return { exit: Exit.ok };
  },
});

const COMMANDS = "create|dump|list|allocate|message|watch|start|stop|query-watchdog|test-watchdog";

export default defineTool({
  name: "sbd",
  summary: "Fence nodes through shared disks",
  parsing: "getopt",
  usage: `[-d PATH]… ${COMMANDS}`,
  description:
    "Every node looks for messages on one to three disks that all nodes share. A node that is told to reset does so, and one\n" +
    "that can no longer look is reset by its watchdog.\n\n" +
    "  create              Overwrite the disks with new, empty slots\n" +
    "  dump                Show the timeouts\n" +
    "  list                Show the nodes and their messages\n" +
    "  allocate NODE       Give a node a slot; nodes also do this themselves when they start\n" +
    "  message NODE WHAT   Send test, reset, off, exit, crashdump, or clear to remove a message\n" +
    "  watch               Start the daemon, and wait until the cluster may start\n" +
    "  start               The same with SBD_OPTS, if SBD_DEVICE is set. The cluster's services do this\n" +
    "  stop                Stop the daemon. The cluster must not be running\n" +
    "  query-watchdog      Show the watchdogs of this machine\n" +
    "  test-watchdog       Find out whether the watchdog resets this machine\n\n" +
    "The settings in /etc/default/sbd are:\n\n" +
    "  SBD_DEVICE          The disks, separated by semicolons\n" +
    "  SBD_PACEMAKER       no = reset without the disks even if the cluster is healthy (yes)\n" +
    "  SBD_STARTMODE       clean = do not start while a fencing message is waiting (always)\n" +
    "  SBD_DELAY_START     yes, or seconds: let the cluster start later, when fencing is over (no)\n" +
    "  SBD_WATCHDOG_DEV    The watchdog; /dev/null = none (/dev/watchdog)\n" +
    "  SBD_TIMEOUT_ACTION  What to do if the watchdog does not reset the machine (flush,reboot)\n" +
    "  SBD_MOVE_TO_ROOT_CGROUP  Leave the control group of the service: yes, no, or if it forbids realtime (auto)\n" +
    "  SBD_OPTS            Options for watch",
  arguments: [COMMANDS, "NODE", "test|reset|off|exit|crashdump|clear"],
  examples: [
    ["sbd -d /dev/disk/by-id/ID create", "Prepare a disk; all data on it is lost"],
    ["sbd message server7 test", "Test whether server7 reads its messages"],
    [
      "sbd message server7 clear",
      "Let server7 start after it was fenced, with SBD_STARTMODE=clean",
    ],
  ],
  files: [
    ["/etc/default/sbd", "The settings. On Red Hat and SUSE, it is /etc/sysconfig/sbd."],
    ["/run/sbd.pid", "The process id of the daemon."],
  ],
  options: sbdOptions,
  run: async (options, session) => {
    const [command, ...words] = options.positionals;
    if (command === undefined) {
      throw new CrmError(`a command is missing: ${COMMANDS.replaceAll("|", ", ")}`);
    }
    const other = otherCommands[command];
    if (other !== undefined) return await other(options, session);
    const devices = devicesOf(options, variablesOf(options, session));
    const context = await contextOf(devices, nodeNameOf(options, session), session);
    const { runOnDisks } = await import("../../lib/sbd/command/commands.ts");
    const isDone = await runOnDisks(command, words, options, context);
    if (isDone !== undefined) return { exit: isDone ? Exit.ok : Exit.error };
    throw new CrmError(`there is no command "${command}"; use ${COMMANDS.replaceAll("|", ", ")}`);
  },
});
