/**
 * The lab's power switch: a process in the outer container that hosts reach through a socket. It switches hosts off and on with the
 * steps of `quorate lab kill` and `start`, logs every request, and provides the watchdogs and reset triggers of the hosts.
 */
import { appendFileSync, readFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { CrmError } from "../../../base/error.ts";
import { table } from "../../../base/table.ts";
import { startHostSteps } from "../boot.ts";
import { killSteps } from "../faults.ts";
import {
  isPowerAction,
  type PowerAction,
  type SwitchAnswer,
  type SwitchRequest,
} from "../fence-agent.ts";
import { hostNamed, type LabHost } from "../spec.ts";
import { powerLog, switchFolder } from "../switch.ts";
import { LabWatchdog } from "../watchdog.ts";
import { type ServedFile, serveFiles } from "./fuse.ts";
import { carryOutSteps, type Lab, runningPid } from "./lab.ts";

/** The exit code of fence agents for `status` if the target is off. */
const IS_OFF = 2;

/** The actions for letters written to the reset trigger. Others have no effect here. */
const triggers = table<PowerAction>({ b: "reboot", o: "off", c: "off" });

class PowerSwitch {
  /** The lab as seen from inside: this process is already in its user namespace. */
  private readonly inner: Lab;
  private lastChange: Promise<void> = Promise.resolve();

  constructor(private readonly lab: Lab) {
    this.inner = { id: lab.id, spec: { ...lab.spec, unprivileged: false } };
  }

  /** Writes a line to the log: time, requesting host, action, target host, mode and outcome. */
  log(from: string, action: string, plug: string, how: string, outcome: string): void {
    const time = new Date().toISOString();
    const line = [time, from, action, plug || "-", how, outcome].join(" ");
    appendFileSync(powerLog(this.lab.spec), `${line}\n`);
  }

  /** Changes the power of a host. Changes are made one after the other, since two hosts can fence a third one at the same time. */
  private change(host: LabHost, action: PowerAction): Promise<void> {
    const done = this.lastChange.then(async () => {
      if (action !== "on") await carryOutSteps(this.inner, killSteps(host));
      if (action === "off" || this.running(host) !== undefined) return;
      await carryOutSteps(this.inner, startHostSteps(this.lab.spec, host));
    });
    this.lastChange = done.catch(() => undefined);
    return done;
  }

  /** Carries out the request of a host to reset or turn off itself. */
  reset(host: LabHost, action: PowerAction, how: string): void {
    const outcome = (text: string) => this.log(host.name, action, host.name, how, text);
    outcome("asked");
    this.change(host, action).then(
      () => outcome("done"),
      (error) => outcome(`failed: ${error}`),
    );
  }

  private async power(request: SwitchRequest, action: PowerAction): Promise<SwitchAnswer> {
    const { from, plug, mode } = request;
    const host = hostNamed(this.lab.spec, plug);
    this.log(from, action, plug, mode, "asked");
    await Bun.sleep(request.seconds * 1000);
    if (mode === "hang") await new Promise(() => undefined);
    if (mode === "fail") throw new CrmError("Unable to connect to the power switch");
    if (mode === "power") await this.change(host, action);
    this.log(from, action, plug, mode, mode === "power" ? "done" : "recorded");
    return { exit: 0 };
  }

  /** Returns the pid 1 of a host, which changes with every boot; undefined if the host is off. */
  running(host: LabHost): number | undefined {
    return runningPid(this.inner, host.name);
  }

  async answer(request: SwitchRequest): Promise<SwitchAnswer> {
    const { action, plug, from, mode } = request;
    try {
      if (isPowerAction(action)) return await this.power(request, action);
      this.log(from, action, plug, mode, "done");
      if (action === "list") {
        return { exit: 0, out: this.lab.spec.hosts.map((h) => `${h.name},\n`).join("") };
      }
      if (action !== "status") return { exit: 0 };
      const isOn = this.running(hostNamed(this.lab.spec, plug)) !== undefined;
      return { exit: isOn ? 0 : IS_OFF, out: `Status: ${isOn ? "ON" : "OFF"}\n` };
    } catch (error) {
      this.log(from, action, plug, mode, "failed");
      return { exit: 1, err: `Failed: ${(error as Error).message}\n` };
    }
  }
}

function requestOf(text: string): SwitchRequest | undefined {
  try {
    return JSON.parse(text) as SwitchRequest;
  } catch {
    return undefined;
  }
}

/** Answers a request, which is one line of JSON. The host that sent it may be off by then. */
function converse(power: PowerSwitch, socket: Socket): void {
  let text = "";
  socket.on("error", () => socket.destroy());
  socket.on("data", async (bytes) => {
    text += bytes.toString();
    if (!text.endsWith("\n")) return;
    const request = requestOf(text);
    const answer = request === undefined ? undefined : await power.answer(request);
    if (answer === undefined) socket.destroy();
    else if (!socket.destroyed) socket.end(`${JSON.stringify(answer)}\n`);
  });
}

/** Returns the reset trigger of a host. */
function trigger(power: PowerSwitch, host: LabHost): ServedFile {
  return {
    open: () => true,
    write: (bytes) => {
      const action = triggers[String.fromCharCode(bytes[0] ?? 0)];
      if (action !== undefined) power.reset(host, action, "sysrq");
    },
    control: () => undefined,
    close: () => undefined,
  };
}

/** Returns the watchdog of a host, with a timer for its next deadline. */
function watchdog(power: PowerSwitch, host: LabHost): ServedFile {
  let device = new LabWatchdog();
  let openerPid: number | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const now = () => performance.now();
  const updateTimer = () => {
    clearTimeout(timer);
    if (device.deadline === undefined) return;
    timer = setTimeout(expire, device.deadline - now());
  };
  const expire = () => {
    device = new LabWatchdog();
    // If the host was turned off in the meantime, there is nothing to reset.
    if (power.running(host) === openerPid) power.reset(host, "reboot", "watchdog");
  };
  const withTimer = <T>(result: T): T => {
    updateTimer();
    return result;
  };
  return {
    open: () => {
      openerPid = power.running(host);
      return withTimer(device.open(now()));
    },
    write: (bytes) => withTimer(device.write(now(), bytes)),
    control: (command, input) => withTimer(device.control(now(), command, input)),
    close: () => withTimer(device.close()),
  };
}

/** Runs the switch for the lab in `file` until the lab ends. `connection` is the descriptor of an open and mounted /dev/fuse. */
export async function runSwitch(file: string, connection: number | undefined): Promise<never> {
  const lab = JSON.parse(readFileSync(file, "utf8")) as Lab;
  const power = new PowerSwitch(lab);
  createServer((socket) => converse(power, socket)).listen(`${switchFolder(lab.spec)}/socket`);
  if (connection !== undefined) {
    const files = lab.spec.hosts.flatMap((host) => [
      [`${host.name}.sysrq`, trigger(power, host)] as const,
      [`${host.name}.watchdog`, watchdog(power, host)] as const,
    ]);
    await serveFiles(connection, new Map(files));
  }
  return await new Promise<never>(() => undefined);
}
