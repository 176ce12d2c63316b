/** What the command line of crm_mon asks for, and the display settings that follow from it. */
import { CrmError, isRejection } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { ParsedOptions } from "../../cli/tool.ts";
import { type Display, defaultDisplay } from "../../pacemaker/view/display.ts";
import { FencingLevel } from "../../pacemaker/view/fencing.ts";
import {
  applySections,
  defaultSections,
  type SectionStep,
  type Sections,
} from "../../pacemaker/view/sections.ts";

export type StatusFormat = "text" | "xml" | "json" | "html" | "none";

/** What the command line asks for. */
export interface StatusRequest {
  readonly given: ParsedOptions;
  readonly format: StatusFormat;
  /** One of FencingLevel. */
  readonly fencingLevel: number;
  /** The status is shown once and not followed. */
  readonly isOnce: boolean;
}

/** Returns the sections to which --include and --exclude are applied. */
function startSections(fencingLevel: number, form: "text" | "xml"): Sections {
  const start = defaultSections(form);
  if (fencingLevel < FencingLevel.successes) return start;
  return { ...start, shown: new Set([...start.shown, "fencing-succeeded"]) };
}

/**
 * Returns the display settings for the options.
 * @param host the name of this host; "" to leave it out
 * @param daemon the state of the daemons; "" to leave it out
 */
export function displayOf(request: StatusRequest, host: string, daemon: string): Display {
  const { given, format, fencingLevel } = request;
  const form = format === "xml" || format === "json" ? "xml" : "text";
  const steps = given.order
    .filter((o) => o.key === "include" || o.key === "exclude")
    .map((o): SectionStep => ({ kind: o.key as "include" | "exclude", list: o.value }));
  const sections = applySections(startSections(fencingLevel, form), form, steps);
  if (isRejection(sections)) throw new CrmError(sections.text, Exit.usage);
  const has = (name: string) => sections.shown.has(name);
  const bans = given.value("neg-locations") ?? (has("bans") ? sections.bansPrefix : undefined);
  return {
    ...defaultDisplay,
    inactive: given.flag("inactive") || form === "xml",
    groupByNode: given.flag("group-by-node"),
    failCounts: given.flag("failcounts") || has("failcounts"),
    operations: given.flag("operations") || has("operations"),
    timing: given.flag("timing-details"),
    attributes: given.flag("show-node-attributes") || has("attributes"),
    tickets: given.flag("tickets") || has("tickets"),
    bans,
    detail: given.flag("show-detail"),
    descriptions: given.flag("show-description"),
    brief: given.flag("brief"),
    summary: !given.flag("hide-headers"),
    stack: has("stack"),
    dc: has("dc"),
    times: has("times") && !given.flag("quiet"),
    counts: has("counts"),
    maintenanceMode: has("maint-mode"),
    nodes: has("nodes"),
    resources: has("resources"),
    failures: has("failures"),
    fencing: {
      failed: has("fencing-failed"),
      pending: has("fencing-pending"),
      succeeded: has("fencing-succeeded"),
    },
    options: has("options"),
    host,
    daemonState: daemon,
  };
}
