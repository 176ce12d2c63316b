/** A configuration as text. */

import type { XmlElement } from "../base/xml/node.ts";
import { sectionOf } from "../pacemaker/cib/document.ts";
import { type HostStyle, printContext } from "./edit.ts";
import { fencing, TOPOLOGY_ID } from "./language/fencing.ts";
import { showObject } from "./language/show.ts";
import type { PrintContext } from "./language/syntax.ts";
import type { ConfigObject } from "./objects.ts";
import { listObjects, orderObjects } from "./objects.ts";
import type { WorkingCopy } from "./working-copy.ts";

/** In a whole configuration, crmsh 4.4.1 also shows a topology that has no levels. */
function emptyTopology(
  root: XmlElement,
  shown: readonly ConfigObject[],
  { layout }: PrintContext,
): readonly ConfigObject[] {
  const element = layout === "4.4.1" ? sectionOf(root, fencing.section) : undefined;
  if (element?.children.length !== 0 || shown.length < listObjects(root).length) return [];
  return [{ id: TOPOLOGY_ID, kind: fencing, element, container: undefined }];
}

/** Returns the objects in crm syntax, or as XML where necessary. */
export function showText(
  copy: WorkingCopy,
  objects: readonly ConfigObject[],
  sorted: boolean,
  style?: HostStyle,
): string {
  const context = printContext(copy.root, style);
  const rows = orderObjects(
    [...objects, ...emptyTopology(copy.root, objects, context)],
    sorted,
    context.layout,
  ).map((object) => ({
    object,
    shown: showObject(object.element, object.kind, context),
  }));
  // The XML of a container includes its members.
  const inXml = new Set(rows.filter((r) => !r.shown.isCrmSyntax).map((r) => r.object.element));
  return rows
    .filter(({ object }) => object.container === undefined || !inXml.has(object.container))
    .map(({ shown }) => `${shown.text}\n`)
    .join("");
}
