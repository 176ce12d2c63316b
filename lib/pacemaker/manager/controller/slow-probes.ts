/**
 * A resource cannot stop before its probe has ended, nor can what it depends on. If other nodes will soon take over without fencing
 * this one, a probe gets half a token timeout. Then its resource counts as active, and the stop ends the probe (ARCHITECTURE.md
 * "Safety rules" 13).
 */
import { attr, mapElements, type XmlElement } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { TransitionGraph } from "../../scheduler/graph/model.ts";
import { OpStatus } from "../../status/history.ts";
import { withAttrs, withStatus } from "../cib/status.ts";
import type { Context, Timer } from "../context.ts";
import { isProbe } from "./first-probes.ts";

function asFound(entry: XmlElement): XmlElement {
  const isPendingProbe =
    attr(entry, "op-status") === String(OpStatus.pending) &&
    attr(entry, "operation") === "monitor" &&
    attr(entry, "interval") === "0";
  if (!isPendingProbe) return entry;
  return withAttrs(entry, { "op-status": String(OpStatus.done), "rc-code": "0" });
}

export class SlowProbes {
  private readonly context: Context;
  private readonly deadline: Timer;
  private isRunning = false;
  private isOverdue = false;

  constructor(context: Context, trigger: (reason: string) => void) {
    this.context = context;
    this.deadline = context.timer("slow-probes", () => {
      this.isRunning = false;
      this.isOverdue = true;
      trigger("Slow probe");
    });
  }

  /** Takes each plan. @param isUrgent something may be running here that others will start, too */
  planned({ synapses }: TransitionGraph, isUrgent: boolean): void {
    if (!isUrgent || synapses.length === 0) {
      this.deadline.cancel();
      this.isRunning = this.isOverdue = false;
    } else if (!this.isRunning && synapses.some(({ actions }) => actions.some(isProbe))) {
      this.deadline.set(this.context.ringTimers.tokenMs / 2);
      this.isRunning = true;
    }
  }

  /** Returns the document in which overdue probes have found their resources. */
  assumed(doc: CibDoc): CibDoc {
    return this.isOverdue ? withStatus(doc, (status) => mapElements(status, asFound)) : doc;
  }
}
