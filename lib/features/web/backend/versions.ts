/** Versions of the configuration for the page, and their differences. Secrets are masked. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { CibDoc } from "../../../pacemaker/cib/document.ts";
import { differenceInWords } from "../../../pacemaker/history/changes.ts";
import { versionName } from "../../../pacemaker/history/versions.ts";
import { configurationText, differenceText } from "../../../tools/history/configurations.ts";
import { History } from "../../../tools/history/history.ts";
import { differenceLines } from "../difference.ts";
import { deedText, isByHand } from "../history/by-hand.ts";
import type { EventDetail, VersionChange, VersionRow, VersionText } from "../history/schemas.ts";
import { historyFor } from "./history-access.ts";
import { textIn } from "./query.ts";
import type { RouteContext, RouteHandler } from "./route-handler.ts";

const MOST_VERSIONS = 200;
/** Longer differences help nobody, and the whole versions can be compared in the shell. */
const MOST_LINES = 400;

function changeBetween(before: CibDoc, after: CibDoc): VersionChange {
  const text = differenceText(before, after).trimEnd();
  const all = text === "" ? [] : text.split("\n");
  const rest = all.length - MOST_LINES;
  const shown = rest > 0 ? [...all.slice(0, MOST_LINES), ` … and ${rest} more lines`] : all;
  return {
    before: versionName(before),
    after: versionName(after),
    lines: differenceLines(shown),
    words: differenceInWords(before.root, after.root).slice(0, MOST_LINES),
  };
}

/** Returns what changed between two versions, or why that cannot be shown. For users who can read the history. */
export async function versionChange(
  { own }: RouteContext,
  before: string,
  after: string,
): Promise<Pick<EventDetail, "change" | "trouble">> {
  try {
    const history = await History.open(own, undefined);
    const [old, changed] = [await history.version(before), await history.version(after)];
    return {
      change: changeBetween(await history.shown(old.doc), await history.shown(changed.doc)),
    };
  } catch (error) {
    if (error instanceof CrmError) return { trouble: error.message };
    throw error;
  }
}

export const answerDifference: RouteHandler = async (context) => {
  const store = await historyFor(context);
  const { request, own } = context;
  const [from, to] = [textIn(request, "from"), textIn(request, "to")];
  if (from === undefined) throw new CrmError("from must be a version, such as 0.47", Exit.usage);
  const history = await History.open(own, undefined);
  const before = (await history.version(from)).doc;
  const after = to === undefined ? await store.configuration() : (await history.version(to)).doc;
  if (after === undefined) throw new CrmError("the present configuration is not known");
  return {
    status: 200,
    body: JSON.stringify(changeBetween(await history.shown(before), await history.shown(after))),
  };
};

export const answerVersion: RouteHandler = async (context) => {
  await historyFor(context);
  const { request, own } = context;
  const history = await History.open(own, undefined);
  const { entry, doc } = await history.version(request.names["version"] ?? "");
  const { version, at, user, client, node } = entry;
  const text = configurationText(await history.shown(doc), false);
  const answer: VersionText = { version, at, user, client, node, text };
  return { status: 200, body: JSON.stringify(answer) };
};

export const answerVersions: RouteHandler = async (context) => {
  const store = await historyFor(context);
  const history = await History.open(context.own, undefined);
  const { entries } = await history.find({ kinds: ["configuration"] }, MOST_VERSIONS);
  const { nodeName } = (await store.current()).chronology;
  const rows = entries.filter(isByHand).map(
    (entry): VersionRow => ({
      version: entry.version,
      at: entry.at,
      text: `${entry.user || "somebody"} ${deedText(entry, nodeName)}`,
    }),
  );
  return { status: 200, body: JSON.stringify(rows.reverse()) };
};
