/** What `quorate adopt` asks of the running cluster, whichever stack that is. Each call has a connection of its own, as daemons come and go. */

import { listText } from "../../base/list-text.ts";
import type { Instant } from "../../base/time/instant.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { makePatchset } from "../../base/xml/patch.ts";
import type { Session } from "../../cli/tool.ts";
import { connectAttributes } from "../../client/attributes.ts";
import { connectCib } from "../../client/cib.ts";
import { connectController } from "../../client/controller.ts";
import { connectCpg } from "../../client/cpg.ts";
import { connectVotequorum } from "../../client/votequorum.ts";
import { localInstant } from "../../host/local-time.ts";
import { raiseVersion } from "../../pacemaker/cib/document.ts";
import { isProbe } from "../../pacemaker/status/results.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { VotequorumFlag } from "../../wire/ipc/services-votequorum.ts";
import type { KeptAttribute } from "../kept-attributes.ts";
import { keptAttributes } from "../kept-attributes.ts";
import { cleanUpResources } from "./cleanup.ts";

const ATTRIBUTE_MS = 10_000;
const POLL_MS = 250;
const MOST_ATTEMPTS = 20;

async function ask<Client extends { close(): void }, Answer>(
  opening: Promise<Client>,
  question: (client: Client) => Promise<Answer>,
): Promise<Answer> {
  const client = await opening;
  try {
    return await question(client);
  } finally {
    client.close();
  }
}

export const instantOf = (session: Session): Instant =>
  localInstant(Math.floor(session.now() / 1000));

export function liveCib(session: Session): Promise<XmlElement> {
  return ask(connectCib(session), async (client) => (await client.document()).root);
}

/** Returns the request that turns one CIB into another in a single change, and leaves alone what others have changed meanwhile. */
export function changeRequest(
  before: XmlElement,
  after: XmlElement,
): { readonly op: "cib_apply_diff"; readonly data: XmlElement } | undefined {
  const data = makePatchset(before, after, { versions: false });
  return data && { op: "cib_apply_diff", data };
}

export async function changeCib(
  session: Session,
  before: XmlElement,
  after: XmlElement,
): Promise<void> {
  const request = changeRequest(before, after);
  if (request !== undefined) await ask(connectCib(session), (client) => client.run(request));
}

/**
 * Changes the configuration only if nobody has changed anything since it was read, and otherwise begins again. Returns the result.
 * @param edit returns the same CIB if there is nothing to change
 */
export function editCib(
  session: Session,
  edit: (root: XmlElement) => XmlElement,
): Promise<XmlElement> {
  return ask(connectCib(session), async (client) => {
    for (let attempt = 1; ; attempt++) {
      const { root } = await client.document();
      const edited = edit(root);
      if (edited === root) return root;
      const next = raiseVersion(edited, true);
      try {
        await client.run({ op: "cib_apply_diff", data: makePatchset(root, next)! });
        return next;
      } catch (error) {
        if (attempt === MOST_ATTEMPTS) throw error;
      }
    }
  });
}

export function ownNodeName(session: Session): Promise<string | undefined> {
  return ask(connectController(session), async (client) => (await client.nodeInfo())?.name);
}

/** Returns the names of all process groups in the ring. */
export function processGroups(session: Session): Promise<readonly string[]> {
  return ask(connectCpg(session.ipc), async (cpg) => [
    ...new Set((await cpg.groups()).map((name) => name.replace(/\0+$/, ""))),
  ]);
}

/** Returns whether the quorum device gives its vote to this node. */
export function hasDeviceVote(session: Session, nodeId: number): Promise<boolean> {
  return ask(connectVotequorum(session.ipc), async (client) => {
    const flags = (await client.info(nodeId))?.flags ?? 0;
    return (flags & VotequorumFlag.deviceCastsVote) !== 0;
  });
}

/** Sets those of these attributes that have no value, and waits until the CIB has them. */
export function setAttributes(
  session: Session,
  attributes: readonly KeptAttribute[],
  remote: ReadonlySet<string>,
): Promise<void> {
  const until = session.now() + ATTRIBUTE_MS;
  return ask(connectAttributes(session), async (client) => {
    for (let isFirst = true; ; isFirst = false) {
      const present = keptAttributes(await liveCib(session));
      const known = new Set(present.map(({ node, name }) => `${node} ${name}`));
      const missing = attributes.filter(({ node, name }) => !known.has(`${node} ${name}`));
      if (missing.length === 0) return;
      if (session.now() > until) {
        const names = missing.map(({ node, name }) => `${name} of ${node}`);
        throw new Error(`these attributes could not be restored: ${listText(names, 5)}`);
      }
      for (const { node, name, value } of isFirst ? missing : []) {
        await client.update({ name, value, host: node, isRemote: remote.has(node) });
      }
      await session.sleep(POLL_MS);
    }
  });
}

/** Makes the cluster forget its failed probes, on all nodes or on these, so that it repeats them. */
export async function repeatProbes(
  session: Session,
  status: ClusterStatus,
  nodes?: readonly string[],
): Promise<void> {
  for (const { resource, node, operation } of status.failures) {
    if (!isProbe(operation) || nodes?.includes(node.name) === false) continue;
    await cleanUpResources(session, status, {
      resource,
      node,
      onlyFailed: true,
      operation: "monitor",
      interval: "0",
    });
  }
}
