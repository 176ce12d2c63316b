/** Formats what an edit of the configuration would cause: as text, as one line for a commit, and as elements for XML and JSON. */
import { element, type XmlElement } from "../../base/xml/node.ts";
import type { Consequence } from "../simulate/consequences.ts";
import type { Outage } from "../simulate/timetable.ts";
import { holdReasonText } from "../status/holds.ts";
import type { EditPlan } from "../view/edit-plan.ts";

type Kind = Consequence["kind"];

/** What happens to resources, the worst first, as it follows "2 resources will". */
const summaries: Readonly<Record<Exclude<Kind, "fence">, string>> = {
  stop: "stop",
  restart: "restart",
  move: "move",
  demote: "be demoted",
  repromote: "be demoted and promoted again",
  promote: "be promoted",
  migrate: "migrate live",
  reload: "reload",
  start: "start",
};

const MINUTE_MS = 60_000;
/** Longer outages are given in minutes. */
const MANY_SECONDS_MS = 2 * MINUTE_MS;

/** Returns such as "about 3 s"; undefined if nothing is known. */
function outageText({ ms, isComplete }: Outage): string | undefined {
  if (ms < 1000) return isComplete ? "less than 1 s" : undefined;
  const [unit, name] = ms < MANY_SECONDS_MS ? [1000, "s"] : [MINUTE_MS, "min"];
  return isComplete
    ? `about ${Math.round(ms / unit)} ${name}`
    : `at least ${Math.floor(ms / unit)} ${name}`;
}

function changeText({ kind, resource, from, to, outage }: Consequence): string {
  const time = outage === undefined ? "" : `, outage ${outageText(outage) ?? "unknown"}`;
  switch (kind) {
    case "fence":
      return `${from} is fenced`;
    case "stop":
      return `${resource} stops on ${from}`;
    case "restart":
      return `${resource} restarts on ${from}${time}`;
    case "move":
      return `${resource} moves from ${from} to ${to}${time}`;
    case "migrate":
      return `${resource} migrates live from ${from} to ${to}`;
    case "demote":
      return `${resource} is demoted on ${from}`;
    case "repromote":
      return `${resource} is demoted and promoted again on ${from}${time}`;
    case "promote":
      return `${resource} is promoted on ${to}${time}`;
    case "reload":
      return `${resource} reloads on ${from}, without an outage`;
    case "start":
      return `${resource} starts on ${to}`;
  }
}

/** Returns such as "2 resources will stop", and "1 will restart" if it is not the first part. */
function countText(count: number, noun: string, what: string): string {
  return `${count}${noun === "" ? "" : ` ${noun}${count === 1 ? "" : "s"}`} will ${what}`;
}

/** Returns such as "2 resources will stop, 1 will restart, longest outage about 3 s". */
function summary({ changes, prevented, longestOutage }: EditPlan): string {
  const resources = Object.entries(summaries)
    .map(([kind, what]) => {
      const found = changes.filter((change) => change.kind === kind);
      const count = new Set(found.map(({ resource }) => resource)).size;
      // Each instance of a clone has its own line.
      return { count, what: found.length > count ? `${what} (${found.length} instances)` : what };
    })
    .filter(({ count }) => count > 0)
    .map(({ count, what }, at) => countText(count, at === 0 ? "resource" : "", what));
  const fenced = changes.filter(({ kind }) => kind === "fence").length;
  const parts = [
    ...(fenced > 0 ? [countText(fenced, "node", "be fenced")] : []),
    ...resources,
    ...(longestOutage ? [`longest outage ${outageText(longestOutage) ?? "unknown"}`] : []),
    ...(prevented.length > 0 ? [countText(prevented.length, "planned change", "not happen")] : []),
  ];
  return parts.length === 0 ? "Nothing will stop, start or move" : parts.join(", ");
}

/** Returns what the status is going to say about a loop, if there is one. */
export function loopTexts({ loop: resources }: EditPlan): readonly string[] {
  return resources.length > 0 ? [holdReasonText({ reason: "loop", nodes: [], resources })] : [];
}

/** Returns the whole plan as text: a summary, one line for each change, and the id. */
export function editPlanText(plan: EditPlan): string {
  const lines = [
    summary(plan),
    ...plan.changes.map((change) => `  ${changeText(change)}`),
    ...plan.prevented.map((change) => `  no longer planned: ${changeText(change)}`),
    ...(plan.others > 0 ? [`  ${countText(plan.others, "other change", "happen anyway")}`] : []),
    ...loopTexts(plan).map((text) => `  then ${text}`),
    `Plan ${plan.id}`,
  ];
  return `${lines.join("\n")}\n`;
}

/** Changes that interrupt a service, the worst first. */
const interrupting: readonly Kind[] = ["stop", "restart", "move", "repromote", "demote"];

/** Returns such as "this stops web on server7 for about 2 s"; undefined if no running service is interrupted. */
export function interruptionText({ changes }: EditPlan): string | undefined {
  const [worst, ...others] = interrupting.flatMap((kind) =>
    changes
      .filter((change) => change.kind === kind)
      .sort((a, b) => (b.outage?.ms ?? 0) - (a.outage?.ms ?? 0)),
  );
  if (worst === undefined) return undefined;
  const { kind, resource, from, outage } = worst;
  const verb = kind === "repromote" || kind === "demote" ? "demotes" : "stops";
  const time = outage === undefined ? "" : ` for ${outageText(outage) ?? "an unknown time"}`;
  const more = new Set(others.map((change) => change.resource).filter((id) => id !== resource))
    .size;
  const rest =
    more === 0 ? "" : `, and interrupts ${more} other ${more === 1 ? "resource" : "resources"}`;
  return `this ${verb} ${resource} on ${from}${time}${rest}`;
}

function outageAttributes(
  outage: Outage | undefined,
): Readonly<Record<string, string | undefined>> {
  if (outage === undefined) return {};
  return { "outage-ms": String(outage.ms), "outage-known": String(outage.isComplete) };
}

function changeXml(name: string, { kind, resource, from, to, outage }: Consequence): XmlElement {
  return element(name, { kind, resource, from, to, ...outageAttributes(outage) });
}

/** Returns the plan as an element. `outage-ms` is a lower limit unless `outage-known` is true. */
export function editPlanXml(plan: EditPlan): XmlElement {
  const attributes = { id: plan.id, others: String(plan.others) };
  return element("plan", { ...attributes, ...outageAttributes(plan.longestOutage) }, [
    ...plan.changes.map((change) => changeXml("change", change)),
    ...plan.prevented.map((change) => changeXml("prevented", change)),
    ...plan.loop.map((resource) => element("loop", { resource })),
  ]);
}

/** Returns the text of a plan without its number, which only `crm configure commit` can use. */
export const withoutPlanNumber = (text: string): string => text.replace(/^Plan \S+\n$/m, "");
