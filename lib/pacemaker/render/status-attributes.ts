/**
 * Every element and attribute of the status in XML. Each one also becomes a member in JSON, whose
 * type must never change, and reaches pcs, which refuses a status that its schema does not allow.
 */
import { element, type XmlElement } from "../../base/xml/node.ts";

/** In JSON, a "typed" attribute is an integer or a boolean. A name has one type in all tools. */
type JsonType = "text" | "typed";
type Elements = Readonly<Record<string, Readonly<Record<string, JsonType>>>>;

/** What the schema of Pacemaker 3.0.0 allows. Anything else belongs in `NEWER_ATTRIBUTES`. */
const OLDER_ATTRIBUTES = {
  cluster_options: {
    "symmetric-cluster": "typed",
    "no-quorum-policy": "text",
    "maintenance-mode": "typed",
    "stop-all-resources": "typed",
    "priority-fencing-delay-ms": "typed",
    "stonith-enabled": "typed",
    "stonith-timeout-ms": "typed",
  },
  current_dc: {
    present: "typed",
    version: "text",
    name: "text",
    id: "text",
    with_quorum: "typed",
    mixed_version: "typed",
  },
  stack: { type: "text", "pacemakerd-state": "text" },
  last_update: { time: "text", origin: "text" },
  last_change: { time: "text", user: "text", client: "text", origin: "text" },
  nodes_configured: { number: "typed" },
  resources_configured: { number: "typed", disabled: "typed", blocked: "typed" },
  summary: {},
  node: {
    name: "text",
    id: "text",
    online: "typed",
    standby: "typed",
    standby_onfail: "typed",
    maintenance: "typed",
    pending: "typed",
    unclean: "typed",
    health: "text",
    feature_set: "text",
    shutdown: "typed",
    expected_up: "typed",
    is_dc: "typed",
    resources_running: "typed",
    type: "text",
    id_as_resource: "text",
    cached: "typed",
  },
  resource: {
    id: "text",
    resource_agent: "text",
    role: "text",
    target_role: "text",
    active: "typed",
    orphaned: "typed",
    blocked: "typed",
    maintenance: "typed",
    managed: "typed",
    failed: "typed",
    failure_ignored: "typed",
    nodes_running_on: "typed",
    pending: "typed",
    locked_to: "text",
    description: "text",
  },
  group: {
    id: "text",
    number_resources: "typed",
    maintenance: "typed",
    managed: "typed",
    disabled: "typed",
    description: "text",
  },
  clone: {
    id: "text",
    multi_state: "typed",
    unique: "typed",
    maintenance: "typed",
    managed: "typed",
    disabled: "typed",
    failed: "typed",
    failure_ignored: "typed",
    target_role: "text",
    description: "text",
  },
  bundle: {
    id: "text",
    type: "text",
    image: "text",
    unique: "typed",
    maintenance: "typed",
    managed: "typed",
    failed: "typed",
  },
  replica: { id: "text" },
  operation_history: {
    call: "typed",
    task: "text",
    rc: "typed",
    rc_text: "text",
    interval: "text",
    "last-rc-change": "text",
    "exec-time": "text",
    "queue-time": "text",
  },
  node_history: {},
  resource_history: {
    id: "text",
    orphan: "typed",
    "migration-threshold": "typed",
    "fail-count": "typed",
    "last-failure": "text",
  },
  failure: {
    op_key: "text",
    node: "text",
    exitstatus: "text",
    exitreason: "text",
    exitcode: "typed",
    call: "typed",
    status: "text",
    "last-rc-change": "text",
    queued: "text",
    exec: "text",
    interval: "text",
    task: "text",
  },
  node_attributes: {},
  attribute: { name: "text", value: "text", expected: "text" },
  tickets: {},
  ticket: { id: "text", status: "text", standby: "typed", "last-granted": "text" },
  bans: {},
  ban: {
    id: "text",
    resource: "text",
    node: "text",
    weight: "text",
    "promoted-only": "typed",
    master_only: "text",
  },
  nodes: {},
  resources: {},
  failures: {},
  fence_event: {
    action: "text",
    target: "text",
    client: "text",
    origin: "text",
    status: "text",
    "exit-reason": "text",
    "extended-status": "text",
    delegate: "text",
    completed: "text",
  },
  fence_history: { status: "text" },
} as const satisfies Elements;

/** These attributes are left out on a host that has the schema of Pacemaker 3.0.0. */
export const NEWER_ATTRIBUTES = {
  cluster_options: { "fencing-enabled": "typed", "fencing-timeout-ms": "typed" },
  resource: { removed: "typed" },
  resource_history: { removed: "typed" },
} as const satisfies Elements;

/** No schema has these elements, so older-xml.ts turns them into notes. */
const HOLDS = {
  holds: {},
  hold: {
    reason: "text",
    stale: "text",
    nodes: "text",
    resources: "text",
    until: "text",
    text: "text",
  },
} as const satisfies Elements;

type Declared = typeof OLDER_ATTRIBUTES & typeof NEWER_ATTRIBUTES & typeof HOLDS;

/** Returns an element of the status. The compiler refuses names that are not declared above. */
export function statusElement<Name extends keyof Declared, Given extends string = never>(
  name: Name,
  attrs: { readonly [Key in Given]: Key extends keyof Declared[Name] ? string | undefined : never },
  children?: readonly XmlElement[],
): XmlElement {
  return element(name, attrs, children);
}

/** Returns the names of the attributes that have this type in JSON. */
export function statusAttributes(type: JsonType): readonly string[] {
  return [OLDER_ATTRIBUTES, NEWER_ATTRIBUTES, HOLDS]
    .flatMap((elements: Elements) => Object.values(elements))
    .flatMap((types) => Object.keys(types).filter((name) => types[name] === type));
}
