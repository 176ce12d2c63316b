/** The constraints that move a resource: a preference for a node, or a ban from one. The shell and crm_resource make the same. */
import { attr, child, element, type XmlElement } from "../../base/xml/node.ts";

export interface Move {
  readonly resource: string;
  readonly node: string;
  /** Concerns only where it is promoted, not where it runs. */
  readonly promoted?: boolean;
  /** When it expires, as text; undefined for never. */
  readonly until: string | undefined;
}

/** The ids of a constraint and of the rule that it has if it expires. */
interface Ids {
  readonly constraint: string;
  readonly rule: string;
  readonly expression: string;
  readonly end: string;
}

/** Returns the id of the preference that a resource has. */
export function preferenceId(resource: string): string {
  return `cli-prefer-${resource}`;
}

/** Returns the id of a ban; with "" as the node, what the ids of all bans of this resource start with. */
export function banId(resource: string, node: string): string {
  return `cli-ban-${resource}-on-${node}`;
}

/** Says which command has made a constraint. After a rename or a new group, its id has another name than its resource. */
export function moveKindOf(id: string): "move" | "ban" | undefined {
  if (id.startsWith(preferenceId(""))) return "move";
  return /^cli-ban-.+-on-/.test(id) ? "ban" : undefined;
}

/** DRBD bans outdated copies of the data with such constraints. */
export function isDrbdFence(id: string): boolean {
  return id.startsWith("drbd-fence-by-");
}

/** Returns the constraint that moves a resource to a node. */
export function preferenceForNode(move: Move): XmlElement {
  const { resource } = move;
  return constraint(move, "INFINITY", {
    constraint: preferenceId(resource),
    rule: `cli-prefer-rule-${resource}`,
    expression: `cli-prefer-expr-${resource}`,
    end: `cli-prefer-lifetime-end-${resource}`,
  });
}

/** Returns the constraint that keeps a resource away from a node. */
export function banFromNode(move: Move): XmlElement {
  const id = banId(move.resource, move.node);
  return constraint(move, "-INFINITY", {
    constraint: id,
    rule: `${id}-rule`,
    expression: `${id}-expr`,
    end: `${id}-lifetime`,
  });
}

/** Returns the warning for somebody who bans a resource. */
export function banWarning({ resource, node, promoted }: Omit<Move, "until">): string {
  const what = promoted === true ? "being promoted" : "running";
  return (
    `WARNING: Creating rsc_location constraint '${banId(resource, node)}' with a score of -INFINITY for resource ${resource} on ${node}.\n` +
    `\tThis will prevent ${resource} from ${what} on ${node} until the constraint is removed using the clear option or by editing the CIB with an appropriate tool.\n` +
    `\tThis will be the case even if ${node} is the last node in the cluster`
  );
}

/** Returns when the constraint of a move expires, as text; undefined for never. */
export function endOfMove(location: XmlElement): string | undefined {
  const date = child(child(location, "rule") ?? location, "date_expression");
  return date && attr(date, "end");
}

function constraint(move: Move, score: string, ids: Ids): XmlElement {
  const { resource: rsc, node, until } = move;
  const role = move.promoted === true ? "Promoted" : "Started";
  const id = ids.constraint;
  if (until === undefined) return element("rsc_location", { id, rsc, role, node, score });
  const rule = element("rule", { id: ids.rule, score, "boolean-op": "and" }, [
    element("expression", {
      id: ids.expression,
      attribute: "#uname",
      operation: "eq",
      value: node,
      type: "string",
    }),
    element("date_expression", { id: ids.end, operation: "lt", end: until }),
  ]);
  return element("rsc_location", { id, rsc, role }, [rule]);
}
