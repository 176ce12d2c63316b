/**
 * Answers requests from an administrator on another host (lib/wire/host-exchange.ts). Anyone who can send to a process
 * group can also configure resources, which run as root. On an unencrypted ring that could be anyone on the network, so
 * every request is refused there.
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../base/error.ts";
import { inputs } from "../../base/input-kinds.ts";
import { encodeText } from "../../base/text-bytes.ts";
import { VERSION } from "../../base/version.ts";
import { withRetries } from "../../client/corosync.ts";
import { connectCpg } from "../../client/cpg.ts";
import { isRingEncrypted } from "../../client/host-exchange.ts";
import { readConfig } from "../../corosync/conf/config.ts";
import { DEFAULT_CONF_PATH } from "../../corosync/conf/path.ts";
import { evidenceHere } from "../../host/evidence/tasks.ts";
import { hostHealth } from "../../host/host-health.ts";
import { searchLog } from "../../host/log-search.ts";
import { CONF_MODE } from "../../host/ring-files.ts";
import { serviceFacts } from "../../host/service-facts.ts";
import { ENTRY_KINDS } from "../../pacemaker/history/record.ts";
import { sleepMs } from "../../runtime/clock.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { runProgram, startBackground } from "../../runtime/spawn.ts";
import {
  type ChangeQuestion,
  decodeHostMessage,
  encodeHostMessage,
  HOSTS_GROUP,
  type HostAnswer,
  type HostQuestion,
} from "../../wire/host-exchange.ts";
import type { IpcTransport } from "../../wire/ipc/transport.ts";
import { searchOn } from "../../wire/log-search.ts";
import { readSetupTask } from "../../wire/setup-task.ts";
import { STANDBY_MS, STANDBY_RESULT_FILE } from "../../wire/standby-facts.ts";
import { ChangeWatch } from "./change-watch.ts";
import { inBackground } from "./host-files.ts";
import { RingChanges } from "./ring-changes.ts";
import { SecretChanges } from "./secret-changes.ts";

const REPORT_MS = 60_000;
const HISTORY_MS = 5000;
const SERVICE_MS = 30_000;
/** Larger answers would block the ring. */
const ANSWER_BYTES = 8 * 1024 * 1024;

type Result = Omit<HostAnswer, "node">;

export interface HostAnswersOptions {
  readonly nodeId: number;
  readonly nodeName: string;
  readonly processId: number;
  /** corosync.conf */
  readonly confFile: string;
  /** Folder of the secrets, if not the default one. */
  readonly secretsFolder?: string;
  /** Logs what was changed on this host. */
  readonly say: (text: string) => void;
}

async function configure(text: string, { confFile, say }: HostAnswersOptions): Promise<Result> {
  const wrong = readConfig(text, confFile).problems.find((p) => p.severity === "error");
  if (wrong !== undefined) return { ok: false, text: `${confFile}:${wrong.line}: ${wrong.text}` };
  const failure = await inBackground("writeNamedFile", confFile, encodeText(text), CONF_MODE);
  if (failure !== undefined) return { ok: false, text: failure.text };
  say(`${confFile} was replaced by an administrator on another host`);
  return { ok: true, text: "" };
}

async function confText(confFile: string): Promise<string> {
  const text = await inBackground("readTextFile", confFile, inputs.corosyncConf);
  if (text === undefined) throw new Error(`${confFile} does not exist`);
  return text;
}

/** Starts a program that stops the cluster, and so also this manager. */
function leave({ say }: HostAnswersOptions): Result {
  say("This node leaves the cluster, because an administrator on another host removed it");
  void startBackground([...selfCommand(), "remove", "--this-host", "--force"]);
  return { ok: true, text: "" };
}

/** Runs the tool that knows this host's services. */
async function followDevice({ say }: HostAnswersOptions): Promise<Result> {
  const argv = [...selfCommand(), "qdevice", "--this-host"];
  const { exit, stdout, stderr } = await runProgram({ argv, timeoutMs: SERVICE_MS }).done;
  if (exit !== 0) return { ok: false, text: stderr.trim() || "its services cannot be changed" };
  say(`${stdout.trim()}, as an administrator on another host asked`);
  return { ok: true, text: "" };
}

/** A task can restart the cluster, which must not inherit the settings that this manager was started with. */
async function setUp(task: string, { confFile, say }: HostAnswersOptions): Promise<Result> {
  const read = readSetupTask(task);
  if (typeof read === "string") return { ok: false, text: read };
  if (read.do === "nothing") return { ok: true, text: "" };
  if (read.do !== "sbd-facts") say(`An administrator on another host asks for the task ${read.do}`);
  const argv = [...selfCommand(), "join", "--task"];
  const env = {
    PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/usr/bin:/sbin:/bin`.replace(/^:/, ""),
    HOME: "/root",
    ...(confFile !== DEFAULT_CONF_PATH && { COROSYNC_MAIN_CONFIG_FILE: confFile }),
  };
  const done = await runProgram({ argv, env, stdin: task, timeoutMs: SERVICE_MS }).done;
  if (done.exit === 0) return { ok: true, text: done.stdout };
  return { ok: false, text: done.stderr.trim() || `the task ${read.do} has not ended in time` };
}

/** Runs crm_report and returns the contents of the folder that it writes. */
async function report({ from, to, secrets }: HostQuestion & { ask: "report" }): Promise<Result> {
  const folder = await inBackground("makeTemporaryFolder", join(tmpdir(), "host-report-"));
  try {
    const masks = secrets.flatMap((pattern) => ["-p", pattern]);
    const times = ["-f", `@${from}`, "-t", `@${to}`];
    const target = join(folder, "report");
    const argv = [...selfCommand(), "crm_report", "-S", "-d", ...times, ...masks, target];
    const done = await runProgram({ argv, timeoutMs: REPORT_MS }).done;
    if (done.exit !== 0) return { ok: false, text: done.stderr.trim() || "crm_report failed" };
    const text = await inBackground("readReport", target);
    return text.length > ANSWER_BYTES
      ? { ok: false, text: "its logs are too large for the ring: choose a shorter period" }
      : { ok: true, text };
  } finally {
    await inBackground("removeFolder", folder);
  }
}

/** Runs `quorate history`, because reading a long history would keep the manager busy. */
async function history({
  spans,
  limit,
  kinds = [],
}: HostQuestion & { ask: "history" }): Promise<Result> {
  const times = spans.map(({ from, to }) => `${from}-${to}`).join(",");
  const options = ["--output-as=raw", `--spans=${times}`, `--number=${limit}`];
  // A newer release can ask for kinds that are not recorded here.
  const known = ENTRY_KINDS.filter((kind) => kinds.includes(kind));
  const argv = [...selfCommand(), "history", ...options, ...known.map((kind) => `--kind=${kind}`)];
  const { exit, stdout, stderr } = await runProgram({ argv, timeoutMs: HISTORY_MS }).done;
  if (exit !== 0) return { ok: false, text: stderr.trim() || "its history cannot be read" };
  return stdout.length > ANSWER_BYTES
    ? { ok: false, text: "its history is too large for the ring: choose a shorter period" }
    : { ok: true, text: stdout };
}

/** Shared by all who ask meanwhile, so that a disk that hangs holds only one process. */
let standbyRun: Promise<Result> | undefined;

/** Runs `quorate check`, because the files of services can be on storage that hangs. */
async function standby(): Promise<Result> {
  const argv = [...selfCommand(), "check", "--this-host"];
  const options = { argv, timeoutMs: STANDBY_MS, outputBytes: ANSWER_BYTES };
  const { exit, stdout, stderr, timedOut } = await runProgram(options).done;
  standbyRun = undefined;
  if (exit === 0) return { ok: true, text: stdout };
  return { ok: false, text: timedOut ? "a file, an agent or a device hangs" : stderr.trim() };
}

const isAboutChange = (question: HostQuestion): question is ChangeQuestion =>
  ["change", "handshake", "stage", "apply", "drop", "forget"].includes(question.ask);

async function answer(
  ipc: IpcTransport,
  question: HostQuestion,
  { changes, secrets }: { readonly changes: RingChanges; readonly secrets: SecretChanges },
  options: HostAnswersOptions,
): Promise<Result> {
  if (!(await isRingEncrypted(ipc))) return { ok: false, text: "its ring is not encrypted" };
  if (isAboutChange(question)) return { ok: true, text: await changes.answer(question) };
  switch (question.ask) {
    case "configuration":
      return { ok: true, text: await confText(options.confFile) };
    case "history":
      return await history(question);
    case "configure":
      return await configure(question.text, options);
    case "device":
      return await followDevice(options);
    case "setup":
      return await setUp(question.task, options);
    case "leave":
      return leave(options);
    case "secret":
      return await secrets.answer(question);
    case "report":
      return await report(question);
    case "log-search":
      return await searchLog(searchOn(options.nodeName, question));
    case "evidence": {
      const found = await evidenceHere(question.wanted);
      return { ok: Boolean(found), text: JSON.stringify(found ?? null) };
    }
    case "service":
      return { ok: true, text: JSON.stringify(await serviceFacts(question)) };
    case "standby":
      standbyRun ??= standby();
      return await standbyRun;
    case "standby-result": {
      const why = await inBackground("writeStandbyResult", STANDBY_RESULT_FILE, question.result);
      return { ok: why === undefined, text: why ?? "" };
    }
    case "health": {
      const { confFile, secretsFolder } = options;
      const found = await hostHealth(ipc, question, {
        version: VERSION,
        confFile,
        read: (...asked) => inBackground("healthFiles", ...asked, secretsFolder),
      });
      return { ok: true, text: JSON.stringify(found) };
    }
  }
}

/** Answers requests until it is closed. Returns undefined if the ring does not let us join, since then nobody can ask. */
export async function answerHosts(
  ipc: IpcTransport,
  options: HostAnswersOptions,
): Promise<{ close(): void } | undefined> {
  try {
    const cpg = await connectCpg(ipc);
    const [changes, watch] = [new RingChanges(ipc, options), new ChangeWatch(options)];
    const parts = { changes, secrets: new SecretChanges(options.secretsFolder, options.say) };
    const last: Record<"step" | "secret", Promise<unknown>> = {
      step: Promise.resolve(),
      secret: Promise.resolve(),
    };
    let nodes: ReadonlySet<number> = new Set();
    const answerAfter = (kind: keyof typeof last, question: HostQuestion): Promise<Result> => {
      const answered = last[kind].then(() => answer(ipc, question, parts, options));
      last[kind] = answered.catch(() => {});
      return answered;
    };
    const answerInTurn = (question: HostQuestion): Promise<Result> => {
      // A slow host must have stored a value before it takes that back.
      if (question.ask === "secret") return answerAfter("secret", question);
      if (!isAboutChange(question)) return answer(ipc, question, parts, options);
      if (question.ask === "stage") watch.hurry();
      else watch.postpone();
      // A node that says that it has no note must never get one from an earlier question.
      return answerAfter("step", question);
    };
    cpg.onEvent = (event) => {
      if (event.event === "configuration") {
        if (event.members.some(({ nodeId }) => !nodes.has(nodeId))) watch.hurry();
        nodes = new Set(event.members.map(({ nodeId }) => nodeId));
      }
      if (event.event !== "deliver") return;
      const message = decodeHostMessage(event.data);
      if (message === undefined || "answer" in message) return;
      const { id, to } = message;
      const isMeant =
        to === undefined ? event.nodeId !== options.nodeId : to.includes(options.nodeName);
      if (!isMeant) return;
      const answered =
        "refusal" in message
          ? Promise.resolve({ ok: false, text: message.refusal, isUnknown: true })
          : answerInTurn(message.question);
      void answered
        .catch((error: unknown) => ({ ok: false, text: messageOf(error) }))
        .then((result) => {
          const data = encodeHostMessage({ id, answer: { node: options.nodeName, ...result } });
          return cpg.multicast(data, sleepMs);
        })
        // If the ring has gone in the meantime, nobody is waiting for the answer.
        .catch(() => {});
    };
    await withRetries(() => cpg.join(HOSTS_GROUP, options.processId), sleepMs);
    return {
      close: () => {
        for (const part of [watch, changes, cpg]) part.close();
      },
    };
  } catch {
    return undefined;
  }
}
