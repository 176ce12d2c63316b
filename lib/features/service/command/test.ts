/** `quorate service test`: moves a service to each node and back, and measures the outages. */
import { durationText } from "../../../base/duration-text.ts";
import { CrmError, Interrupted } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { dateTimeText } from "../../../base/time/iso8601.ts";
import { idOf } from "../../../base/xml/node.ts";
import { printLine, printWarnings, succeed } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { withSignalsNoted } from "../../../control/command/while-stopped.ts";
import { withMoves } from "../../../control/verbs/moves.ts";
import { deleteObjects } from "../../../crm/references.ts";
import { nvpairValue } from "../../../pacemaker/cib/attributes.ts";
import { type CibDoc, cibDoc, sectionOf } from "../../../pacemaker/cib/document.ts";
import { preferenceForNode, preferenceId } from "../../../pacemaker/cib/move-constraints.ts";
import {
  isCloned,
  serviceHealth,
  serviceParts,
  servingNode,
} from "../../../pacemaker/status/services.ts";
import type { ResourceState } from "../../../pacemaker/status/state.ts";
import { topOf } from "../../../pacemaker/status/tree.ts";
import { longestSilence, tryConnecting } from "../system/outage-meter.ts";
import { ServiceInCluster } from "./cluster.ts";
import type { ServiceArgs } from "./options.ts";
import { refuseOtherOptions } from "./options.ts";

/** Enough for a unit to use up the timeouts of its stop and of its start. */
const SERVICE_WAIT_MS = 240_000;

interface Probe {
  readonly what: string;
  answers(): Promise<boolean>;
}

/** Returns the best way to see the service from here: its port, its address, or else the status. */
async function probeFor(
  cluster: ServiceInCluster,
  parts: readonly ResourceState[],
): Promise<Probe> {
  const values = (name: string): readonly string[] =>
    parts.flatMap(({ config }) => nvpairValue(config.xml, "instance_attributes", name) ?? []);
  const [ip = ""] = values("ip");
  const url = URL.parse(values("url")[0] ?? "");
  const port = Number(url?.port) || (url?.protocol === "https:" ? 443 : 80);
  const usual = await tryConnecting(ip, port);
  if (usual === "silent") {
    const what = `the status of the cluster, because this host gets no answer from port ${port} of ${ip}`;
    return { what, answers: async () => servingNode(await cluster.parts()) !== undefined };
  }
  const good = [usual, "accepted"];
  return {
    what: usual === "accepted" ? `port ${port} of ${ip}` : `whether the address ${ip} answers`,
    answers: async () => good.includes(await tryConnecting(ip, port)),
  };
}

class Tour {
  /** @param resource what is moved */
  constructor(
    private readonly cluster: ServiceInCluster,
    private readonly resource: string,
    private readonly probe: Probe,
  ) {}

  cleared(doc: CibDoc): CibDoc {
    const { root, ok } = deleteObjects(doc.root, [preferenceId(this.resource)]);
    return ok ? cibDoc(root) : doc;
  }

  /** The constraint expires, in case this program is killed or its host lost. */
  private moved(doc: CibDoc, node: string): CibDoc {
    const epoch = Math.ceil(this.cluster.session.clusterTime() + SERVICE_WAIT_MS / 1000);
    const until = dateTimeText({ epoch, offset: 0 });
    const constraint = preferenceForNode({ resource: this.resource, node, until });
    return cibDoc(withMoves(doc.root, { added: [constraint] }));
  }

  canRunOn(doc: CibDoc, node: string): boolean {
    return this.cluster.plannedNode(this.moved(doc, node)) === node;
  }

  /** Returns whether the service works on that node afterwards. @throws Interrupted */
  async moveTo(node: string, isInterrupted: () => boolean): Promise<boolean> {
    const { cluster } = this;
    const { session, name } = cluster;
    const from = servingNode(await cluster.parts()) ?? "nowhere";
    if (from === node) return true;
    session.progress?.("start", `Moving ${name} to ${node}`);
    const outageMs = await longestSilence(this.probe.answers, async () => {
      await cluster.change("verb", (doc) => this.moved(doc, node));
      await cluster.until((parts) => isInterrupted() || servingNode(parts) === node);
      if (isInterrupted()) throw new Interrupted();
    });
    const status = cluster.statusOf(await cluster.ports.cib.query());
    const health = serviceHealth(status, serviceParts(status, name));
    const hasArrived = health.node === node && health.condition === "healthy";
    if (hasArrived && outageMs !== undefined) {
      printLine(
        session,
        "success",
        `${from} to ${node}: outage ${durationText(outageMs, "hundredths")}`,
      );
      return true;
    }
    const what = hasArrived ? "runs there, but does not answer" : "does not work there";
    const see = `see "crm status" and "quorate history --resource ${this.resource}"`;
    printLine(session, "fail", `${from} to ${node}: ${name} ${what}; ${see}`);
    return false;
  }
}

export async function testService(args: ServiceArgs, session: Session): Promise<ToolResult> {
  refuseOtherOptions("test", args);
  const cluster = new ServiceInCluster(session, args._);
  const { name } = cluster;
  const live = await cluster.ports.cib.query();
  const parts = cluster.partsIn(live);
  const home = servingNode(parts);
  if (home === undefined || cluster.plannedNode(live) === undefined) {
    session.warn(cluster.reason(live, (part) => part.failed || part.active.length === 0));
    throw new CrmError(`${name} must work, and be managed, before it is tested`, Exit.unsatisfied);
  }
  const resource = topOf(parts.find((part) => !isCloned(part))!).name;
  if (sectionOf(live.root, "constraints")?.children.map(idOf).includes(preferenceId(resource))) {
    const text = `${name} is being tested, or was moved by hand; "crm resource clear ${resource}" ends that`;
    throw new CrmError(text, Exit.unsatisfied);
  }
  const probe = await probeFor(cluster, parts);
  const tour = new Tour(cluster, resource, probe);
  const others = cluster.statusOf(live).nodes.filter((one) => !one.isRemote && one.name !== home);
  const nodes = others.map((one) => one.name).filter((node) => tour.canRunOn(live, node));
  for (const { name: node } of others.filter((one) => !nodes.includes(one.name))) {
    const see = `see "quorate explain ${resource} ${node}"`;
    printWarnings(
      session,
      `warning: ${node} is left out, as ${name} cannot run there now; ${see}\n`,
    );
  }
  if (nodes.length === 0) throw new CrmError(`no other node can run ${name}`, Exit.unsatisfied);
  printLine(session, "info", `${name} moves to ${[...nodes, `back to ${home}`].join(", then ")}.`);
  if (args.dryRun) return succeed(session, "Nothing was changed.");
  printLine(session, "info", `Measuring ${probe.what}.`);
  return await withSignalsNoted(session, async (isInterrupted) => {
    try {
      const results: boolean[] = [];
      for (const node of [...nodes, home]) results.push(await tour.moveTo(node, isInterrupted));
      return { exit: results.includes(false) ? Exit.error : Exit.ok };
    } finally {
      await cluster.change("verb", (doc) => tour.cleared(doc));
    }
  });
}
