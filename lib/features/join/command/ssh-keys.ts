/** The keys with which root logs in from one node to another. A node's line in authorized_keys has its name, so that it can be taken away again. */
import { CrmError } from "../../../base/error.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { encodeText } from "../../../base/text-bytes.ts";
import type { Session } from "../../../cli/tool.ts";
import { makeFolder, readTextFile, writeNamedFile } from "../../../runtime/disk.ts";

const FOLDER = "/root/.ssh";
const AUTHORIZED = `${FOLDER}/authorized_keys`;
const NEW_KEY = `${FOLDER}/id_ed25519`;
const KEYS = [NEW_KEY, `${FOLDER}/id_ecdsa`, `${FOLDER}/id_rsa`];
const MARK = " crm-cluster:";

/** Returns root's public key, which is made if there is none. @throws CrmError */
export async function ownKey(session: Session): Promise<string> {
  let path = KEYS.find((one) => session.exists(one));
  if (path === undefined) {
    path = NEW_KEY;
    makeFolder(FOLDER, 0o700);
    const argv = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path];
    const { exit, stderr } = await session.runProgram(argv);
    if (exit !== 0) throw new CrmError(`no key for ssh could be made: ${stderr.trim()}`);
  }
  const text = readTextFile(`${path}.pub`, inputs.settings);
  if (text === undefined) throw new CrmError(`${path}.pub is missing; "ssh-keygen -y" prints it`);
  return text.trim().split(" ").slice(0, 2).join(" ");
}

/** Returns whether the file has changed. */
function changeLines(change: (lines: readonly string[]) => readonly string[]): boolean {
  const before = readTextFile(AUTHORIZED, inputs.settings)?.replace(/\n$/, "");
  const lines = before ? before.split("\n") : [];
  const after = change(lines);
  if (after.join("\n") === lines.join("\n")) return false;
  makeFolder(FOLDER, 0o700);
  const text = after.map((line) => `${line}\n`).join("");
  const failure = writeNamedFile(AUTHORIZED, encodeText(text), 0o600);
  if (failure !== undefined) throw new CrmError(failure.text);
  return true;
}

/** Lets root of a node log in here. @throws CrmError */
export function trustNode(node: string, key: string): void {
  if (!/^[\w@.-]+ [\w+/=]+$/.test(key) || !/^[\w.-]+$/.test(node)) {
    throw new CrmError("the other node has sent something that is no key for ssh");
  }
  const mark = `${MARK}${node}`;
  changeLines((lines) => [...lines.filter((line) => !line.endsWith(mark)), `${key}${mark}`]);
}

/** Takes the key of a node away, or else those of all nodes. Returns whether there was one. @throws CrmError */
export function distrustNodes(node?: string): boolean {
  const isMeant = (line: string): boolean =>
    node === undefined ? line.includes(MARK) : line.endsWith(`${MARK}${node}`);
  return changeLines((lines) => lines.filter((line) => !isMeant(line)));
}
