/** Reads the cluster to be rehearsed: the running one, or files; and a change to it. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { type InputKind, inputs, wrongFileText } from "../../base/input-kinds.ts";
import { decodeText, withoutKeptBytes } from "../../base/text-bytes.ts";
import { XmlError } from "../../base/xml/error.ts";
import { type ClusterFacts, primitivesOf } from "../../check/facts.ts";
import type { Session } from "../../cli/tool.ts";
import { openCib } from "../../client/cib-source.ts";
import { DEFAULT_CONF_PATH } from "../../corosync/conf/path.ts";
import { loadText } from "../../crm/load.ts";
import { deleteObjects } from "../../crm/references.ts";
import { type CibDoc, cibDoc } from "../../pacemaker/cib/document.ts";
import { emptyCib } from "../../pacemaker/cib/empty.ts";
import { rehearsedCluster } from "../../rehearse/cluster.ts";
import type { AdviceFacts } from "../../rehearse/lines.ts";
import { parseTakes } from "../../rehearse/past.ts";
import { ringConfig } from "../../rehearse/ring.ts";
import { clusterFacts } from "../check.ts";
import { pastOperations } from "../history/latest.ts";
import { clusterInstant } from "../local-time.ts";
import { HostAgents } from "../shell/agent-port.ts";

/** The files that describe a cluster; without any, it is the one that runs on this host. */
export interface ClusterFiles {
  /** A CIB, or the text of `crm configure show`. */
  readonly cib: string | undefined;
  readonly conf: string | undefined;
  /** How long services take according to the user: "db=65s", "db.stop=90s". */
  readonly takes: readonly string[];
}

/** A cluster as it is, and as a change would make it. */
export interface LoadedClusters {
  readonly now: AdviceFacts;
  readonly changed: AdviceFacts | undefined;
}

async function readText(session: Session, file: string, kind: InputKind): Promise<string> {
  if (!session.exists(file)) throw new CrmError(`${file} does not exist`, Exit.noInput);
  return decodeText(await session.readFile(file, kind));
}

/** True if a file has XML, and not lines of crm configure. */
async function isXmlFile(session: Session, file: string): Promise<boolean> {
  try {
    return /^\s*</.test((await readText(session, file, inputs.xml)).slice(0, 1000));
  } catch (error) {
    if (error instanceof XmlError && error.reason === wrongFileText(inputs.xml)) return false;
    throw error;
  }
}

/** `delete ID ...`, perhaps as a command for the terminal. */
const DELETION = /^[ \t]*(?:crm configure )?delete +(.+)$/gm;

/**
 * Applies the lines of a file to a configuration, as `crm configure load update` does. Lines can also be whole commands, as in advice:
 * `crm configure delete ID`. @throws CrmError if a line is wrong
 */
async function withLines(session: Session, { root }: CibDoc, file: string): Promise<CibDoc> {
  const port = new HostAgents(session);
  const text = withoutKeptBytes(await readText(session, file, inputs.text));
  const deleted = [...text.matchAll(DELETION)].flatMap(([, ids = ""]) => ids.trim().split(/\s+/));
  const { root: start, messages, ok } = deleteObjects(root, deleted);
  // Empty lines keep the numbers of the others.
  const rest = text.replace(DELETION, "").replace(/^([ \t]*)crm configure /gm, "$1");
  const loaded = loadText(start, rest, (type) => port.providersOf(type), true);
  const errors = [...(ok ? [] : messages), ...loaded.messages].filter(
    ({ level }) => level === "error",
  );
  if (errors.length === 0) return cibDoc(loaded.root);
  const texts = errors.map(
    ({ line, text }) => `${file}:${line === undefined ? "" : `${line}:`} ${text}`,
  );
  throw new CrmError(texts.join("\n"), Exit.dataError);
}

async function readCib(session: Session, file: string | undefined): Promise<CibDoc> {
  const isXml = file === undefined || (await isXmlFile(session, file));
  if (!isXml) return withLines(session, emptyCib(), file);
  const source = await openCib(session, { file, readOnly: true });
  return source.document().finally(() => source.close());
}

/** @throws CrmError if it is not about a service, or has no valid time */
function takesOf(
  texts: readonly string[],
  { status }: ClusterFacts,
): Readonly<Record<string, number>> {
  const known = new Set(status.cib.resources.flatMap(primitivesOf).map(({ id }) => id));
  const entries = texts.map((text) => {
    const found = parseTakes(text);
    if (found !== undefined && known.has(found[0].split(" ")[0] ?? "")) return found;
    throw new CrmError(`--takes needs SERVICE=TIME, for example db=65s, not '${text}'`, Exit.usage);
  });
  return Object.fromEntries(entries);
}

/** Reads the running cluster, or files. @param change a file with lines of crm configure @throws CrmError */
export async function loadClusters(
  session: Session,
  files: ClusterFiles,
  change: string | undefined,
): Promise<LoadedClusters> {
  const doc = await readCib(session, files.cib);
  const isLive = files.cib === undefined;
  const path =
    files.conf ?? (isLive && session.exists(DEFAULT_CONF_PATH) ? DEFAULT_CONF_PATH : undefined);
  const config =
    path === undefined
      ? undefined
      : ringConfig(await readText(session, path, inputs.corosyncConf), path);
  const known = isLive ? await pastOperations(session) : {};
  const now = clusterInstant(session);
  const load = async (one: CibDoc): Promise<AdviceFacts> => {
    const facts = await clusterFacts(session, one);
    const { agents } = facts;
    const takes = takesOf(files.takes, facts);
    return {
      facts,
      config,
      cluster: rehearsedCluster(one, { config, agents, takes, now, ...known }),
    };
  };
  const changed = change === undefined ? undefined : await withLines(session, doc, change);
  return { now: await load(doc), changed: changed && (await load(changed)) };
}
