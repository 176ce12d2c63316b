/** Fills in the names that completion needs from the cluster. */

import type { Candidate, Expected } from "../cli/complete.ts";
import type { Session } from "../cli/tool.ts";
import { openCib } from "../client/cib-source.ts";
import { listObjects, nodeNames } from "../crm/objects.ts";

/** How long a person who has pressed TAB would wait. */
const PATIENCE_MS = 500;

/** Returns the names that the running cluster knows; none if it does not answer in time. */
async function clusterNames(session: Session, kind: "nodes" | "resources") {
  const read = async () => {
    const cib = await openCib(session, { readOnly: true, timeoutMs: PATIENCE_MS });
    const { root } = await cib.document();
    cib.close();
    if (kind === "nodes") return nodeNames(root);
    return listObjects(root)
      .filter((object) => object.kind.section === "resources")
      .map((object) => object.id);
  };
  const late = session.sleep(PATIENCE_MS).then((): readonly string[] => []);
  return await Promise.race([read().catch((): readonly string[] => []), late]);
}

/** Returns the candidates that begin with the typed word, or "files" if the shell should offer files. */
export async function findCandidates(
  session: Session,
  { candidates, names, prefix }: Expected,
  typed: string,
): Promise<readonly Candidate[] | "files"> {
  if (names === "files") return "files";
  const known = names === undefined ? [] : await clusterNames(session, names);
  return [...candidates, ...known.map((name) => ({ word: `${prefix}${name}` }))].filter(
    ({ word }) => word.startsWith(typed),
  );
}
