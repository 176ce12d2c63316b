/** Queries the managers on other hosts over the ring, but only if it is encrypted, because of secrets and whole logs. */
import { CrmError } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import type { Session } from "../cli/tool.ts";
import {
  decodeHostMessage,
  encodeHostMessage,
  HOSTS_GROUP,
  type HostAnswer,
  type HostQuestion,
} from "../wire/host-exchange.ts";
import { IpcError, type IpcTransport } from "../wire/ipc/transport.ts";
import { connectCmap } from "./cmap.ts";
import { CorosyncError, withRetries } from "./corosync.ts";
import { connectCpg } from "./cpg.ts";

/** Like `askHosts`, but returns no answers and the reason if the ring cannot be used. */
export async function askHostsIfPossible(
  session: Session,
  question: HostQuestion,
  to?: readonly string[],
  timeoutMs?: number,
  restMs?: number,
): Promise<{ readonly answers: readonly HostAnswer[]; readonly reason?: string }> {
  try {
    return { answers: await askHosts(session, question, to, timeoutMs, restMs) };
  } catch (error) {
    const isExpected =
      error instanceof CrmError || error instanceof IpcError || error instanceof CorosyncError;
    if (!isExpected) throw error;
    return { answers: [], reason: error.message };
  }
}

const TIMEOUT_MS = 10_000;
const POLL_MS = 20;

/** The questions that are open or waiting, the oldest first. A process can be in the group of the hosts only once. */
const questions = new Set<{ readonly asker: string }>();

/** Runs `ask` once the earlier questions of this process have ended. */
async function inTurn<Result>(session: Session, ask: () => Promise<Result>): Promise<Result> {
  const mine = { asker: `${session.hostName} ${session.pid}` };
  const isFirst = (): boolean => [...questions].find(({ asker }) => asker === mine.asker) === mine;
  questions.add(mine);
  try {
    for (let left = TIMEOUT_MS; !isFirst(); left -= POLL_MS) {
      if (left <= 0)
        throw new CrmError("the hosts have not yet answered an earlier question", Exit.timeout);
      await session.sleep(POLL_MS);
    }
    return await ask();
  } finally {
    questions.delete(mine);
  }
}

/** Returns whether the ring's traffic is both encrypted and authenticated. */
export async function isRingEncrypted(ipc: IpcTransport): Promise<boolean> {
  const cmap = await connectCmap(ipc);
  try {
    const isSecured = (await cmap.getString("totem.secauth")) === "on";
    const fallback = isSecured ? "on" : "none";
    const cipher = (await cmap.getString("totem.crypto_cipher")) ?? fallback;
    const hash = (await cmap.getString("totem.crypto_hash")) ?? fallback;
    return cipher !== "none" && hash !== "none";
  } finally {
    cmap.close();
  }
}

/**
 * Sends a question to other hosts and returns the answers that arrive in time. A node that is known to have no manager is not waited for.
 * @param to names of the nodes to ask; all except this host by default
 * @param restMs how long the others can take after the first answer, so that nobody waits long for a host that hangs
 * @throws CrmError if the ring is not encrypted or an earlier question of this process does not end, IpcError if corosync is not running
 */
export async function askHosts(
  session: Session,
  question: HostQuestion,
  to?: readonly string[],
  timeoutMs = TIMEOUT_MS,
  restMs = timeoutMs,
): Promise<readonly HostAnswer[]> {
  if (!(await isRingEncrypted(session.ipc))) {
    const text =
      "the ring is not encrypted, so nothing was sent; see crypto_cipher and crypto_hash in corosync.conf";
    throw new CrmError(text, Exit.unimplemented);
  }
  return await inTurn(session, () => exchange(session, question, to, timeoutMs, restMs));
}

/** Returns the names that the nodelist gives to node ids, if it can be read. They only shorten a wait, so no question fails for them. */
async function listedNames(ipc: IpcTransport): Promise<ReadonlyMap<number, string>> {
  const cmap = await connectCmap(ipc);
  const listed = await cmap
    .listedNodes()
    .catch(() => [])
    .finally(() => cmap.close());
  return new Map([...listed].map(([id, { name, address }]) => [id, name ?? address]));
}

async function exchange(
  session: Session,
  question: HostQuestion,
  to: readonly string[] | undefined,
  timeoutMs: number,
  restMs: number,
): Promise<readonly HostAnswer[]> {
  const names = to === undefined ? new Map<number, string>() : await listedNames(session.ipc);
  const cpg = await connectCpg(session.ipc);
  const id = `${session.hostName}-${session.pid}-${session.now()}`;
  const answers = new Map<number, HostAnswer>();
  let hosts: ReadonlySet<number> | undefined;
  let onNews = (): void => {};
  try {
    const here = await cpg.localNodeId();
    const asksHere = to?.some((name) => name === session.hostName || name === names.get(here));
    cpg.onEvent = (event) => {
      if (event.event === "configuration") {
        // This process is a member too, and so is this host's manager.
        const others = event.members.filter((m) => m.nodeId !== here || m.pid !== session.pid);
        const isAsked = (nodeId: number) => asksHere || nodeId !== here;
        hosts = new Set(others.map((m) => m.nodeId).filter(isAsked));
      }
      if (event.event === "deliver") {
        const message = decodeHostMessage(event.data);
        if (message?.id === id && "answer" in message) answers.set(event.nodeId, message.answer);
      }
      onNews();
    };
    await withRetries(() => cpg.join(HOSTS_GROUP, session.pid), session.sleep);
    const waitUntil = async (isDone: () => boolean) => {
      const done = Promise.withResolvers<void>();
      onNews = () => void (isDone() && done.resolve());
      let rest = restMs;
      for (let left = timeoutMs; left > 0 && rest > 0 && !isDone(); left -= POLL_MS) {
        await Promise.race([session.sleep(POLL_MS), done.promise]);
        if (answers.size > 0) rest -= POLL_MS;
      }
    };
    await waitUntil(() => hosts !== undefined);
    const target = to === undefined ? {} : { to };
    await cpg.multicast(encodeHostMessage({ id, ...target, question }), session.sleep);
    const isAbsent = (name: string): boolean =>
      names.entries().some(([id, one]) => one === name && !hosts?.has(id) && !answers.has(id));
    const named = (): number => to?.filter((name) => !isAbsent(name)).length ?? Infinity;
    await waitUntil(() => answers.size >= Math.min(hosts?.size ?? 0, named()));
    return [...answers.values()];
  } finally {
    cpg.close();
  }
}
