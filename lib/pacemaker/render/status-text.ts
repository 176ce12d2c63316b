/**
 * The status as crm_mon's text. The manager makes it for requests that need nothing else: it has the CIB, and its code has run before,
 * while a tool that has just started takes longer for this than for all the rest of its work.
 */
import type { Instant } from "../../base/time/instant.ts";
import { child, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { cibDoc } from "../cib/document.ts";
import { readStatus } from "../status/status.ts";
import type { ClusterView } from "../view/cluster.ts";
import { clusterView } from "../view/cluster-builder.ts";
import { type Display, parseDisplay } from "../view/display.ts";
import { markTime } from "../view/time-marks.ts";
import { classicText, type FormatTime } from "./classic.ts";
import { currentText } from "./current.ts";

/** Returns the text for a view, in the form of this cluster's stack. */
export function clusterText(view: ClusterView, show: Display, formatTime: FormatTime): string {
  const text = view.form === "classic" ? classicText : currentText;
  return text(view, show, formatTime);
}

/** Histories of resources in a status for which the text takes a few milliseconds at most, so that the manager is not held up. */
const SMALL_HISTORY = 300;

function isSmall(root: XmlElement): boolean {
  const status = child(root, "status");
  let histories = 0;
  for (const state of status?.children ?? []) {
    for (const lrm of childrenOf(state, "lrm")) {
      histories += child(lrm, "lrm_resources")?.children.length ?? 0;
    }
  }
  return histories <= SMALL_HISTORY;
}

/**
 * Returns the text for a reader in another process; undefined if the reader has to make it itself, as the cluster is large or the settings
 * are those of another version.
 * @param root the CIB as the reader may see it
 * @param settings `displayJson`
 */
export function textForReader(
  root: XmlElement,
  now: Instant,
  settings: string,
): string | undefined {
  const show = parseDisplay(settings);
  if (show === undefined || !isSmall(root)) return undefined;
  return clusterText(clusterView(readStatus(cibDoc(root), now)), show, markTime);
}
