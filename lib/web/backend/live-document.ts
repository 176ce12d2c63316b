/** Reads the cluster's CIB once, and leaves no connection open. */
import type { Session } from "../../cli/tool.ts";
import { openCib } from "../../client/cib-source.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";

/** Returns the whole CIB, as far as the session's user can read it. */
export async function liveDocument(session: Session): Promise<CibDoc> {
  const source = await openCib(session, { readOnly: true });
  try {
    return await source.document();
  } finally {
    source.close();
  }
}
