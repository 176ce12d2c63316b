/** What each process of `quorate web` does from its start to its end. */
import { CrmError, messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { monotonicMs } from "../../../runtime/clock.ts";
import { selfCommand } from "../../../runtime/command-line.ts";
import { reportReady } from "../../../runtime/daemonize.ts";
import { diskErrorText } from "../../../runtime/disk-error.ts";
import { compileEarly } from "../../../runtime/engine/jit-policy.ts";
import { accountOf, uidOf } from "../../../runtime/ffi/accounts.ts";
import { hideMemory } from "../../../runtime/ffi/hidden-memory.ts";
import { onSignals } from "../../../runtime/signals.ts";
import { zoneSpans } from "../../../runtime/zone.ts";
import { WebBackend } from "../backend/backend.ts";
import { SupervisorTasks } from "../backend/root-tasks.ts";
import type {
  RootAnswer,
  ToHttp,
  Unheard,
  WebAddress,
  WebRequest,
  WebStart,
  WebUser,
} from "../messages.ts";
import { MachineAccounts } from "./accounts.ts";
import { type CertificateFiles, fingerprint, loadIdentity } from "./certificate.ts";
import { DaemonWatcher } from "./daemon-watcher.ts";
import { Gate } from "./gate.ts";
import { PublicSocket } from "./public-socket.ts";
import { StorageWatcher } from "./storage.ts";
import { httpUser, WebSupervisor } from "./supervisor.ts";
import { TokenFile } from "./tokens.ts";

/** Passes messages from the supervisor to `receive` until the supervisor ends. */
function serveSupervisor<Message>(receive: (message: Message) => void): Promise<ToolResult> {
  process.on("message", receive);
  return new Promise((resolve) => {
    process.on("disconnect", () => resolve({ exit: Exit.ok }));
  });
}

const toSupervisor = (message: unknown) => process.send?.(message);

export async function runHttp(): Promise<ToolResult> {
  hideMemory();
  const { HttpProcess } = await import("./http.ts");
  const http = new HttpProcess(toSupervisor);
  return await serveSupervisor<ToHttp>((message) => http.receive(message));
}

export async function runBackend(session: Session): Promise<ToolResult> {
  compileEarly("worker");
  const root = new SupervisorTasks(toSupervisor);
  const backend = new WebBackend(session, toSupervisor, root);
  return await serveSupervisor<WebRequest | RootAnswer | Unheard>((message) => {
    if ("task" in message) root.receive(message);
    else if ("unheard" in message) backend.unheard(message.unheard);
    else void backend.receive(message);
  });
}

export interface WebOptions {
  readonly listenAt: WebAddress;
  /** A second address, only for monitoring. */
  readonly monitoring: WebAddress | undefined;
  /** Name of the user as whom everybody acts without a login. */
  readonly everyone: string | undefined;
  readonly hasTls: boolean;
  /** The administrator's own certificate. */
  readonly files: CertificateFiles | undefined;
}

/** Returns the address to type into a browser. */
function addressOf(
  session: Session,
  { listenAt, hasTls }: WebOptions,
  port: number | undefined,
): string {
  if ("socket" in listenAt) return listenAt.socket;
  const isEverywhere = listenAt.address === "::" || listenAt.address === "0.0.0.0";
  const host = isEverywhere ? session.hostName : listenAt.address;
  return `${hasTls ? "https" : "http"}://${host.includes(":") ? `[${host}]` : host}:${port}/`;
}

/** @throws CrmError if the path cannot be used */
async function openSocket(path: string): Promise<PublicSocket> {
  try {
    return await PublicSocket.open(path, httpUser());
  } catch (error) {
    const { text, exit } = diskErrorText(path, error);
    throw new CrmError(text, exit);
  }
}

/** Returns a user of this host, whose groups can have access rules too. @throws CrmError if there is none */
function userNamed(name: string): WebUser {
  const uid = uidOf(name);
  const account = uid === undefined ? undefined : accountOf(uid);
  if (account === undefined) throw new CrmError(`there is no user ${name}`, Exit.noUser);
  return { name, groups: account.groups.map((group) => group.name), canChange: true };
}

export async function runSupervisor(session: Session, options: WebOptions): Promise<ToolResult> {
  const { listenAt, monitoring, everyone, hasTls, files } = options;
  const log = (text: string) => session.warn(`web: ${text}\n`);
  const user = everyone === undefined ? undefined : userNamed(everyone);
  const socket = "socket" in listenAt ? await openSocket(listenAt.socket) : undefined;
  const settings = async (): Promise<WebStart> => {
    const identity = hasTls ? await loadIdentity(session, files) : undefined;
    if (identity !== undefined) {
      session.print(`The certificate's SHA-256 fingerprint is ${fingerprint(identity)}\n`);
    }
    const place = socket === undefined ? listenAt : { socket: socket.ownPath };
    const common = { listenAt: place, monitoring, isOpenToAll: everyone !== undefined };
    return identity === undefined ? common : { ...common, identity };
  };
  const first = await settings();
  const file = new TokenFile();
  const tokens = () => {
    try {
      return file.list();
    } catch (error) {
      log(`No token works: ${messageOf(error)}`);
      return [];
    }
  };
  const gate = new Gate({
    host: session.hostName,
    everyone: user,
    accounts: new MachineAccounts(session, everyone === undefined ? log : () => {}),
    tokens,
    zone: () => zoneSpans(session.now()),
    log,
    now: monotonicMs,
  });
  const command = (role: string) => [...selfCommand(), "web", "--role", role];
  const storage = process.getuid?.() === 0 ? new StorageWatcher() : undefined;
  const supervisor = new WebSupervisor({
    command,
    gate,
    storage,
    warn: log,
    daemons: new DaemonWatcher(session),
    onListening: () => socket?.publish(),
  });
  const reload = async () => {
    try {
      await supervisor.listen(await settings());
    } catch (error) {
      log(`Nothing was changed: ${messageOf(error)}`);
    }
  };
  try {
    const port = await supervisor.start(first);
    session.print(`The web UI is at ${addressOf(session, options, port)}\n`);
    reportReady();
    await new Promise<void>((resolve) => {
      onSignals({ SIGINT: resolve, SIGTERM: resolve, SIGHUP: () => void reload() });
    });
  } finally {
    supervisor.stop();
    socket?.close();
  }
  return { exit: Exit.ok };
}
