/** What the controller holds back, and why the status is stale, as crm_mon shows it. Nothing is printed if there is neither. */
import type { XmlElement } from "../../base/xml/node.ts";
import { type Hold, holdAdvice, holdText, isSetAside, isStale, kindOf } from "../status/holds.ts";
import type { FencingSection } from "./fencing.ts";
import { statusElement } from "./status-attributes.ts";

type FormatTime = Parameters<typeof holdText>[1];

export function holdSections(holds: readonly Hold[], time: FormatTime): readonly FencingSection[] {
  const linesOf = (hold: Hold): readonly string[] => {
    const advice = holdAdvice(hold);
    return [holdText(hold, time), ...(advice === undefined ? [] : [`to change this, ${advice}`])];
  };
  const turns = holds.filter((hold) => kindOf(hold).affects === "turns");
  const waits = holds.filter((one) => !isStale(one) && !isSetAside(one) && !turns.includes(one));
  return [
    { title: "Stale Status", lines: holds.filter(isStale).flatMap(linesOf) },
    { title: "Held Back", lines: waits.flatMap(linesOf) },
    { title: "Set Aside", lines: holds.filter(isSetAside).flatMap(linesOf) },
    { title: "Maintenance Turns", lines: turns.flatMap(linesOf) },
  ].filter(({ lines }) => lines.length > 0);
}

export function holdsXml(holds: readonly Hold[], time: FormatTime): readonly XmlElement[] {
  const holdXml = (hold: Hold): XmlElement =>
    statusElement("hold", {
      reason: hold.reason,
      stale: String(isStale(hold)),
      nodes: hold.nodes.join(" "),
      resources: hold.resources?.join(" "),
      until: hold.until === undefined ? undefined : time(hold.until),
      text: holdText(hold, time),
    });
  return holds.length === 0 ? [] : [statusElement("holds", {}, holds.map(holdXml))];
}
