/**
 * Checks the actions of agents on nodes that can be fenced: there are no more copies than the configuration allows, only one
 * is promoted, and the members of a group start and stop one after the other.
 */
import type { World } from "../../../lib/simulator/world.ts";
import { othersWith } from "./one-copy.ts";
import { Violation } from "./violation.ts";

const CLONE_MAX = 2;
/** A resource that died by itself is noticed by the next monitor. */
const NOTICE_MS = 15_000;

export function auditAction(world: World, nodeId: number, resource: string, action: string): void {
  const { agents } = world;
  const where = `on server${nodeId}`;
  if (resource === "c1" && action === "start") {
    const others = othersWith(world, nodeId, agents.nodesOf("c1"));
    if (others.length >= CLONE_MAX) {
      throw new Violation(`c1 starts ${where} beside ${others.map(({ name }) => name).join(" ")}`);
    }
  }
  if (resource === "p1" && action === "promote") {
    const [other] = othersWith(world, nodeId, agents.promotedOn("p1"));
    if (other !== undefined) throw new Violation(`p1 is promoted ${where} and on ${other.name}`);
  }
  auditOrder(world, nodeId, resource, action);
}

function auditOrder(world: World, nodeId: number, resource: string, action: string): void {
  const { agents, now } = world;
  const position = Number(/^g(\d)$/.exec(resource)?.[1]);
  if (!(position > 0) || now - agents.lastDeath < NOTICE_MS) return;
  const runs = (at: number) => agents.isRunning(nodeId, `g${at}`);
  // No monitor reports a death if the controller stands still between a start and its first monitor.
  const seemsToRun = (at: number) => runs(at) || agents.unmonitored.has(`${nodeId} g${at}`);
  if (action === "start" && position > 1 && !seemsToRun(position - 1)) {
    throw new Violation(`${resource} starts on server${nodeId} before g${position - 1}`);
  }
  if (action === "stop" && runs(position + 1)) {
    throw new Violation(`${resource} stops on server${nodeId} before g${position + 1}`);
  }
}
