/** How a CIB shows that `quorate adopt` has not finished. The manager and `quorate check` warn of it. */

import { idOf, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "./document.ts";

export const PAUSE_ID = "quorate-adopt";
/** Returns whether a CIB has the record of a change, even if somebody has ended the pause since. */
export function hasRecord(root: XmlElement): boolean {
  return sectionOf(root, "crm_config")?.children.some((set) => idOf(set) === PAUSE_ID) === true;
}

export const ADOPT_LOG_FILE = "/var/log/quorate-adopt.log";

/** For whoever finds the record of a change. Its direction is not in the record, and only all nodes together can end it. */
export const UNFINISHED = {
  what: "quorate adopt has not finished",
  why:
    "It has put the services into maintenance, at first with fencing off, and only its end turns both back. " +
    `It continues by itself when all nodes are up, and ${ADOPT_LOG_FILE} says what it waits for. ` +
    "If it does not, run `quorate adopt` on every node, or `quorate adopt --back` for the originals.",
} as const;
