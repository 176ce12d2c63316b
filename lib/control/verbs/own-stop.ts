/** A stop that a command makes for a while. It has a spelling of its own, so that the command can tell it from anybody else's. */

import type { Rejection } from "../../base/error.ts";
import { isRejection } from "../../base/error.ts";
import type { Instant } from "../../base/time/instant.ts";
import { sameXml } from "../../base/xml/diff.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { attr, childrenOf, element, idOf, withChildren } from "../../base/xml/node.ts";
import { withMeta } from "../../crm/edit.ts";
import { collectIds, freeId } from "../../crm/language/ids.ts";
import { referencedIds } from "../../crm/language/show.ts";
import { carryOver } from "../../crm/merge.ts";
import {
  changedObjects,
  configurationOf,
  findObject,
  lineOf,
  withObject,
} from "../../crm/objects.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { targetRoleOf } from "../../pacemaker/status/resources.ts";
import { OWN_STOP, Role } from "../../pacemaker/status/roles.ts";
import { configuredPrimitives } from "../../pacemaker/status/status.ts";
import { isPlainSet, isProtecting } from "../change/temporary.ts";
import { withoutOwnMeta } from "./members.ts";

const [SET, ROLE] = ["meta_attributes", "target-role"];

function metaOf(root: XmlElement, id: string): ReadonlyMap<string, string> {
  const found = findObject(root, id)?.element;
  const pairs = (found ? childrenOf(found, SET) : []).flatMap((set) => childrenOf(set, "nvpair"));
  return new Map(
    pairs.reverse().map((pair) => [attr(pair, "name") ?? "", attr(pair, "value") ?? ""]),
  );
}

/** Returns the configuration with these resources disabled, overriding their other meta-attributes. */
export function withOwnStop(start: XmlElement, ids: readonly string[]): XmlElement {
  const shared = referencedIds(configurationOf(start));
  const isPrivate = (el: XmlElement): boolean => !el.attrs.has("id-ref") && !shared.has(idOf(el));
  const isSimple = (set: XmlElement): boolean =>
    isPlainSet(set) && !set.attrs.has("score") && [set, ...set.children].every(isPrivate);
  const { simple = [], other = [] } = Object.groupBy(ids, (id) =>
    childrenOf(findObject(start, id)!.element, SET).every(isSimple) ? "simple" : "other",
  );
  const stopped = withMeta(start, simple, ROLE, (id) =>
    isProtecting(ROLE, metaOf(start, id).get(ROLE) ?? "") ? undefined : OWN_STOP,
  );
  return other.reduce((root, id) => {
    const [el, taken] = [findObject(root, id)!.element, collectIds(root)];
    const pair = element("nvpair", {
      id: freeId(`${id}-stop-role`, taken),
      name: ROLE,
      value: OWN_STOP,
    });
    const set = element(SET, { id: freeId(`${id}-stop`, taken), score: "INFINITY" }, [pair]);
    return withObject(
      root,
      el,
      withChildren(
        el,
        el.children.toSpliced(
          el.children.findIndex(({ name }) => name === SET),
          0,
          set,
        ),
      ),
    );
  }, stopped);
}

/** Like `withOwnStop`, and also for the members that have a target role of their own. */
export function withWholeStop(start: XmlElement, ids: readonly string[], now: Instant): XmlElement {
  const root = withOwnStop(start, ids);
  const members = configuredPrimitives(root, now)
    .filter((leaf) => targetRoleOf(leaf) !== Role.stopped)
    .map(({ name }) => name)
    .filter((name) => lineOf(root, name).some((el) => ids.includes(idOf(el))));
  return withOwnStop(root, [...new Set(members)]);
}

export class OwnStop {
  /** The resources whose target role it sets. */
  readonly ids: readonly string[];

  /** @param stopping `before` with the stop, and with whatever else it needs */
  constructor(
    readonly before: XmlElement,
    readonly stopping: XmlElement,
  ) {
    this.ids = changedObjects(before, stopping)
      .map(({ id }) => id)
      .filter((id) => metaOf(stopping, id).get(ROLE) === OWN_STOP);
  }

  /** Returns whether somebody has set one of its target roles before the stop was written. */
  isOvertakenIn(root: XmlElement): boolean {
    return this.ids.some((id) => metaOf(root, id).get(ROLE) !== metaOf(this.before, id).get(ROLE));
  }

  /** Returns whether it leaves all constraints in place. Otherwise, only its author knows how the resources may run again. */
  get keepsConstraints(): boolean {
    return (sectionOf(this.before, "constraints")?.children ?? []).every((el) => {
      const kept = findObject(this.stopping, idOf(el))?.element;
      return kept !== undefined && sameXml(kept, el);
    });
  }

  /** Returns the resources whose stop somebody else has replaced or removed. */
  overruledIn(root: XmlElement): readonly string[] {
    return this.ids.filter((id) => metaOf(root, id).get(ROLE) !== OWN_STOP);
  }

  /** Returns a later configuration as it would be without the stop. */
  takenBackIn(root: XmlElement): XmlElement | Rejection {
    let undone = carryOver(
      this.stopping,
      this.before,
      withMeta(root, this.overruledIn(root), ROLE, () => OWN_STOP),
    );
    if (isRejection(undone)) return undone;
    // Somebody can have answered a stop that hangs, in the set that was made for the stop.
    for (const id of this.ids) {
      const ours = metaOf(this.stopping, id);
      for (const [name, value] of metaOf(root, id)) {
        if (ours.get(name) !== value) undone = withMeta(undone, [id], name, () => value);
      }
    }
    const removed = this.ids.filter((id) => !metaOf(root, id).has(ROLE));
    return withoutOwnMeta(undone, removed, ROLE);
  }

  /** The same for a user whose access rules allow to set a target role, but not to delete its set. */
  overwrittenIn(root: XmlElement): XmlElement {
    const own = this.ids.filter((id) => metaOf(root, id).get(ROLE) === OWN_STOP);
    return withMeta(root, own, ROLE, (id) => metaOf(this.before, id).get(ROLE) ?? "Started");
  }
}
