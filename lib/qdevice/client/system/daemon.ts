/**
 * Runs the client of the quorum device on a real node: between votequorum, the server and the commands of the heuristics. It ends
 * when corosync does.
 */

import type { SecureContext } from "node:tls";
import type { LogEffect, Millis } from "../../../base/core.ts";
import { CrmError } from "../../../base/error.ts";
import { epochMs, monotonicMs, sleepMs } from "../../../runtime/clock.ts";
import { type Host, runCore } from "../../../runtime/host.ts";
import { localTransport } from "../../../runtime/ipc/transport.ts";
import { beKilledLast } from "../../../runtime/oom.ts";
import { onSignals } from "../../../runtime/signals.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import { TOOL_LINE_BYTES } from "../../../wire/tool-line.ts";
import { serveLines } from "../../system/line-socket.ts";
import type { QdeviceEffect, QdeviceEvent, QdeviceSettings } from "../api.ts";
import { QdeviceClient } from "../client.ts";
import { NO_DEVICE } from "../settings.ts";
import { answerTool } from "../status.ts";
import { unlistedText } from "../unlisted.ts";
import { CorosyncLink, type LinkOptions } from "./corosync-link.ts";
import { HeuristicsRunner } from "./heuristics.ts";
import { ServerLink } from "./server-link.ts";

export interface QdeviceDaemonOptions extends LinkOptions {
  /** How many seconds to wait for corosync. */
  readonly patienceSeconds: number;
  readonly identity: SecureContext | undefined;
  /** The common name that the server's certificate must have. */
  readonly serverName: string;
  /** Path of the socket for tools. */
  readonly toolSocket: string;
  readonly log: (record: LogEffect) => void;
  readonly onReady: () => void;
}

const EXIT_FAILED = 1;

/** Connects to corosync, and waits for it if it has just been started. */
async function openLink(options: QdeviceDaemonOptions): Promise<CorosyncLink> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await CorosyncLink.open(localTransport("polling"), options);
    } catch (error) {
      const mayCome = error instanceof IpcError && attempt < options.patienceSeconds;
      if (!mayCome) throw error;
      await sleepMs(1000);
    }
  }
}

async function settingsOf(link: CorosyncLink): Promise<QdeviceSettings> {
  const settings = await link.readSettings();
  if (typeof settings === "string") throw new CrmError(settings, EXIT_FAILED);
  return settings;
}

/** Returns a time on the monotonic clock as local date and time, such as 2026-12-17T15:39:46. */
function timeText(at: Millis): string {
  const date = new Date(epochMs() - (monotonicMs() - at));
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19);
}

/** Runs the daemon until it ends, and returns its exit code. Rejects if corosync does not run, or has no quorum device. */
export async function runQdevice(options: QdeviceDaemonOptions): Promise<number> {
  const { log, identity } = options;
  const logText = (level: LogEffect["level"], text: string) =>
    log({ kind: "log", level, subsystem: "QDEVICE", text });
  beKilledLast();
  const link = await openLink(options);
  const core = new QdeviceClient(await settingsOf(link), {
    hasCertificate: identity !== undefined,
  });
  let host: Host<QdeviceEvent> | undefined;
  const post = (event: QdeviceEvent) => host?.post(event);
  const server = new ServerLink(identity, post, options.serverName);
  const heuristics = new HeuristicsRunner();
  host = runCore<QdeviceEvent, QdeviceEffect>(
    core,
    {
      log,
      connect: () => server.connect(core.settings),
      disconnect: () => server.disconnect(),
      "send-message": ({ message }) => server.send(message),
      "start-tls": () => server.startTls(),
      poll: ({ castsVote, ringId }) => {
        void link.poll(castsVote, ringId).then(() => post({ kind: "poll-answered" }));
      },
      "note-unlisted": ({ isUnlisted }) =>
        void link.noteUnlisted(isUnlisted ? unlistedText(core.settings) : undefined),
      "run-heuristics": ({ run, timeoutMs }) =>
        heuristics.run(core.settings.device.heuristics, timeoutMs, (result) =>
          post({ kind: "heuristics-done", run, result }),
        ),
    },
    { onError: (error) => logText("crit", `internal error: ${String(error)}`) },
  );
  let end: (code: number) => void = () => {};
  const ended = new Promise<number>((resolve) => {
    end = resolve;
  });
  const refused = (why: string) => {
    logText("error", `The new corosync.conf is not used: ${why}`);
    if (why === NO_DEVICE) end(0);
  };
  await link.follow(post, refused, () => {
    logText("crit", "corosync has ended, and so does this program");
    end(EXIT_FAILED);
  });
  const tools = await serveLines(options.toolSocket, TOOL_LINE_BYTES, (line) => {
    const { answer, ends } = answerTool(core, line, timeText);
    if (ends) setImmediate(() => end(0));
    return answer;
  });
  const stop = () => end(0);
  const stopSignals = onSignals({ SIGTERM: stop, SIGINT: stop, SIGQUIT: stop, SIGHUP: () => {} });
  host.post({ kind: "start" });
  options.onReady();
  try {
    const code = await Promise.race([host.done, ended]);
    if (code === 0) await link.unregister();
    return code;
  } finally {
    stopSignals();
    host.stop();
    heuristics.stop();
    server.disconnect();
    tools.close();
    link.close();
  }
}
