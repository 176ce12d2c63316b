/** The text of crm_simulate (TEXTS.md "Simulation"). */

import { fieldsOf, twoDigits } from "../../base/time/calendar.ts";
import { summaryLines } from "../scheduler/summary-text.ts";
import type { ExecutionStep } from "../simulate/fake-executor.ts";
import type { Injection } from "../simulate/inject.ts";
import type { Simulation } from "../simulate/run.ts";
import type { ClusterStatus } from "../status/state.ts";
import { clusterView } from "../view/cluster-builder.ts";
import { type Display, defaultDisplay } from "../view/display.ts";
import { scoreLines } from "../view/scores.ts";
import type { FormatTime } from "./classic.ts";
import { currentText } from "./current.ts";
import type { ListWriter } from "./list-writer.ts";
import { ListWriter as Writer } from "./list-writer.ts";
import { writeNodes, writeResources } from "./status-lists.ts";

/** Returns "Using the original execution date of: 2020-06-02 17:01:21Z". */
export function executionDateLine(epoch: number): string {
  const f = fieldsOf({ epoch, offset: 0 });
  const date = `${String(f.year).padStart(4, "0")}-${twoDigits(f.month)}-${twoDigits(f.day)}`;
  return `Using the original execution date of: ${date} ${twoDigits(f.hour)}:${twoDigits(f.minute)}:${twoDigits(f.second)}Z`;
}

const statusDisplay: Display = { ...defaultDisplay, inactive: true };

/** Returns the notice about maintenance-mode. There is none about stop-all-resources (case stop-all-resources). */
function managementLines(status: ClusterStatus): string[] {
  if (status.options.maintenanceMode) {
    return [
      "",
      "              *** Resource management is DISABLED ***",
      "  The cluster will not attempt to start, stop or recover services",
    ];
  }
  return [];
}

export interface StatusOptions {
  readonly attributes: boolean;
  readonly failCounts: boolean;
}

/** Returns what is printed before the first status: settings and counts that explain why little happens. */
export function preambleLines(status: ClusterStatus): string[] {
  const lines = managementLines(status);
  const { disabled, blocked, resources } = clusterView(status, false).summary;
  if (disabled > 0 || blocked > 0) {
    if (lines.length > 0) lines.push("");
    lines.push(
      `${disabled} of ${resources} resource instances DISABLED and ${blocked} BLOCKED from further action due to failure`,
    );
  }
  if (lines.length > 0) lines.push("");
  return lines;
}

/** Returns the sections of a status list. */
export function statusLines(
  status: ClusterStatus,
  title: string,
  options: StatusOptions,
  formatTime: FormatTime,
): string[] {
  const view = clusterView(status, false);
  const lines: string[] = [];
  const out: ListWriter = new Writer();
  out.begin(title);
  if (writeNodes(out, view.nodes, statusDisplay)) out.space();
  writeResources(out, view, statusDisplay);
  lines.push(...out.lines);
  if (options.attributes || options.failCounts) {
    const show: Display = {
      ...statusDisplay,
      summary: false,
      nodes: false,
      resources: false,
      attributes: options.attributes,
      failCounts: options.failCounts,
      failures: false,
    };
    const parts = [currentText(view, show, formatTime)];
    if (options.failCounts) {
      const only = { ...show, attributes: false, failCounts: false, failures: true, detail: true };
      parts.push(currentText(view, only, formatTime));
    }
    const text = parts.filter((part) => part !== "").join("\n");
    // This is part of the same list: its headers are items, and everything is one level deeper.
    const deeper = (line: string) => (/^\S/.test(line) ? `  * ${line}` : `  ${line}`);
    if (text !== "") lines.push("", ...text.trimEnd().split("\n").map(deeper));
  }
  return lines;
}

function injectionLine(item: Injection): string {
  switch (item.kind) {
    case "node":
      if (item.action === "Online") return `Bringing node ${item.node} online`;
      return item.action === "Offline"
        ? `Taking node ${item.node} offline`
        : `Failing node ${item.node}`;
    case "ticket":
      return item.action === "Standby"
        ? `Making ticket ${item.ticket} standby`
        : `${item.action} ticket ${item.ticket}`;
    case "operation":
      return `Injecting ${item.spec} into the configuration`;
    case "attribute":
      return `Injecting attribute ${item.name}=${item.value} into /node_state '${item.nodeId}'`;
  }
}

export function modificationLines(
  switches: { readonly quorum: string | undefined; readonly watchdog: string | undefined },
  items: readonly Injection[],
): string[] {
  const lines: string[] = [];
  if (switches.quorum !== undefined) lines.push(`Setting quorum: ${switches.quorum}`);
  if (switches.watchdog !== undefined) lines.push(`Setting watchdog: ${switches.watchdog}`);
  lines.push(...items.map(injectionLine));
  return listLines("Performing Requested Modifications", lines);
}

/** Returns a line of "Executing Cluster Transition". */
export function executionLine(step: ExecutionStep): string {
  switch (step.kind) {
    case "pseudo":
      return `Pseudo action:   ${step.key}${step.node === undefined ? "" : ` on ${step.node}`}`;
    case "resource": {
      const interval = step.intervalMs > 0 ? `=${step.intervalMs}` : "";
      return `Resource action: ${step.resource.padEnd(15)} ${step.operation}${interval} on ${step.node}`;
    }
    case "cluster": {
      const resource = step.resource === undefined ? "" : ` for ${step.resource}`;
      return `Cluster action:  ${step.operation}${resource} on ${step.node}`;
    }
    case "fence":
      return `Fencing ${step.node} (${step.operation})`;
    case "pretended":
      return `Pretending action ${step.actionId} failed with rc=${step.rc}`;
  }
}

function listLines(title: string, items: readonly string[]): string[] {
  const out = new Writer();
  out.begin(title);
  for (const item of items) out.item(item);
  return [...out.lines];
}

export function transitionLines(simulation: Simulation): string[] {
  const items = simulation.schedule === undefined ? [] : summaryLines(simulation.schedule.summary);
  return listLines("Transition Summary", items);
}

export function executionLines(simulation: Simulation): string[] {
  const items = (simulation.execution?.steps ?? []).map(executionLine);
  return listLines("Executing Cluster Transition", items);
}

/**
 * Returns scores and utilization: only their lines in the quiet form, otherwise a list with its title and informational
 * messages.
 */
export function noteLines(
  simulation: Simulation,
  wants: { readonly scores: boolean; readonly utilization: boolean; readonly fancy: boolean },
): string[] {
  const items = scoreLines(simulation.schedule?.notes ?? []);
  if (!wants.fancy) return items;
  const title =
    wants.scores && wants.utilization
      ? "Assignment Scores and Utilization Information"
      : wants.scores
        ? "Assignment Scores"
        : "Utilization Information";
  const [head = "", ...lines] = listLines(title, items);
  const messages = simulation.schedule?.messages.filter((m) => m.level === "info") ?? [];
  return [head, ...messages.map((m) => m.text), ...lines];
}
