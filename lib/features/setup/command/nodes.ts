/** The nodes of corosync.conf, and the ways to them: the ring where it is up and encrypted, and otherwise ssh. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { Session } from "../../../cli/tool.ts";
import { askHostsIfPossible } from "../../../client/host-exchange.ts";
import type { ProgramResult } from "../../../crm/ports.ts";
import type { Conduct } from "../../../crm/setup-port.ts";
import { type NamedNode, orError, statusHere } from "../../../host/named-nodes.ts";
import type { SetupTask } from "../../../wire/setup-task.ts";
import { type Login, LoginDenied, loginOf, NOT_FOUND, NoLogin, type Ssh } from "./ssh.ts";
import { doTask } from "./tasks.ts";

/** Longer than a manager waits for a task. */
const TASK_MS = 35_000;
/** A node whose manager hangs is reached with ssh after this time. */
const PROBE_MS = 5000;
const TASK_LINE = "quorate join --task";

/** What the commands work with. */
export interface Setup extends Conduct {
  readonly session: Session;
  readonly ssh: Ssh;
}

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
  const { exit, out, err } = await setup.ssh.run(login, TASK_LINE, JSON.stringify(task));
  if (exit === 0) {
    setup.session.warn(err);
    return out;
  }
  const why =
    exit === NOT_FOUND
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
  return new Map(answers.map((one) => [one.node, one]));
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
