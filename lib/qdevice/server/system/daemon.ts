/** Runs the server of the quorum device on a real machine: sockets, the log, and the socket for corosync-qnetd-tool. */
import { uptime } from "node:os";
import type { LogEffect } from "../../../base/core.ts";
import { monotonicMs } from "../../../runtime/clock.ts";
import { type Host, runCore } from "../../../runtime/host.ts";
import { onSignals } from "../../../runtime/signals.ts";
import { TOOL_LINE_BYTES } from "../../../wire/tool-line.ts";
import { serveLines } from "../../system/line-socket.ts";
import type { QnetdServerEffect, QnetdServerEvent, QnetdServerOptions } from "../api.ts";
import { QnetdServer } from "../server.ts";
import { answerTool } from "../status.ts";
import { type ListenOptions, QnetdConnections } from "./connections.ts";
import { NodeListsStore } from "./node-lists-store.ts";

export interface QnetdDaemonOptions {
  readonly server: Omit<QnetdServerOptions, "quietUntil">;
  readonly listen: ListenOptions;
  /** Path of the socket for tools. */
  readonly toolSocket: string;
  /** Path of the file with the newest list of nodes of each cluster. */
  readonly stateFile: string;
  readonly log: (record: LogEffect) => void;
  readonly onReady: () => void;
}

/** When this host has been up for this long, all votes that it gave before its last reset have expired. */
const VOTES_EXPIRED_MS = 15_000;

/** Runs the daemon until it ends, and returns its exit code. Rejects if it cannot listen. */
export async function runQnetd(options: QnetdDaemonOptions): Promise<number> {
  const { listen, log } = options;
  const logText = (level: LogEffect["level"], text: string) =>
    log({ kind: "log", level, subsystem: "QNETD", text });
  const quietUntil = monotonicMs() + VOTES_EXPIRED_MS - uptime() * 1000;
  const store = new NodeListsStore(options.stateFile, (text) => logText("error", text));
  const core = new QnetdServer({ ...options.server, quietUntil }, store.read());
  let host: Host<QnetdServerEvent> | undefined;
  const connections = new QnetdConnections(
    listen,
    (event) => host?.post(event),
    (text) => logText("debug", text),
  );
  host = runCore<QnetdServerEvent, QnetdServerEffect>(
    core,
    {
      log,
      "send-message": (effect) => connections.send(effect),
      "start-tls": (effect) => connections.startTls(effect),
      store: ({ lists }) => store.write(lists),
      disconnect: (effect) => connections.disconnect(effect),
    },
    { onError: (error) => logText("crit", `internal error: ${String(error)}`) },
  );
  await connections.listen();
  let end: (code: number) => void = () => {};
  const ended = new Promise<number>((resolve) => {
    end = resolve;
  });
  const address = `${listen.address ?? "*"}:${listen.port}`;
  const tools = await serveLines(options.toolSocket, TOOL_LINE_BYTES, (line) => {
    const { answer, ends, forgets } = answerTool(core, address, line);
    if (forgets !== undefined) host?.post({ kind: "forget", cluster: forgets });
    if (ends) setImmediate(() => end(0));
    return answer;
  });
  const stop = () => end(0);
  const stopSignals = onSignals({ SIGTERM: stop, SIGINT: stop, SIGQUIT: stop, SIGHUP: () => {} });
  logText("debug", "QNetd ready to provide service");
  options.onReady();
  try {
    return await Promise.race([host.done, ended]);
  } finally {
    stopSignals();
    host.stop();
    tools.close();
    connections.close();
  }
}
