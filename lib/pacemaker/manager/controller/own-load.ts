/** The load level of this machine. Changes are multicast, and logged if they change how many operations may run (throttle.ts). */
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import { type LoadLevel, loadLevel, loadNotice, type NodeLoad } from "./throttle.ts";

export class OwnLoad {
  private level: LoadLevel = 0;
  private readonly context: Context;
  private readonly membership: Membership;

  constructor(context: Context, membership: Membership) {
    this.context = context;
    this.membership = membership;
  }

  get report(): NodeLoad {
    const { cores, actionLimit } = this.context.config;
    return { load: this.level, cores, ...(actionLimit !== undefined && { actionLimit }) };
  }

  /** Takes the machine's load average of the last minute. The plugin form ignores the load. */
  measured(average: number): void {
    const { cores, form, actionLimit } = this.context.config;
    if (form === "legacy") return;
    const loadThreshold = this.context.options.text("load-threshold");
    const level = loadLevel(average, cores, loadThreshold);
    if (level === this.level) return;
    const nodeActionLimit =
      actionLimit?.toString() ?? this.context.options.text("node-action-limit");
    const options = { cores, loadThreshold, nodeActionLimit };
    const notice = loadNotice(average, this.level, level, options);
    if (notice !== undefined) this.context.log("notice", notice);
    this.level = level;
    const { isSynchronised, label } = this.membership;
    if (isSynchronised) this.context.multicast({ kind: "load", label, ...this.report });
  }
}
