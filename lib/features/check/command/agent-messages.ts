/**
 * The last messages of an agent that lets no instance be promoted. None of its operations fails, so
 * only the logs of the hosts have them, and only a user who may read those gets them.
 */
import { secretsIn } from "../../../base/secrets.ts";
import { visibleText } from "../../../base/visible-text.ts";
import { attr } from "../../../base/xml/node.ts";
import type { Session } from "../../../cli/tool.ts";
import { askHostsIfPossible } from "../../../client/host-exchange.ts";
import { DEFAULT_CONF_PATH } from "../../../corosync/conf/path.ts";
import { hostLog } from "../../../host/host-log.ts";
import { resourcesNamed } from "../../../pacemaker/explain/explain.ts";
import type { Explanation } from "../../../pacemaker/explain/explanation.ts";
import { lastMessages } from "../../../pacemaker/ocf/cause.ts";
import type { ClusterStatus, ResourceState } from "../../../pacemaker/status/state.ts";
import { type HostLog, readHostLog } from "../../../wire/host-log.ts";

const PATIENCE_MS = 2000;

/** Returns the resources whose agents keep these from having a primary. */
function unwilling({ resource, obstacles }: Pick<Explanation, "resource" | "obstacles">): string[] {
  return obstacles.flatMap((one) => {
    if (one.kind === "needs")
      return unwilling({ resource: one.chain.at(-1) ?? resource, obstacles: one.because });
    const reasons =
      one.kind === "not-promoted" ? one.instances.flatMap((each) => each.reasons) : [];
    return reasons.some(({ cause, change }) => cause.kind === "promotion-score" && change < 0)
      ? resource
      : [];
  });
}

async function logsByNode(session: Session): Promise<ReadonlyMap<string, HostLog | undefined>> {
  const [own, { answers }] = await Promise.all([
    hostLog(DEFAULT_CONF_PATH, {}).catch(() => undefined),
    askHostsIfPossible(session, { ask: "log", after: {} }, undefined, PATIENCE_MS),
  ]);
  return new Map(answers.map(({ node, text }) => [node, readHostLog(text)])).set(
    session.hostName,
    own,
  );
}

function messagesIn(log: HostLog | undefined, { name, config }: ResourceState): readonly string[] {
  if (log === undefined) return ["(its log cannot be read from here)"];
  const secrets = config.parameters
    .flatMap(({ children }) => children)
    .flatMap((pair) => secretsIn(attr(pair, "name") ?? "", attr(pair, "value") ?? ""));
  const found = lastMessages(log.parts.map(({ text }) => text).join("\n"), name, secrets);
  return found.length > 0 ? found : ["(none at the end of its log)"];
}

/** Returns a paragraph for each agent that lets no instance be promoted. */
export async function agentMessages(
  session: Session,
  status: ClusterStatus,
  explanations: readonly Explanation[],
): Promise<readonly string[]> {
  const leaves = [...new Set(explanations.flatMap(unwilling))].flatMap((name) =>
    resourcesNamed(status, name),
  );
  if (leaves.length === 0) return [];
  const logs = await logsByNode(session);
  return [...Map.groupBy(leaves, ({ name }) => name)].map(([name, instances]) => {
    const lines = status.nodes.flatMap((node) => {
      const leaf = instances.find(({ active }) => active.includes(node));
      const messages = leaf === undefined ? [] : messagesIn(logs.get(node.name), leaf);
      return messages.map((message) => visibleText(`  ${node.name}: ${message}`));
    });
    return [`The last messages of the agent of ${name}:`, ...lines, ""].join("\n");
  });
}
