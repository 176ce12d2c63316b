/** The events and effects of the core of `quorate maintain`. */

import type { CibDoc } from "../../pacemaker/cib/document.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import type { HostFindings } from "./obstacles.ts";
import type { RescueEffect } from "./rescue.ts";

export interface MaintainRequest {
  /** "resume" is for the first boot after a turn has begun; "killed" follows a process that was. */
  readonly mode: "begin" | "resume" | "done" | "killed";
  readonly hasCommand: boolean;
  /** With "resume": this boot was asked for. */
  readonly reboots: boolean;
  readonly isForced: boolean;
  /** For each step. */
  readonly timeoutSeconds: number;
}

export interface Sight extends HostFindings {
  /** As stored; the status can have read an upgraded copy. */
  readonly doc: CibDoc;
  readonly status: ClusterStatus;
  readonly node: string;
}

export type MaintainEvent =
  /** Comes again and again. Without a sight, the cluster on this host does not answer. */
  | { readonly kind: "seen"; readonly sight: Sight | undefined }
  /** The effect `run` or `reboot` has ended. */
  | { readonly kind: "ended"; readonly failure: string | undefined }
  | { readonly kind: "interrupted" };

export type MaintainEffect =
  | RescueEffect
  /** Sets WAIT_ATTRIBUTE. */
  | { readonly kind: "note"; readonly node: string; readonly value: string | undefined }
  | { readonly kind: "say"; readonly text: string }
  | { readonly kind: "at-boot"; readonly resume: "planned" | "unplanned" | "never" }
  | { readonly kind: "run" | "reboot" | "start-cluster" }
  | { readonly kind: "exit"; readonly exit: number; readonly text: string };
