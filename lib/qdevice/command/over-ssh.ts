/** `corosync-qdevice-net-certutil -Q`: all steps on the server and the nodes, over ssh. These hosts may have the originals. */
import { CrmError } from "../../base/error.ts";
import { shellQuote } from "../../base/shell-quote.ts";
import type { Session } from "../../cli/tool.ts";
import {
  AUTHORITY_FILE,
  clusterFile,
  KEY_FILE,
  NODE_CERTIFICATES,
  REQUEST_FILE,
  SERVER_CERTIFICATES,
} from "../server/certificate-paths.ts";
import { EXIT_ARGUMENT, EXIT_FAILED } from "./arguments.ts";

const SERVER_TOOL = "corosync-qnetd-certutil";
const NODE_TOOL = "corosync-qdevice-net-certutil";
const STEP_MS = 120_000;

/** Returns the lines to print. */
export async function certifyOverSsh(
  session: Session,
  cluster: string,
  [server, first, ...others]: readonly string[],
): Promise<readonly string[]> {
  if (server === undefined) throw new CrmError("No QNetd server address provided.", EXIT_ARGUMENT);
  if (first === undefined) throw new CrmError("No node address provided.", EXIT_ARGUMENT);
  const on = async (host: string, line: string, stdin = ""): Promise<string> => {
    const argv = ["ssh", "-o", "BatchMode=yes", "-l", "root", "--", host, line];
    const { exit, stdout, stderr } = await session.runProgram(argv, { stdin, timeoutMs: STEP_MS });
    if (exit === 0) return stdout;
    throw new CrmError(`${host}: ${stderr.trim() || `ssh ended with ${exit}`}`, EXIT_FAILED);
  };
  const fetch = (host: string, folder: string, name: string) =>
    on(host, `base64 ${shellQuote(`${folder}/${name}`)}`);
  const withFile = (host: string, line: string, content: string) =>
    on(
      host,
      `f=$(mktemp) && trap 'rm -f "$f"' EXIT && base64 -d > "$f" && ${line} -c "$f"`,
      content,
    );
  const [atServer, atNode] = [SERVER_CERTIFICATES.database, NODE_CERTIFICATES.database];
  const name = `-n ${shellQuote(cluster)}`;
  const nodes = [first, ...others];
  for (const node of nodes) {
    const refusal = `echo 'already has a database; delete ${atNode} first' >&2; exit 1`;
    await on(node, `if ls ${atNode}/cert[89].db > /dev/null 2>&1; then ${refusal}; fi`);
  }
  // Other clusters may use the server's authority already.
  await on(server, `test -f ${atServer}/${AUTHORITY_FILE} || ${SERVER_TOOL} -i`);
  const authority = await fetch(server, atServer, AUTHORITY_FILE);
  for (const node of nodes) await withFile(node, `${NODE_TOOL} -i`, authority);
  await on(first, `${NODE_TOOL} -r ${name}`);
  await withFile(server, `${SERVER_TOOL} -s ${name}`, await fetch(first, atNode, REQUEST_FILE));
  await withFile(first, `${NODE_TOOL} -M`, await fetch(server, atServer, clusterFile(cluster)));
  const key = await fetch(first, atNode, KEY_FILE);
  for (const node of others) await withFile(node, `${NODE_TOOL} -m`, key);
  return nodes.map((node) => `${node} has the certificate of ${cluster}`);
}
