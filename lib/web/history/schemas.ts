/** Describes the answers of the routes for the history, for the documentation of the API. */
import { differenceLine } from "../change/schemas.ts";
import { nodeConditions, time } from "../now/snapshot-schema.ts";
import { list, number, oneOf, optional, record, type Schema, text } from "../schema.ts";
import type { NodeCondition } from "../snapshot.ts";
import type { EventDetail, StoryStep, VersionChange, VersionRow, VersionText } from "./event.ts";
import type { Lane, LaneLine, ServiceState, Timeline } from "./lanes.ts";
import type { Stretch } from "./stretches.ts";
import type { HistoryMark, TimeMark } from "./time-marks.ts";

const configurationVersion = () => text("admin_epoch.epoch, such as 0.47");
const LONGEST_TEXT = 4_000_000;

const laneLine = record<LaneLine>({
  node: text(),
  stretches: list(
    record<Stretch<ServiceState | NodeCondition>>({
      from: time(),
      to: time(),
      state: oneOf<ServiceState | NodeCondition>({
        ...nodeConditions,
        off: "of a node: fenced; of a service: does not run there",
        started: "",
        replica: "",
        promoted: "",
        failed: "",
        lost: "the node was out of sight",
      }),
    }),
    "Each begins where the one before it ends, or later",
  ),
});

const timeMark = record<TimeMark>({
  id: text("For /api/history/event"),
  at: time(),
  mark: oneOf<HistoryMark>({
    off: "fenced",
    silent: "lost",
    failed: "",
    "no-quorum": "",
    standby: "",
    back: "from standby or maintenance",
    changed: "the configuration, by hand",
    left: "",
    joined: "",
    quorum: "",
  }),
  text: text(),
  count: number("How many events it stands for"),
  until: time(),
});

export const timelineSchema: Schema<Timeline> = record<Timeline>({
  from: time(),
  to: time(),
  now: time(),
  begin: number("The oldest time that is known"),
  offset: number("Seconds east of UTC"),
  headline: text("What happened, in one sentence"),
  notes: list(text(), "What can be missing or wrong"),
  nodes: list(text()),
  lanes: list(
    record<Lane>({
      id: text("The resource; empty for the nodes"),
      about: text(),
      lines: list(laneLine),
      text: text("The same in words", LONGEST_TEXT),
    }),
  ),
  marks: list(timeMark),
});

export const versionChange: Schema<VersionChange> = record<VersionChange>({
  before: configurationVersion(),
  after: configurationVersion(),
  lines: list(differenceLine),
  words: list(text(), "The same in words"),
});

export const eventDetail: Schema<EventDetail> = record<EventDetail>({
  id: text(),
  at: time(),
  title: text(),
  steps: list(
    record<StoryStep>({ after: number("Milliseconds since the event"), text: text() }),
    "What the cluster did",
  ),
  change: optional(versionChange),
  trouble: optional(text("Why the diff cannot be shown")),
  changesSince: number("How often the configuration was changed since then"),
  current: text("The version now"),
  commands: list(text(), "Commands that show the same"),
});

export const versionList: Schema<readonly VersionRow[]> = list(
  record<VersionRow>({ version: configurationVersion(), at: time(), text: text() }),
);

export const versionText: Schema<VersionText> = record<VersionText>({
  version: configurationVersion(),
  at: time(),
  user: text("Who made it"),
  client: text("With which program"),
  node: text("On which node"),
  text: text("In crm syntax. Asterisks stand for passwords", LONGEST_TEXT),
});
