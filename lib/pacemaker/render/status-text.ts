/** The status as crm_mon's text. */
import type { ClusterView } from "../view/cluster.ts";
import type { Display } from "../view/display.ts";
import { classicText, type FormatTime } from "./classic.ts";
import { currentText } from "./current.ts";

/** Returns the text for a view, in the form of this cluster's stack. */
export function clusterText(view: ClusterView, show: Display, formatTime: FormatTime): string {
  const text = view.form === "classic" ? classicText : currentText;
  return text(view, show, formatTime);
}
