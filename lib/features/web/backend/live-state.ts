/**
 * Follows the cluster while pages are open, and tells them what changes. The state is computed once for everybody who can see the same:
 * an *audience*.
 */

import type { Instant } from "../../../base/time/instant.ts";
import { sameXml } from "../../../base/xml/diff.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { Session } from "../../../cli/tool.ts";
import { ManagerError } from "../../../client/pacemaker.ts";
import { listObjects } from "../../../crm/objects.ts";
import { fencingsNow, unseenNodes } from "../../../diagnosis/command/absent-nodes.ts";
import { type JudgedSurvival, survivalJson } from "../../../diagnosis/command/live-survival.ts";
import { pastFinding } from "../../../diagnosis/command/past-findings.ts";
import { startTrouble } from "../../../diagnosis/command/start-trouble.ts";
import { survivalFindings } from "../../../diagnosis/command/survival-findings.ts";
import type { MissingNode } from "../../../diagnosis/findings/absence/sighting.ts";
import { byAcknowledgement } from "../../../diagnosis/findings/acknowledged.ts";
import { type CheckFinding, roleOf } from "../../../diagnosis/findings/finding.ts";
import type { StartTrouble } from "../../../diagnosis/findings/not-running.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import {
  aclsEnabled,
  isAdministrator,
  readsEverything,
  type User,
  userKey,
} from "../../../pacemaker/cib/acl.ts";
import { withoutCauses } from "../../../pacemaker/cib/causes.ts";
import { type CibDoc, sectionOf } from "../../../pacemaker/cib/document.ts";
import { upgradedIfPossible } from "../../../pacemaker/cib/upgrade.ts";
import { fencingLoopsIn, LOOP_MINUTES } from "../../../pacemaker/history/fencing-loops.ts";
import { withoutCause } from "../../../pacemaker/history/masking.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { readStatus } from "../../../pacemaker/status/status.ts";
import { recordedDurations } from "../../../tools/history/latest.ts";
import { type MonitoredCib, openMonitoredCib } from "../../../tools/monitor/monitored-cib.ts";
import { allFindings, type CollectedFacts, withTriedAdvice } from "../../check/command/check.ts";
import { isLargeBoard, withWholeServices } from "../board-lines.ts";
import type { WebNews } from "../messages.ts";
import { clusterSnapshot, silentSnapshot } from "../now/cluster-snapshot.ts";
import { outlooksOf } from "../now/outlooks.ts";
import type { Outlook, Snapshot } from "../now/snapshot-schema.ts";
import { linkSummary } from "../ring.ts";
import { snapshotChange } from "../snapshot.ts";
import { AbsenceWatcher } from "./absence-watcher.ts";
import { EvidenceWatcher } from "./evidence-watcher.ts";
import { HiddenPart, withoutStatus } from "./hidden-part.ts";
import { LiveCheck } from "./live-check.ts";
import { OpenRequests, type Pause } from "./open-requests.ts";
import { RecentHistory } from "./recent-history.ts";
import type { RingWatcher } from "./ring-facts.ts";
import { SurvivalWatcher } from "./survival-watcher.ts";
import { uncheckedText, WholeCheck, type WholeResult } from "./whole-check.ts";

/** Each page gets the time in this interval, as a sign of life. It takes the cluster for lost after two missing ones. */
const HEARTBEAT_MS = 2000;
/** How often the state is computed without a change: time alone changes it too, such as when a failure expires. */
const REFRESH_MS = 10_000;
/** From time to time, pages are asked to connect again. If none does, nobody looks any more. */
const RENEW_MS = 600_000;
/** So long can a page take to connect. */
const GRACE_MS = 30_000;
/** With more objects in the configuration, the forecasts take long enough for people to notice. */
const MANY_OBJECTS = 100;
/** The total time for which the forecasts after a hurried first state give way to requests. The pages get no updates meanwhile. */
const PATIENCE_MS = 1000;

const NOT_FORESEEN = "The failovers are being worked out.";
const PARTLY_CHECKED = "You can see only a part of the configuration, and nothing else is checked.";

/** A state, and who gets its changes. */
export interface LiveSnapshot {
  readonly audience: string;
  readonly snapshot: Snapshot;
}

const isLarge = ({ root }: CibDoc): boolean => listObjects(root).length > MANY_OBJECTS;

/** Returns the status of a CIB of any schema. */
function statusOf(doc: CibDoc, now: Instant): ClusterStatus {
  return readStatus(upgradedIfPossible(doc), now);
}

/** A risk for the next loss, or a flaw of the configuration, is no reason to predict nothing. */
const isTrouble = (one: CheckFinding): boolean =>
  one.topic === "state" && one.level !== "notice" && roleOf(one) !== "next-loss";

const hasRoom = ({ nodes, resources }: Snapshot): boolean =>
  !isLargeBoard({ nodes, resources: withWholeServices(resources) });

/** Returns whether the same access rules apply in two CIBs. None apply as long as a CIB is not known. */
function haveSameRules(before: XmlElement | undefined, after: XmlElement | undefined): boolean {
  if (before === after) return true;
  const [old, now] = [before, after].map(
    (root) => root !== undefined && aclsEnabled(root) && sectionOf(root, "acls"),
  );
  return old && now ? sameXml(old, now) : old === now;
}

/**
 * Only those who can read everything get the history, because configurations can contain passwords, and what corosync tells, which does not
 * know users. Only administrators get the causes of failures.
 */
type Sight = "administrator" | "reader" | "limited";

/** What all audiences share. */
interface Watchers {
  /** Can read everything. */
  readonly own: Session;
  readonly ring: RingWatcher;
  readonly whole: WholeCheck;
  readonly requests: OpenRequests;
}

/** How a state is computed. */
interface Pace {
  /** Nothing has just changed, so there is time for predictions. */
  readonly hasTime?: boolean;
  /** A large cluster gets no forecasts. */
  readonly isHurried?: boolean;
  /** Lets requests in while the forecasts are computed. */
  readonly pause?: Pause;
}

/** Follows the cluster for one audience. */
class Follower {
  private readonly session: Session;
  private readonly own: Session;
  private readonly name: string;
  private readonly sight: Sight;
  private readonly send: (news: WebNews) => void;
  private readonly history: RecentHistory | undefined;
  private readonly ring: RingWatcher | undefined;
  private readonly check: LiveCheck;
  private readonly whole: WholeCheck | undefined;
  /** The result of the whole check that the pages show. */
  private checked: WholeResult | undefined;
  private readonly absent: AbsenceWatcher | undefined;
  private readonly evidence: EvidenceWatcher | undefined;
  readonly survival: SurvivalWatcher | undefined;
  private readonly requests: OpenRequests;
  private first: Promise<Snapshot> | undefined;
  /** Whether the last state is a hurried one. */
  private lacksForecasts = false;
  /** Ends when the forecasts have followed such a state. */
  private completion: Promise<unknown> | undefined;
  private isCompletionAwaited = false;
  /** What the pages show. */
  private shown: Snapshot | undefined;
  /** The last state that the manager told, and when. */
  private known: { readonly snapshot: Snapshot; readonly at: number } | undefined;
  /** What could happen next, and in which state that was predicted. */
  private foreseen: { readonly state: string; readonly outlooks: readonly Outlook[] } = {
    state: "",
    outlooks: [],
  };
  /** Why the cluster does not run here, and when that was found out. */
  private stopped: { readonly at: number; readonly trouble: StartTrouble | undefined } | undefined;
  private readAt = 0;
  private visitedAt = 0;
  private isRenewing = false;
  /** All pages have been closed. */
  private isLeft = false;
  private epoch = 0;
  /** The last known CIB, whose access rules decide who can see this. */
  private root: XmlElement | undefined;

  constructor(
    session: Session,
    name: string,
    send: (news: WebNews) => void,
    sight: Sight,
    { own, ring, whole, requests }: Watchers,
  ) {
    this.session = session;
    this.own = own;
    this.requests = requests;
    this.sight = sight;
    const seesAll = sight !== "limited";
    this.ring = seesAll ? ring : undefined;
    this.name = name;
    this.send = send;
    this.survival = seesAll ? new SurvivalWatcher(session) : undefined;
    this.check = new LiveCheck(session);
    this.whole = seesAll ? whole : undefined;
    this.absent = seesAll ? new AbsenceWatcher(session) : undefined;
    this.evidence = sight === "administrator" ? new EvidenceWatcher(session) : undefined;
    this.history = seesAll ? new RecentHistory(session) : undefined;
  }

  /** Returns how much a user can see of this state. */
  sightOf(user: User): Sight {
    if (this.root === undefined || isAdministrator(this.root, user)) return "administrator";
    return readsEverything(this.root, user) ? "reader" : "limited";
  }

  get audience(): string {
    return `${this.name} ${this.epoch}`;
  }

  async current(isHurried: boolean): Promise<LiveSnapshot> {
    this.visitedAt = this.session.now();
    this.isRenewing = false;
    this.isLeft = false;
    this.first ??= this.begin(isHurried);
    const first = await this.first.catch((error: unknown) => {
      this.first = undefined;
      throw error;
    });
    // If the access rules change during the wait, this user must not get the news for those who have passed the new ones.
    const { audience } = this;
    if (!isHurried && this.completion !== undefined) {
      this.isCompletionAwaited = true;
      await this.completion;
    }
    return { snapshot: this.shown ?? first, audience };
  }

  unheard(audience: string): void {
    if (audience === this.audience && this.session.now() - this.visitedAt > GRACE_MS)
      this.isLeft = true;
  }

  private async begin(isHurried: boolean): Promise<Snapshot> {
    // Other access rules can apply since somebody looked last, so streams that are still open get nothing more.
    this.epoch += 1;
    const cib = await openMonitoredCib(this.session, undefined, true);
    const first = await this.read(cib, { isHurried }).catch((error: unknown) => {
      cib.close();
      throw error;
    });
    this.shown = first;
    void this.follow(cib)
      .catch((error: unknown) => {
        // The user can no longer see anything. Pages connect again, and are told why that fails.
        if (!(error instanceof ManagerError)) throw error;
        this.tell("renew", {});
      })
      .finally(() => {
        cib.close();
        this.first = undefined;
        this.shown = undefined;
      });
    return first;
  }

  private tell(event: string, data: unknown): void {
    this.send({ audience: this.audience, event, data: JSON.stringify(data) });
  }

  private async follow(cib: MonitoredCib): Promise<void> {
    if (this.lacksForecasts) {
      this.completion = this.complete(cib).finally(() => {
        this.completion = undefined;
      });
      await this.completion;
    }
    let isSettled = false;
    while (this.isWatched()) {
      const isChanged = await cib.changed(HEARTBEAT_MS);
      const isOld = this.session.now() - this.readAt >= REFRESH_MS;
      const isDue = isOld || this.whole?.hasNewsFor(this.checked);
      // Entries of the history can be a little later than the change that they are about.
      if (isChanged || isDue || !isSettled)
        isSettled = !(await this.update(cib, { hasTime: !isChanged })) && !isChanged;
      this.tellTime();
    }
  }

  /** Tells the pages the forecasts that their first state lacks. */
  private async complete(cib: MonitoredCib): Promise<void> {
    this.isCompletionAwaited = false;
    const pause = this.requests.pauses(PATIENCE_MS, () => this.isCompletionAwaited);
    await pause();
    await this.update(cib, { pause });
    this.tellTime();
  }

  private tellTime(): void {
    this.tell("time", { at: this.session.clusterTime() * 1000 });
  }

  /** Returns whether anybody looks. */
  private isWatched(): boolean {
    const age = this.session.now() - this.visitedAt;
    if (age > RENEW_MS && !this.isRenewing) {
      this.isRenewing = true;
      this.tell("renew", {});
    }
    return !this.isLeft && age <= RENEW_MS + GRACE_MS;
  }

  /** Tells the pages what is new. Returns whether something can be new again in a moment. */
  private async update(cib: MonitoredCib, pace: Pace): Promise<boolean> {
    const before = this.shown;
    const rules = this.root;
    const after = await this.read(cib, pace);
    this.shown = after;
    if (!haveSameRules(rules, this.root)) {
      // Some may no longer see this. All pages connect again, and whoever does not gets nothing more.
      this.tell("renew", {});
      this.epoch += 1;
      return true;
    }
    const change = before && snapshotChange(before, after);
    if (change !== undefined) this.tell("change", change);
    return change !== undefined || after.cluster.trouble !== undefined;
  }

  private async read(cib: MonitoredCib, pace: Pace): Promise<Snapshot> {
    const { session } = this;
    const { hasTime = false, isHurried = false } = pace;
    const doc = await cib.read();
    this.lacksForecasts =
      isHurried && this.survival !== undefined && doc !== undefined && isLarge(doc);
    this.readAt = session.now();
    const source = session.hostName;
    if (doc === undefined) {
      const trouble = this.sight === "limited" ? undefined : await this.startTrouble();
      return silentSnapshot(this.known?.snapshot, source, cib.reason, this.known?.at, trouble);
    }
    this.root = doc.root;
    this.stopped = undefined;
    const isReader = this.sight === "reader";
    const hidden = this.sight === "limited" ? await HiddenPart.read(this.own) : undefined;
    const root = isReader ? withoutCauses(doc.root) : (hidden?.withQuorum(doc.root) ?? doc.root);
    const status = statusOf({ ...doc, root }, clusterInstant(session));
    const recorded = (await this.history?.read()) ?? [];
    const entries = isReader ? recorded.map(withoutCause) : recorded;
    const at = session.clusterTime() * 1000;
    const ring = await this.ring?.facts();
    // The first state is all that a program gets, so it is worth the time.
    const isThorough = hasTime || this.shown === undefined;
    const absences =
      (await this.absent?.current(status, ring, isThorough)) ?? unseenNodes(status, "denied");
    const answers = await this.forecasts(status, absences, pace);
    const survivals = answers.map((one) => ({ id: one.service, ...survivalJson(one) }));
    const { past = [], count: votes } = this.survival?.facts ?? {};
    this.checked = this.whole?.last;
    const findings = await this.check.findings(status, {
      absences,
      fencings: await fencingsNow(session, status),
      history: entries,
      votes,
      loops: fencingLoopsIn(entries.filter((one) => one.at >= at - LOOP_MINUTES * 60_000)),
      device: ring?.device,
      foreseen: [...past.map(pastFinding), ...survivalFindings(answers)],
      whole: this.checked,
    });
    const present = clusterSnapshot({
      status,
      entries,
      findings: hidden?.confirmed(findings) ?? findings,
      unchecked: this.unchecked(status),
      source,
      at,
      ...(ring === undefined ? {} : { links: linkSummary(ring.nodes) }),
      ...(ring?.quorum === undefined
        ? {}
        : {
            votesNeeded: ring.quorum.needed,
            votesPresent: ring.quorum.votes,
            votesExpected: ring.quorum.expected,
            hasQuorumDevice: ring.device !== undefined,
          }),
    });
    const hasOutlooks = ring !== undefined && !findings.some(isTrouble) && hasRoom(present);
    const outlooks = hasOutlooks
      ? await this.outlooks({ ...present, survivals }, status, hasTime)
      : [];
    const concerns = this.evidence?.addedTo(present.concerns, status, past) ?? present.concerns;
    const all = { ...present, concerns, outlooks, survivals };
    const snapshot = status.cib.status === undefined ? withoutStatus(all) : all;
    this.known = { snapshot, at };
    if (!this.lacksForecasts) this.whole?.renew(status);
    return snapshot;
  }

  private async forecasts(
    status: ClusterStatus,
    absences: readonly MissingNode[],
    { hasTime, pause }: Pace,
  ): Promise<readonly JudgedSurvival[]> {
    const { survival } = this;
    if (!this.lacksForecasts)
      return (await survival?.current(status, hasTime, absences, pause)) ?? [];
    await survival?.learn(status, absences);
    return [];
  }

  /** Returns why a state cannot say that all is well; undefined if it can. */
  private unchecked(status: ClusterStatus): string | undefined {
    if (this.whole === undefined) return PARTLY_CHECKED;
    if (this.lacksForecasts) return NOT_FORESEEN;
    return uncheckedText(status, this.checked, this.session.now());
  }

  private async startTrouble(): Promise<StartTrouble | undefined> {
    const at = this.session.now();
    if (this.stopped === undefined || Math.abs(at - this.stopped.at) >= REFRESH_MS)
      this.stopped = { at, trouble: await startTrouble(this.session) };
    return this.stopped.trouble;
  }

  /** Returns what could happen next. This is only worth its time if all is well, and only once for each state. */
  private async outlooks(
    { cluster, resources, survivals }: Snapshot,
    status: ClusterStatus,
    hasTime: boolean,
  ): Promise<readonly Outlook[]> {
    const state = JSON.stringify([
      cluster.version,
      cluster.votesPresent,
      cluster.votesNeeded,
      survivals,
      resources.map(({ cells }) => cells),
    ]);
    if (hasTime && this.foreseen.state !== state) {
      const known = await this.ring?.knowledge(
        status.nodes.filter(({ kind }) => kind === "member"),
      );
      const recorded = await recordedDurations(this.session);
      if (known !== undefined)
        this.foreseen = { state, outlooks: outlooksOf(status, known, recorded) };
    }
    return this.foreseen.state === state ? this.foreseen.outlooks : [];
  }
}

export class LiveState {
  private readonly sessionOf: (user: User) => Session;
  private readonly watchers: Watchers;
  private readonly send: (news: WebNews) => void;
  private readonly everything: Follower;
  private readonly readers: Follower;
  /** For users whose access is limited, by name and groups, as roles can be given to both. */
  private readonly limited = new Map<string, Follower>();

  /**
   * @param session of a user who can read everything
   * @param sessionOf returns the session of a user
   */
  constructor(
    session: Session,
    sessionOf: (user: User) => Session,
    send: (news: WebNews) => void,
    ring: RingWatcher,
    requests = new OpenRequests(session),
  ) {
    this.sessionOf = sessionOf;
    this.send = send;
    this.watchers = { own: session, ring, requests, whole: new WholeCheck(session, requests) };
    this.everything = new Follower(session, "everything", send, "administrator", this.watchers);
    this.readers = new Follower(session, "readers", send, "reader", this.watchers);
  }

  /**
   * Returns the present state as a user can see it. From now on, changes are sent to the audience.
   * @param isHurried whether the forecasts of a large cluster can follow as a change
   */
  async current(user: User | undefined, isHurried = false): Promise<LiveSnapshot> {
    const whole = await this.everything.current(isHurried);
    const own = this.followerOf(user);
    return own === this.everything ? whole : await own.current(isHurried);
  }

  /**
   * Returns the open findings about some facts, with tried advice. What was computed for the pages from the same inputs is not computed
   * again. Call `current` first, which learns what the user can see.
   */
  findings(
    user: User | undefined,
    session: Session,
    collected: CollectedFacts,
  ): Promise<readonly CheckFinding[]> {
    const { facts, loss } = collected;
    const { survival } = this.followerOf(user);
    const answers = facts.cluster && survival?.answersFor(facts.cluster.status, loss);
    const { open } = byAcknowledgement(facts.cluster?.root, allFindings(collected, false, answers));
    return session === this.watchers.own
      ? this.watchers.whole.advised(session, collected, open)
      : withTriedAdvice(session, collected, open);
  }

  private followerOf(user: User | undefined): Follower {
    const sight = user && this.everything.sightOf(user);
    if (user === undefined || sight === "administrator") return this.everything;
    const name = userKey(user);
    return sight === "reader"
      ? this.readers
      : (this.limited.get(name) ?? this.followFor(name, user));
  }

  /** Leaves the cluster alone for an audience that has no open page. */
  unheard(audience: string): void {
    for (const follower of [this.everything, this.readers, ...this.limited.values()])
      follower.unheard(audience);
  }

  /** Has the whole check run again with the next state. */
  checkAgain(): void {
    this.watchers.whole.expire();
  }

  private followFor(name: string, user: User): Follower {
    const follower = new Follower(
      this.sessionOf(user),
      `user ${name}`,
      this.send,
      "limited",
      this.watchers,
    );
    this.limited.set(name, follower);
    return follower;
  }
}
