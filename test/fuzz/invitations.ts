/**
 * Sends altered join requests to a member's side of `quorate join`. A host that knows the token may
 * only get a configuration with one more node.
 */
import { CrmError } from "../../lib/base/error.ts";
import { Prng } from "../../lib/base/prng.ts";
import { newClusterConfiguration } from "../../lib/corosync/conf/new-cluster.ts";
import { withNewHost } from "../../lib/features/join/command/node-changes.ts";
import {
  decodeInvitationMessage,
  encodeInvitationMessage,
  type InvitationMessage,
} from "../../lib/features/join/invitation.ts";
import { configOf } from "../../lib/host/conf-file.ts";
import { mutate } from "./mutation.ts";

const file = {
  path: "corosync.conf",
  text: newClusterConfiguration("web", { name: "server6", addresses: ["10.0.0.6"] }),
};
const networks = [{ address: "10.0.0.7", netmask: "255.255.255.0" }];
const program = { version: "0.9.0", lowest: 9, highest: 9 };
const samples = [
  { kind: "request", request: { name: "server7", networks, program } },
  { kind: "request", request: { name: "a.b-c", networks, chosen: ["fd00::7"], program } },
  { kind: "ready" },
  { kind: "refused", reason: "no" },
] satisfies readonly InvitationMessage[];
const encoded = samples.map(encodeInvitationMessage);

/** Alters a message of a host that knows the token. Returns whether it would be admitted. @throws Error if that does harm */
function alterInside(random: Prng): boolean {
  const message = decodeInvitationMessage(
    mutate(random, random.pick(encoded), random.pick(encoded)),
  );
  if (message?.kind !== "request") return false;
  let text: string;
  try {
    text = withNewHost(file, "server6", message.request);
  } catch (error) {
    if (error instanceof CrmError) return false;
    throw error;
  }
  const [before, after] = [configOf(file), configOf({ ...file, text })];
  const [known, added, ...more] = after.nodes;
  const isSame = known?.address === before.nodes[0]?.address && more.length === 0;
  if (isSame && added?.votes === 1 && after.quorum?.expected_votes === undefined) return true;
  throw new Error(`a new host has changed more than its own entry:\n${text}`);
}

/** Returns how many requests were accepted. @throws Error with what went wrong */
export function fuzzInvitations(seed: number, count: number): { readonly accepted: number } {
  const random = new Prng(seed);
  let accepted = 0;
  for (let done = 0; done < count; done++) if (alterInside(random)) accepted++;
  return { accepted };
}
