/** Joins the instances of all hosts to services, and writes them in crm's language. */

import { FITNESS } from "../../base/fitness.ts";
import { ACCEPT_SPLIT, SERVICE_MARK } from "../../pacemaker/cib/meta.ts";
import {
  AFTER_FAILURES,
  addressPart,
  fitnessPart,
  KEEPS_NEWEST,
  statelessMeta,
} from "../service/parts.ts";
import { settingWords } from "../service/statements.ts";
import { entriesOf, type TrackedCheck, valuesOf } from "./commands.ts";
import { electionOf } from "./election.ts";
import { writeHooks } from "./hooks.ts";
import { distinct, hostsOf, ImportedResources, type OnHost } from "./imported-resources.ts";
import type { VrrpInstance } from "./instances.ts";
import type { ImportRemarks } from "./remarks.ts";

/** Returns the instances that move as one: they share an address or a sync group. */
function servicesOf(instances: readonly VrrpInstance[]): readonly (readonly VrrpInstance[])[] {
  const keysOf = ({ host, name, isSynced, routerId, parts }: VrrpInstance): readonly string[] => {
    const addresses = parts.filter(({ agent }) => agent === "IPaddr2").map(({ key }) => key);
    const group = isSynced ? [`${host} ${name}`] : [];
    return [...group, ...(addresses.length > 0 ? addresses : [`${routerId}`])];
  };
  const placed = new Set<VrrpInstance>();
  const byKey = Map.groupBy(
    instances.flatMap((instance) => keysOf(instance).map((key) => ({ key, instance }))),
    ({ key }) => key,
  );
  const reached = (instance: VrrpInstance): readonly VrrpInstance[] => {
    if (placed.has(instance)) return [];
    placed.add(instance);
    const met = keysOf(instance).flatMap((key) => byKey.get(key) ?? []);
    return [instance, ...met.flatMap((one) => reached(one.instance))];
  };
  return instances
    .map(reached)
    .filter((members) => members.length > 0)
    .map((members) => instances.filter((one) => members.includes(one)));
}

/** What must be the same on all hosts for keepalived to elect one holder. */
function agreementOf({ entry, routerId, parts }: VrrpInstance): string {
  const password = entriesOf(entry, "authentication").map((one) => valuesOf(one, "auth_pass"));
  const seconds = Number(valuesOf(entry, "advert_int")?.[0] ?? 1);
  const keys = parts.map(({ key }) => key).sort();
  return JSON.stringify([routerId, seconds, password.at(-1)?.[0]?.slice(0, 8), keys]);
}

class Writer {
  private readonly checkIds = new Map<string, string>();

  constructor(
    private readonly hosts: readonly string[],
    private readonly out: ImportedResources,
    private readonly remarks: ImportRemarks,
  ) {}

  /** Each check runs on all hosts that track it, and sets the attribute that has its id. */
  checks(services: ReadonlyMap<string, readonly VrrpInstance[]>): void {
    const all = [...services].flatMap(([service, instances]) =>
      instances.flatMap(({ host, checks }) => checks.map((one) => ({ ...one, host, service }))),
    );
    for (const [key, uses] of Map.groupBy(all, ({ name }) => name)) {
      const id = this.out.newId(`${key}-check`);
      this.checkIds.set(key, id);
      const intervalS = Math.min(...uses.map((one) => one.intervalS));
      const sources = uses.map(({ host, entry, script, fall, rise, ...one }): OnHost => {
        if (one.intervalS > intervalS) {
          this.remarks.add(entry, `${key} runs every ${intervalS} s, as on another host`);
        }
        const check_timeout = `${one.timeoutS ?? one.intervalS}s`;
        const counts = { fall: fall?.toString(), rise: rise?.toString() };
        return { host, entry, parameters: { script, attribute: id, check_timeout, ...counts } };
      });
      const timeout = `${20 + Math.max(...uses.map((one) => one.timeoutS ?? one.intervalS))}s`;
      const agent = "ocf:quorate:HealthCheck";
      const [only, other] = distinct(uses.map(({ service }) => service));
      const meta = { [SERVICE_MARK]: other === undefined ? only : undefined };
      this.out.primitive({ id, agent, meta, timeout, interval: `${intervalS}s` }, sources);
      const clone = this.out.newId(`${id}s`);
      this.out.lines.push(`clone ${clone} ${id}`);
      this.out.confine(clone, hostsOf(uses));
    }
  }

  /** Returns one instance for each host, with the checks and hooks of all that it has there. */
  private merged(members: readonly VrrpInstance[]): readonly VrrpInstance[] {
    const byHost = [...Map.groupBy(members, ({ host }) => host).values()];
    const isAgreed = distinct(byHost.map((own) => own.map(agreementOf).sort().join())).length === 1;
    return byHost.flatMap((own) =>
      own.slice(0, 1).map((first) => {
        const say = (text: string): void => this.remarks.add(first.entry, `${first.name}: ${text}`);
        if (!isAgreed) {
          const what = "addresses, routes, virtual_router_id, advert_int or auth_pass";
          say(`the hosts differ in ${what}; in the cluster, one node has all that any file names`);
        }
        if (own.some((one) => one.priority !== first.priority || one.preempts !== first.preempts)) {
          say("priority and nopreempt of this instance count for all that move with it");
        }
        if (this.hosts.length === 1) say("only one file is given, so it counts for all nodes");
        else if (byHost.length === 1) say("no other host has these addresses, so they cannot move");
        const checks = new Map(own.flatMap((one) => one.checks).map((one) => [one.name, one]));
        const hooks = own.flatMap((one) => one.hooks);
        if (hooks.length > 0 && [...checks.values()].some((one) => !one.weight)) {
          say("a node whose check fails until a hook has started the service can never take over");
        }
        return {
          ...first,
          checks: [...checks.values()],
          hooks,
          links: distinct(own.flatMap((one) => one.links)),
        };
      }),
    );
  }

  /** Keeps a group off nodes without a carrier. Returns the expressions that are true there. */
  private carrier(
    instances: readonly VrrpInstance[],
    group: string,
    holder: string,
  ): readonly string[] {
    const watching = instances.filter(({ links }) => links.length > 0);
    if (watching.length === 0) return [];
    const part = fitnessPart(this.out.newId(`${instances[0]?.name}-carrier`), {
      holder,
      probation: this.out.meta[ACCEPT_SPLIT],
    });
    const sources = watching.map(({ host, entry, links }) => ({
      host,
      entry,
      parameters: { interfaces: links.join(" "), ...part.parameters },
    }));
    this.out.onAll(group, part, sources);
    const isLost = [FITNESS.dead, FITNESS.failing].map((score) => `${part.id} eq ${score}`);
    this.out.location(group, "with-carrier", `rule -inf: ${isLost.join(" or ")}`);
    return isLost;
  }

  /** Adds the addresses and routes. Returns the members of their group, and the others. */
  private addresses(
    members: readonly VrrpInstance[],
    name: string,
  ): Record<"parts" | "beside", readonly string[]> {
    const all = members.flatMap(({ host, parts }) => parts.map((one) => ({ ...one, host })));
    // A route can need any of the addresses.
    all.sort((a, b) => a.agent.localeCompare(b.agent));
    const addresses = distinct(all.flatMap(({ agent, key }) => (agent === "Route" ? [] : key)));
    // The members of a group take turns, so further addresses stand beside it, unless a route needs them.
    const isBeside = (at: number): boolean => at > 0 && all.every(({ agent }) => agent !== "Route");
    const ids = [...Map.groupBy(all, ({ key }) => key).values()].map((sources, at) => {
      const isRoute = sources[0]?.agent === "Route";
      const id = this.out.newId(`${members[0]?.name}-${isRoute ? "route" : "address"}`);
      const part = isRoute
        ? { id, agent: "ocf:heartbeat:Route", timeout: "20s", meta: {} }
        : addressPart(id, {});
      const optional = addresses.length > 1 && !isRoute ? "true" : undefined;
      const own = sources.map((one) => ({ ...one, parameters: { ...one.parameters, optional } }));
      this.out.primitive(
        {
          ...part,
          meta: {
            [SERVICE_MARK]: name,
            ...KEEPS_NEWEST,
            ...part.meta,
            ...(isBeside(at) && {
              "resource-stickiness": "0",
              "failure-timeout": AFTER_FAILURES["failure-timeout"],
            }),
          },
        },
        own,
      );
      return id;
    });
    return {
      parts: ids.filter((_, at) => !isBeside(at)),
      beside: ids.filter((_, at) => isBeside(at)),
    };
  }

  service(name: string, members: readonly VrrpInstance[]): void {
    const instances = this.merged(members);
    const { parts, beside } = this.addresses(members, name);
    // Without addresses, the hooks are all that there is to move.
    const bare = parts.length === 0 ? this.out.newId(`${members[0]?.name}-master`) : undefined;
    const holder = this.out.newId(`${members[0]?.name}-holder`);
    const ballot = {
      holder,
      isForAll: this.hosts.length === 1,
      step: 10 ** String(parts.length).length,
      idOf: (check: TrackedCheck): string => this.checkIds.get(check.name) ?? "",
    };
    const { stickiness, locations, readsHolder } = electionOf(instances, ballot, this.remarks);
    const meta = settingWords("meta", {
      "resource-stickiness": `${stickiness}`,
      ...AFTER_FAILURES,
    });
    this.out.lines.push(["group", name, ...(bare ? [bare] : parts), ...meta].join(" "));
    for (const id of beside) this.out.together(id, name);
    for (const [ending, text] of locations) this.out.location(name, ending, text);
    this.out.confine(name, hostsOf(instances));
    const fatal = instances.flatMap(({ checks }) => checks).filter(({ weight }) => weight === 0);
    const faults = distinct(
      fatal.map((check) => `${ballot.idOf(check)} eq ${Number(check.isReversed)}`),
    );
    writeHooks(
      this.out,
      instances,
      [name, ...beside],
      [...faults, ...this.carrier(instances, name, bare ?? parts[0]!)],
      bare,
    );
    if (!readsHolder) return;
    const marks = instances.map(({ host, entry }) => ({
      host,
      entry,
      parameters: { name: holder },
    }));
    this.out.follower(
      { id: holder, agent: "ocf:pacemaker:attribute", timeout: "20s" },
      marks,
      name,
    );
  }
}

/** Returns the configuration; it is empty if there are no instances. */
export function importedConfiguration(
  instances: readonly VrrpInstance[],
  hosts: readonly string[],
  {
    acceptsSplit,
    isWithoutQuorum,
  }: { readonly acceptsSplit: boolean; readonly isWithoutQuorum: boolean },
  remarks: ImportRemarks,
): string {
  const needsNoQuorum = isWithoutQuorum || (acceptsSplit && hosts.length === 2);
  const split = needsNoQuorum
    ? "each side of a split holds its addresses, even a single node"
    : acceptsSplit
      ? "it needs quorum, unless you import with --without-quorum"
      : "it needs a majority; give two nodes a quorum device, or import with --accept-split";
  const rank = needsNoQuorum ? "same" : hosts.length > 2 ? "differs" : "act";
  for (const { entry } of instances)
    remarks.add(entry, `an instance moves without fencing, as a stateless service: ${split}`, rank);
  const out = new ImportedResources(
    hosts,
    statelessMeta({ isStateless: true, acceptsSplit, needsNoQuorum, isWithoutQuorum }),
    remarks,
  );
  const writer = new Writer(hosts, out, remarks);
  const services = new Map(
    servicesOf(instances).map((members) => [out.newId(`${members[0]?.name}-vrrp`), members]),
  );
  writer.checks(services);
  for (const [name, members] of services) writer.service(name, members);
  return out.lines.map((line) => `${line}\n`).join("");
}
