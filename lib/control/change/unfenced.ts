/** Without fencing, a node that is cut off can keep a service while another starts it. Only a stateless one can bear that. */

import type { Instant } from "../../base/time/instant.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { WorkingCopy } from "../../crm/working-copy.ts";
import { mentions, SERVICE_MARK } from "../../pacemaker/cib/meta.ts";
import { serviceOf } from "../../pacemaker/status/services.ts";
import { configuredPrimitives, statusAt } from "../../pacemaker/status/status.ts";
import type { GuardMessage } from "./ports.ts";

function servicesWithData(root: XmlElement, now: Instant): ReadonlySet<string> {
  const parts = configuredPrimitives(root, now).filter(({ stateless }) => !stateless);
  return new Set(parts.flatMap((part) => serviceOf(part) ?? []));
}

/** Returns an error for each service that a change adds with data, or that stops being stateless, while fencing is off. */
export function unfencedServices(
  { base, root }: WorkingCopy,
  now: Instant,
): readonly GuardMessage[] {
  if (!mentions(root, SERVICE_MARK)) return [];
  const added = servicesWithData(root, now).difference(servicesWithData(base.root, now));
  if (added.size === 0 || statusAt(root, now).options.fencingEnabled) return [];
  return [...added].map((name) => ({
    level: "error",
    object: name,
    text: `${name} is not stateless and fencing is off, so a split could run it on two nodes and damage its data`,
    advice: `Choose one:
- Add a fence device ("crm ra list stonith"), and run "crm configure property stonith-enabled=true".
- Make ${name} stateless (--stateless) if two copies of it could damage no data.`,
  }));
}
