/** Recognizes the score that follows the start of a service's check (BEHAVIOUR.md "Triggers"). */
import { FITNESS } from "../../../base/fitness.ts";
import { idOf } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import { FITNESS_AGENT } from "../../cib/service-agents.ts";
import { runsAgent } from "../../status/services.ts";
import type { Context } from "../context.ts";
import type { AttributeUpdate } from "../messages.ts";
import { nodeStates, transientAttributes } from "../status-section.ts";
import type { Controller } from "./controller.ts";

const FIT = String(FITNESS.fit);

/**
 * Returns whether a check reports a fit node, and has no other result on any node. That could make
 * a move needless, so it is expected only while the plans take nothing down.
 */
export function isExpectedFitness(
  { context, controller }: { readonly context: Context; readonly controller: Controller },
  { name, value }: AttributeUpdate,
  before: CibDoc,
): boolean {
  const plans = controller.running.all;
  if (value !== FIT || plans.length === 0 || !plans.every((plan) => plan.onlyStarts)) return false;
  const check = context.settings.primitive(name);
  if (check === undefined || !runsAgent(check, FITNESS_AGENT)) return false;
  const scores = nodeStates(before).map((one) => transientAttributes(before, idOf(one)).get(name));
  return scores.every((score = FIT) => score === FIT);
}
