/** What delivered changes of transient attributes and fail counts do (BEHAVIOUR.md "Transient attributes", "Fail counts"). */

import type { CibDoc } from "../../cib/document.ts";
import { HOLDS_ATTRIBUTE } from "../../status/holds.ts";
import { REPORT_ATTRIBUTE } from "../../status/programs.ts";
import { TIMERS_ATTRIBUTE } from "../../status/timers.ts";
import { ATTRIBUTE_CHANGE } from "../decisions/controller/controller.ts";
import type { Parts } from "../decisions/parts.ts";
import { applyAttribute, applyClearFailure } from "../replication/cib/deliver.ts";
import type {
  AttributeDelay,
  AttributesDue,
  AttributeUpdate,
  ClearFailure,
} from "../values/messages.ts";
import { hasSwitched, type NodeName, transientAttributes } from "../values/status-section.ts";
import type { InstructionHandler } from "./instruction-handler.ts";

/** These attributes concern neither alerts nor plans. */
const OWN_REPORTS = [REPORT_ATTRIBUTE, HOLDS_ATTRIBUTE, TIMERS_ATTRIBUTE];

export class AttributeHandler {
  constructor(
    private readonly parts: Parts,
    private readonly instructions: InstructionHandler,
  ) {}

  apply(message: AttributeUpdate | AttributeDelay | AttributesDue | ClearFailure): void {
    if (message.kind === "attribute") this.parts.recorder.attribute(message);
    if (message.kind === "clear-failure") {
      this.parts.recorder.cleanup(message);
      this.write(message);
    } else for (const update of this.dueAfter(message)) this.write(update);
  }

  /** Returns the changes that are written now. No plan begins between them, because they belong to one step. */
  private dueAfter(
    message: AttributeUpdate | AttributeDelay | AttributesDue,
  ): readonly AttributeUpdate[] {
    const { dampening } = this.parts.state;
    if (message.kind === "attribute") return dampening.take(message);
    if (message.kind === "attribute-delay") return dampening.setDelay(message);
    return dampening.release(message.name);
  }

  private write(message: AttributeUpdate | ClearFailure): void {
    const { state, controller } = this.parts;
    if (message.kind === "attribute" && message.name === TIMERS_ATTRIBUTE)
      this.parts.executor.timers.heard(message.value);
    const node = state.nodeByUname(message.node);
    if (node === undefined) return;
    if (message.kind === "attribute" && this.isPrivate(node, message)) {
      state.privateDoc = applyAttribute(state.privateDoc, node, message);
      if (!message.pattern) return;
    }
    const before = state.doc;
    const isChanged = state.change(message, [node.id, node.uname], (doc) =>
      message.kind === "attribute"
        ? applyAttribute(doc, node, message)
        : applyClearFailure(doc, node, message),
    );
    if (message.kind === "clear-failure" && message.dropEntry) {
      const owner = node.id === this.parts.context.self.id ? undefined : node.uname;
      this.instructions.executorOf(owner)?.forgetFailure(message.resource);
    }
    if (!isChanged) return;
    if (message.kind === "attribute" && OWN_REPORTS.includes(message.name)) return;
    if (hasSwitched(before, state.doc)) this.parts.earlier.switched(before);
    this.report(node, before);
    // A node that the plan takes down is expected to lose its attributes.
    if (controller.running.last?.engine.isDownExpected(node.id)) return;
    const name = message.kind === "attribute" ? message.name : "fail-count";
    const cause = `attribute ${name} of ${node.uname}`;
    // If the plan itself clears a failure, it is still valid, and the next plan takes the cleared failure into account. Aborted
    // between a demotion and the stop after it, a restart would be forgotten, because the history has the new parameters by then.
    if (message.kind === "clear-failure")
      controller.trigger(ATTRIBUTE_CHANGE, message.dropEntry ? 0 : undefined, cause);
    else if (this.parts.membership.isController) {
      const [was, is] = [before, state.doc].map((doc) =>
        transientAttributes(doc, node.id).get(name),
      );
      controller.attributeChanged({ node: node.uname, name, before: was, after: is, cause });
    }
  }

  /** Runs the alerts for the attributes of a node that have changed since `before`. */
  report(node: NodeName, before: CibDoc): void {
    if (this.parts.membership.isController) this.parts.alerts.attributes(node, before);
  }

  /** An attribute stays private or public as long as it exists. A pattern can match both kinds. */
  private isPrivate(
    node: NodeName,
    { name, pattern, isPrivate = false }: AttributeUpdate,
  ): boolean {
    const { doc, privateDoc } = this.parts.state;
    if (pattern || transientAttributes(privateDoc, node.id).has(name)) return true;
    return isPrivate && !transientAttributes(doc, node.id).has(name);
  }
}
