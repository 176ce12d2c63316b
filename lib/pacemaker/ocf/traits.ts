/**
 * What the manager needs to know about an agent: which changed parameters need a restart and which only a reload, and
 * which are secret. OCF 1.1 agents mark parameters as reloadable; for older agents that can reload, these are the ones
 * that are not unique.
 */
import { isTrue } from "../../base/truth.ts";
import { attr, child } from "../../base/xml/node.ts";
import { metadataRoot } from "./metadata.ts";

export interface AgentTraits {
  /** The action that reloads; undefined if the agent has none. */
  readonly reload: "reload-agent" | "reload" | undefined;
  /** Parameters whose change needs a restart, in reverse order of the meta-data. */
  readonly restart: readonly string[];
  /** Parameters that no two resources may share, as they name what the resource is. */
  readonly unique: readonly string[];
  /** Parameters whose values must not be shown, in the same order. */
  readonly secret: readonly string[];
  /** Parameters that name a pid file or a folder, with their defaults. */
  readonly paths: ReadonlyMap<string, string>;
}

/** Secret if the agent marks nothing as private. */
const SECRET_BY_NAME: ReadonlySet<string> = new Set(["password", "passwd", "user"]);

function isAtLeast11(version: string): boolean {
  const [major = 0, minor = 0] = version.trim().split(".").map(Number);
  return major > 1 || (major === 1 && minor >= 1);
}

/**
 * Reads the output of the meta-data action of an agent.
 * @throws XmlError if it is not XML
 */
export function readTraits(text: string, agent: string): AgentTraits {
  const root = metadataRoot(text, agent);
  const version = child(root, "version")?.text ?? "1.0";
  const actions = new Set((child(root, "actions")?.children ?? []).map((a) => attr(a, "name")));
  const parameters = (child(root, "parameters")?.children ?? [])
    .filter((p) => p.name === "parameter" && attr(p, "name") !== undefined)
    .reverse();
  const names = (chosen: typeof parameters) => chosen.map((p) => attr(p, "name")!);
  const isModern = isAtLeast11(version);
  const reloadAction = isModern ? "reload-agent" : "reload";
  const places = parameters.flatMap((p) => {
    const content = child(p, "content");
    const defaultValue = content === undefined ? undefined : attr(content, "default");
    const name = attr(p, "name")!;
    return /pid|dir/i.test(name) ? [[name, defaultValue ?? ""] as const] : [];
  });
  const marked = parameters.filter((p) => isTrue(attr(p, "private")));
  return {
    paths: new Map(places),
    reload: actions.has(reloadAction) ? reloadAction : undefined,
    restart: names(
      parameters.filter((p) =>
        isModern ? !isTrue(attr(p, "reloadable")) : isTrue(attr(p, "unique")),
      ),
    ),
    unique: names(parameters.filter((p) => isTrue(attr(p, "unique")) || attr(p, "unique-group"))),
    secret: names(
      marked.length > 0 ? marked : parameters.filter((p) => SECRET_BY_NAME.has(attr(p, "name")!)),
    ),
  };
}
