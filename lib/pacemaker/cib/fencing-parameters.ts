/** Parameters that every fencing resource accepts, whatever its agent. */
import type { OptionType } from "./options.ts";

/** One parameter of a fencing resource that the fencer itself reads. */
export interface FencingParameter {
  readonly name: string;
  readonly type: OptionType;
  readonly values?: readonly string[];
  readonly default: string | undefined;
  readonly help: string;
  /** Set if wrong values are dangerous. */
  readonly note?: "advanced";
}

/** The words of a list and of a map. A backslash makes the next character part of the word. */
const LIST_WORD = /(?:\\.?|[^\s,;\\])+/gs;
const MAP_WORD = /(?:\\.?|[^\s;\\])+/gs;
const MAP_ENTRY = /^((?:\\.|[^:=\\])+)[:=](.*)$/s;

function unescaped(word: string): string {
  return word.replaceAll("\\", "");
}

/** Returns the nodes in a `pcmk_host_list`. */
export function parseNodeList(text: string): readonly string[] {
  return (text.match(LIST_WORD) ?? []).map(unescaped);
}

/**
 * Parses a value that is set per node, such as `node1:plug1;node2=plug2` in `pcmk_host_map` or `node1:5s` in
 * `pcmk_delay_base`, into pairs of node and text; the text is undefined if a node stands alone. Plugs can contain commas.
 */
export function parseNodeMap(text: string): readonly (readonly [string, string | undefined])[] {
  return (text.match(MAP_WORD) ?? []).map((word) => {
    const [, node = word, value] = MAP_ENTRY.exec(word) ?? [];
    return [unescaped(node), value === undefined ? undefined : unescaped(value)];
  });
}

/** Returns the nodes (in lower case) that the list or the map of a device names. */
export function namedTargets(parameters: ReadonlyMap<string, string>): ReadonlySet<string> {
  const names = [
    ...parseNodeList(parameters.get("pcmk_host_list") ?? ""),
    ...parseNodeMap(parameters.get("pcmk_host_map") ?? "").map(([node]) => node),
  ];
  return new Set(names.map((name) => name.toLowerCase()));
}

/**
 * Returns the nodes (in lower case) whose plug a `pcmk_host_map` does not state clearly, and what is wrong. A part of a
 * name may be the name of another machine.
 */
export function unclearPlugs(text: string): ReadonlyMap<string, string> {
  const unclear = new Map<string, string>();
  const plugs = new Map<string, string>();
  // Each escaped character becomes a letter, so that only real separators are left, and the words stay where they are.
  const masked = text.replace(/\\./gs, "xx");
  for (const { 0: word, index } of text.matchAll(MAP_WORD)) {
    const [node = "", plug = ""] = parseNodeMap(word)[0] ?? [];
    const key = node.toLowerCase();
    const end = index + word.length;
    const entry = masked.slice(index, end);
    if (plug === "")
      unclear.set(key, `has no plug for ${node}; use the form node1:plug1;node2:plug2`);
    else if (entry.endsWith("\\") || /^\s+[^\s;:=]+(?:[\s;]|$)/.test(masked.slice(end))) {
      unclear.set(
        key,
        `has an incomplete plug for ${node}; put a backslash before each space in a plug`,
      );
    } else if (/[:=].*,.*[:=]/.test(entry)) {
      unclear.set(key, `has another entry in the plug for ${node}; separate nodes with semicolons`);
    } else if ((plugs.get(key) ?? plug) !== plug) {
      unclear.set(key, `has two entries for ${node}; use the form ${node}:plug1,plug2`);
    }
    plugs.set(key, plug);
  }
  return unclear;
}

const ACTIONS = ["reboot", "off", "on", "list", "monitor", "status"] as const;

/** Returns the parameters that exist once for each action. */
function actionParameters(action: (typeof ACTIONS)[number]): readonly FencingParameter[] {
  const note = "advanced" as const;
  return [
    {
      name: `pcmk_${action}_action`,
      type: "string",
      default: action,
      help: `Command that the agent gets for '${action}'`,
      note,
    },
    {
      name: `pcmk_${action}_timeout`,
      type: "timeout",
      default: "60s",
      help: `How long '${action}' can take; fencing-timeout if not set`,
      note,
    },
    {
      name: `pcmk_${action}_retries`,
      type: "integer",
      default: "2",
      help: `How many times to try '${action}' before its timeout`,
      note,
    },
  ];
}

/** All parameters, in the order in which help lists them. */
export const fencingParameters: readonly FencingParameter[] = [
  {
    name: "pcmk_host_argument",
    type: "string",
    default: undefined,
    help: "Agent parameter that names the target; 'none' if the agent has none",
    note: "advanced",
  },
  {
    name: "pcmk_host_map",
    type: "string",
    default: undefined,
    help: "What the device calls each node: node1:1;node2:2,3",
  },
  {
    name: "pcmk_host_list",
    type: "string",
    default: undefined,
    help: "Nodes that the device can fence",
  },
  {
    name: "pcmk_host_check",
    type: "select",
    values: ["dynamic-list", "static-list", "status", "none"],
    default: undefined,
    help: "How the cluster finds out which nodes the device can fence",
  },
  {
    name: "pcmk_delay_max",
    type: "duration",
    default: "0s",
    help: "Wait a random time, at most this long, before fencing",
  },
  {
    name: "pcmk_delay_base",
    type: "string",
    default: "0s",
    help: "Wait at least this long before fencing; can be set per node: node1:10s;node2:5s",
  },
  {
    name: "pcmk_action_limit",
    type: "integer",
    default: "1",
    help: "How many actions the device can run at the same time; -1 for no limit",
  },
  ...ACTIONS.flatMap(actionParameters),
];
