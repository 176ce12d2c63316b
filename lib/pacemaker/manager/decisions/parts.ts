/** The parts of a manager, for those that serve its clients and remote nodes or apply its messages. */
import type { Alerts } from "../node/alerts.ts";
import type { Executor } from "../node/executor/executor.ts";
import type { Recorder } from "../node/recorder.ts";
import type { Watchdog } from "../node/watchdog.ts";
import type { FirstMeeting } from "../replication/cib/first-meeting.ts";
import type { Divergence } from "../replication/protocol/divergence.ts";
import type { Lineage } from "../replication/protocol/lineage.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";
import type { Staleness } from "../replication/staleness.ts";
import type { Controller, ControllerParts } from "./controller/controller.ts";
import type { Departure } from "./departure.ts";

export interface Parts extends ControllerParts {
  readonly state: ReplicatedState;
  readonly meeting: FirstMeeting;
  readonly divergence: Divergence;
  readonly lineage: Lineage;
  readonly staleness: Staleness;
  readonly executor: Executor;
  readonly watchdog: Watchdog;
  readonly recorder: Recorder;
  readonly alerts: Alerts;
  readonly controller: Controller;
  readonly departure: Departure;
  /** This manager has left the group, and waits for `group-vacated`. */
  readonly isAway: boolean;
  /** Tells all members what runs here. */
  publish(): void;
  /** Gives up a foreign or unusable configuration. Returns the files in which it is kept; undefined if it is neither. */
  giveUpConfiguration(): readonly string[] | undefined;
}
