/** Roles (RULES.md "Roles"). Their numbers define their order. */

import { attr, type XmlElement } from "../../base/xml/node.ts";

export const Role = { unknown: 0, stopped: 1, started: 2, unpromoted: 3, promoted: 4 } as const;

export type Role = (typeof Role)[keyof typeof Role];

const ROLE_NAMES = ["Unknown", "Stopped", "Started", "Unpromoted", "Promoted"] as const;

/** Returns the name of a role as tools print it. */
export function roleText(role: Role): string {
  return ROLE_NAMES[role];
}

/** Parses the name of a role, including older names; undefined if it is not one. */
export function parseRole(text: string): Role | undefined {
  switch (text.toLowerCase()) {
    case "started":
      return Role.started;
    case "stopped":
      return Role.stopped;
    case "unpromoted":
    case "slave":
      return Role.unpromoted;
    case "promoted":
    case "master":
      return Role.promoted;
    case "unknown":
      return Role.unknown;
    default:
      return undefined;
  }
}

/** The target-role with which a command stops what it will restart or delete. Nobody else spells it so. */
export const OWN_STOP = "StoppeD";

/** Returns the role that needs the ticket of a constraint, or of one of its sets; unknown stands for any. */
export function ticketRole(constraint: XmlElement, set?: XmlElement): Role {
  const text = (set && attr(set, "role")) ?? attr(constraint, "rsc-role");
  const role = text === undefined ? undefined : parseRole(text);
  return role === undefined || role === Role.started ? Role.unknown : role;
}
