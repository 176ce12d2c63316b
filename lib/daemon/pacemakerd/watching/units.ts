/**
 * Reports systemd units that go down, or come up. Signals only say when to look at a unit, and after a lost connection all are looked at, so
 * none can be missed. The connection is open only while a unit is watched.
 */
import { unitObject } from "../../../pacemaker/systemd/names.ts";
import { UNIT_PROPERTIES, type UnitState, unitState } from "../../../pacemaker/systemd/state.ts";
import { EXIT_PROPERTY, UnitWatch } from "../../../pacemaker/systemd/watch.ts";
import { monotonicMs } from "../../../runtime/clock.ts";
import { SystemdLink } from "../../../runtime/systemd-link.ts";
import type { Listener, Unwatch } from "./listener.ts";

const PROPERTIES = new Set([...UNIT_PROPERTIES, EXIT_PROPERTY]);
const FIRST_RETRY_MS = 100;
/** systemd is back much sooner from a `daemon-reexec`, so this is also when a warning is due. */
const LONGEST_RETRY_MS = 10_000;

interface WatchedUnit {
  readonly name: string;
  readonly listener: Listener;
  readonly watch: UnitWatch;
  /** At the last look. Signals use its id, of which `name` may be an alias. */
  state: UnitState | undefined;
  /** "again": something has happened since the question. */
  looking: "no" | "yes" | "again";
  retryMs: number;
  timer: NodeJS.Timeout | undefined;
}

const idOf = ({ state, name }: WatchedUnit): string => state?.id ?? name;

export class UnitWatcher {
  private readonly units = new Set<WatchedUnit>();
  /** By D-Bus object. */
  private readonly objects = new Map<string, WatchedUnit[]>();
  private readonly systemd = new SystemdLink(PROPERTIES, (id) => this.jobEnded(id), {
    objects: this.objects,
    changed: (object, properties) => this.changed(object, properties),
    lost: () => {
      for (const unit of this.units) this.lookIn(unit, unit.retryMs);
    },
  });

  watch(name: string, expected: "up" | "down", listener: Listener): Unwatch {
    const unit: WatchedUnit = {
      name,
      listener,
      watch: new UnitWatch(expected),
      state: undefined,
      looking: "no",
      retryMs: FIRST_RETRY_MS,
      timer: undefined,
    };
    this.units.add(unit);
    this.index();
    void this.look(unit);
    return () => {
      clearTimeout(unit.timer);
      this.units.delete(unit);
      this.index();
      if (this.units.size === 0) this.systemd.close("");
    };
  }

  private index(): void {
    this.objects.clear();
    for (const [id, units] of Map.groupBy(this.units, idOf))
      this.objects.set(unitObject(id), units);
  }

  private changed(object: string, properties: ReadonlyMap<string, unknown>): void {
    const active = properties.get("ActiveState");
    for (const unit of this.objects.get(object) ?? []) {
      unit.watch.changed(properties);
      if (active === undefined) continue;
      if (active !== unit.state?.active || unit.looking !== "no") this.lookIn(unit, 0);
    }
  }

  private jobEnded(id: string): void {
    for (const unit of this.objects.get(unitObject(id)) ?? []) {
      unit.watch.jobEnded(monotonicMs());
      this.lookIn(unit, 0);
    }
  }

  private lookIn(unit: WatchedUnit, delayMs: number): void {
    clearTimeout(unit.timer);
    unit.timer = setTimeout(() => void this.look(unit), delayMs).unref();
  }

  private async look(unit: WatchedUnit): Promise<void> {
    if (unit.looking !== "no") {
      unit.looking = "again";
      return;
    }
    unit.looking = "yes";
    const askedAt = monotonicMs();
    const answer = await this.systemd.properties(unitObject(unit.name));
    const isStale = unit.looking !== "yes";
    unit.looking = "no";
    if (!this.units.has(unit)) return;
    if (answer.kind !== "accepted") {
      if (unit.retryMs === LONGEST_RETRY_MS) unit.listener.failed(answer.reason);
      this.lookIn(unit, unit.retryMs);
      unit.retryMs = Math.min(2 * unit.retryMs, LONGEST_RETRY_MS);
      return;
    }
    unit.retryMs = FIRST_RETRY_MS;
    const before = idOf(unit);
    unit.state = unitState(new Map(answer.values[0] as [string, unknown][]));
    const isAlias = idOf(unit) !== before;
    if (isAlias) this.index();
    const change = unit.watch.see(askedAt, unit.state);
    if (isStale || isAlias) this.lookIn(unit, 0);
    if (change !== undefined) unit.listener.noticed(change.what, change.cause);
  }
}
