/** The nodes of corosync.conf, and the ways to them: the ring where it is up and encrypted, and otherwise ssh. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { listText } from "../../base/list-text.ts";
import type { Session } from "../../cli/tool.ts";
import { currentCib } from "../../client/cib-source.ts";
import { askHostsIfPossible } from "../../client/host-exchange.ts";
import { nameOfNode } from "../../corosync/conf/links.ts";
import type { ProgramResult } from "../../crm/ports.ts";
import type { Conduct } from "../../crm/setup-port.ts";
import { configOf } from "../../join/command/node-changes.ts";
import { readConf } from "../../join/command/ring-configuration.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { interfaceAddresses } from "../../runtime/ffi/interfaces.ts";
import { clusterInstant } from "../../tools/host/local-time.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import type { SetupTask } from "../../wire/setup-task.ts";
import { type Login, LoginDenied, loginOf, NOT_FOUND, NoLogin, type Ssh } from "./ssh.ts";
import { doTask } from "./tasks.ts";

/** Longer than a manager waits for a task. */
const TASK_MS = 35_000;
/** An older manager does not answer at all, and is then reached with ssh. */
const PROBE_MS = 5000;
const TASK_LINE = "quorate join --task";

/** What the commands work with. */
export interface Setup extends Conduct {
  readonly session: Session;
  readonly ssh: Ssh;
}

export interface NamedNode {
  readonly name: string;
  /** The names and addresses that corosync.conf has for it. */
  readonly words: readonly string[];
  readonly isHere: boolean;
}

/** Returns the status; undefined if the manager on this host does not run. */
export async function statusHere(session: Session): Promise<ClusterStatus | undefined> {
  try {
    return readStatus(await currentCib(session), clusterInstant(session));
  } catch (error) {
    if (error instanceof IpcError) return undefined;
    throw error;
  }
}

/** Returns the nodes of corosync.conf, or without a list there those of the running cluster. @throws CrmError */
async function allNodes(session: Session): Promise<readonly NamedNode[]> {
  const config = configOf(await readConf(session));
  const members = (await statusHere(session))?.nodes.filter(({ isRemote }) => !isRemote) ?? [];
  const own = [session.hostName, ...interfaceAddresses().map(({ address }) => address)];
  const listed = config.nodes.map((node) => {
    const name = members.find(({ id }) => id === String(node.nodeId))?.name ?? nameOfNode(node);
    return { name, words: [name, ...node.links.flatMap((link) => link ?? [])] };
  });
  const found = listed.length > 0 ? listed : members.map(({ name }) => ({ name, words: [name] }));
  if (found.length === 0) {
    const text = `${config.file} has no nodelist, so the nodes are only known while the cluster runs here`;
    throw new CrmError(text, Exit.noHost);
  }
  const here =
    found.find(({ words }) => words.some((word) => own.includes(word))) ??
    found.find(({ name }) => name.split(".")[0] === session.hostName.split(".")[0]);
  return found.map((node) => ({ ...node, isHere: node === here }));
}

/** Returns the nodes with these names or addresses; all if there are none. @throws CrmError */
export async function nodesNamed(
  session: Session,
  words: readonly string[] = [],
): Promise<readonly NamedNode[]> {
  const all = await allNodes(session);
  const unknown = words.find((word) => !all.some((node) => node.words.includes(word)));
  if (unknown !== undefined) {
    throw new CrmError(
      `there is no node ${unknown}; the cluster has ${namesText(all)}`,
      Exit.noHost,
    );
  }
  return all.filter((node) => words.length === 0 || node.words.some((one) => words.includes(one)));
}

export const namesText = (nodes: readonly NamedNode[]): string =>
  listText(nodes.map(({ name }) => name));

/** Returns a login that works: root or the user of sudo, at the node's name or one of its addresses. @throws NoLogin */
export async function loginTo({ session, ssh }: Setup, node: NamedNode): Promise<Login> {
  let first: unknown;
  for (const user of new Set(["root", session.env["SUDO_USER"] ?? "root"])) {
    for (const host of new Set(node.words)) {
      const login = loginOf(`${user}@${host}`);
      try {
        await ssh.must(login, "true");
        return login;
      } catch (error) {
        if (!(error instanceof CrmError)) throw error;
        first ??= error.message;
        // Its other addresses would only ask for the password again.
        if (error instanceof LoginDenied) break;
      }
    }
  }
  throw new NoLogin(`${node.name} cannot be reached: ${first}`, Exit.unavailable);
}

/** Runs a shell command on a node. @throws NoLogin */
export async function runOn(
  setup: Setup,
  node: NamedNode,
  line: string,
  stdin = "",
): Promise<ProgramResult> {
  if (!node.isHere) return await setup.ssh.run(await loginTo(setup, node), line, stdin);
  const { exit, stdout, stderr } = await setup.session.runProgram(["sh", "-c", line], { stdin });
  return { exit, out: stdout, err: stderr };
}

/** Returns the answer of a host that need not be a node. @throws CrmError */
export async function askThroughSsh(setup: Setup, login: Login, task: SetupTask): Promise<string> {
  const ask = (one: SetupTask): Promise<ProgramResult> =>
    setup.ssh.run(login, TASK_LINE, JSON.stringify(one));
  const { exit, out, err } = await ask(task);
  if (exit === 0) {
    setup.session.warn(err);
    return out;
  }
  // A release without --task ends as a task with wrong arguments does, but also when it is to do nothing.
  const isOther =
    exit === NOT_FOUND || (exit === Exit.usage && (await ask({ do: "nothing" })).exit !== 0);
  const why = isOther
    ? "install this version of Quorate there"
    : err.trim().replace(/^quorate join: /m, "");
  throw new CrmError(`${login.host}: ${why}`);
}

/** Returns the answers of the nodes that the ring reaches, by name. */
export async function askOverRing(
  session: Session,
  nodes: readonly NamedNode[],
  task: SetupTask,
): Promise<ReadonlyMap<string, { readonly ok: boolean; readonly text: string }>> {
  if (nodes.length === 0) return new Map();
  const online = (await statusHere(session))?.nodes.filter((node) => node.online) ?? [];
  // Nodes that were not asked count as missing answers, and would be waited for.
  const names = online
    .map(({ name }) => name)
    .filter((name) => nodes.some((node) => node.name === name));
  if (names.length === 0) return new Map();
  const question = { ask: "setup", task: JSON.stringify(task) } as const;
  const { answers } = await askHostsIfPossible(
    session,
    question,
    names,
    task.do === "nothing" ? PROBE_MS : TASK_MS,
  );
  return new Map(answers.flatMap((one) => (one.isUnknown === true ? [] : [[one.node, one]])));
}

/** Returns what each node answers, or why it does not, in the order of the nodes. */
export async function askEach(
  setup: Setup,
  nodes: readonly NamedNode[],
  task: SetupTask,
): Promise<readonly (string | CrmError)[]> {
  const answers = await askOverRing(
    setup.session,
    nodes.filter(({ isHere }) => !isHere),
    task,
  );
  const ask = async (node: NamedNode): Promise<string> => {
    const answer = answers.get(node.name);
    if (answer?.ok === false) throw new CrmError(`${node.name}: ${answer.text}`);
    if (answer !== undefined) return answer.text;
    if (node.isHere) return await doTask(setup.session, task);
    return await askThroughSsh(setup, await loginTo(setup, node), task);
  };
  return await Promise.all(nodes.map((node) => orError(ask(node))));
}

/** Returns the result of some work, or its expected error. */
export function orError<T>(work: Promise<T>): Promise<T | CrmError> {
  return work.catch((error: unknown) => {
    if (error instanceof CrmError) return error;
    throw error;
  });
}

/** Returns the results. @param advice what to do otherwise @throws CrmError with all errors among them */
export function withoutErrors<T>(results: readonly (T | CrmError)[], advice = ""): readonly T[] {
  const errors = results.filter((one) => one instanceof CrmError);
  if (errors.length === 0) return results as readonly T[];
  throw new CrmError([...errors.map(({ message }) => message), advice].join("\n").trimEnd());
}

/** Like `askEach`. @throws CrmError unless all have done the task */
export async function askEvery(
  setup: Setup,
  nodes: readonly NamedNode[],
  task: SetupTask,
): Promise<readonly string[]> {
  return withoutErrors(await askEach(setup, nodes, task));
}
