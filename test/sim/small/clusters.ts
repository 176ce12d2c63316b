/** The small clusters. In each, server6 is the controller, and server7 runs the service. */
import { ADDRESS_START_MS } from "../../../lib/base/address-times.ts";
import type { ServiceDescription } from "../../../lib/features/service/parts.ts";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import type { WorldOptions } from "../../../lib/simulator/configuration.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { NO_FENCING } from "../scenes/holding.ts";
import { CHECKED, WWW } from "../scenes/serving.ts";
import { DEVICE } from "../scenes/stage.ts";
import { TIMERS } from "../timers.ts";

/** What must exist only once, whatever its resource is called. */
export interface Thing {
  readonly name: string;
  /** Its resource, and the one that a rename makes of it. */
  readonly ids: readonly string[];
  /** It is the promoted instance of a clone. */
  readonly isPromoted?: boolean;
  /** It is a unit of systemd. */
  readonly isUnit?: boolean;
  /** How long its stop takes, if that is longer than the configured wait for it. */
  readonly slowStopMs?: number;
  /** The resource that a mandatory order keeps running until this has stopped. */
  readonly needs?: string;
  /** The resources that take it along when they stop or move. */
  readonly follows?: readonly string[];
  /** Of two copies, one stays. Otherwise both stop, as `multiple-active` has it by default. */
  readonly keepsOne?: boolean;
}

/** Returns whether a thing is one of these resources, or follows one. */
export function follows(thing: Thing, resources: readonly string[]): boolean {
  return [...thing.ids, ...(thing.follows ?? [])].some((id) => resources.includes(id));
}

export interface Cluster {
  readonly world: Partial<WorldOptions>;
  readonly configuration: string;
  /** The resource that an administrator names in commands. */
  readonly service: string;
  readonly things: readonly Thing[];
  /** The resources besides the service that an administrator unmanages. */
  readonly others?: readonly string[];
  /** In maintenance, an administrator moves its things from server7 to server8 by hand. */
  readonly isMovedByHand?: boolean;
  /** Its things wait for fencing. */
  readonly isFenced?: boolean;
  /** The service also runs without quorum. */
  readonly acceptsSplit?: boolean;
  readonly hasHook?: boolean;
  /** How many milliseconds an action takes, by `ACTION RESOURCE`, if not as long as usual. */
  readonly durations?: Readonly<Record<string, number>>;
  /** Sets up each host. */
  readonly prepare?: (sim: SimNode) => void;
}

/** A stop is nearly as slow as `takeover-delay` allows an address to be. */
export const USUAL_MS = { start: ADDRESS_START_MS, stop: 250, promote: 400, demote: 250 };
/** When a machine arrives, from the beginning of `migrate_to`. */
export const ARRIVAL_MS = 16_000;
export const MIGRATION_TIMEOUT_MS = 40_000;

/** TIMERS=new or TIMERS=old gives all clusters the same timers. */
const CHOSEN = TIMERS[process.env["TIMERS"] ?? ""];
const QUICK = CHOSEN ?? { failoverMs: 3000 };
const DEFAULT_TIMERS = CHOSEN ?? TIMERS.new;
const UNIT = "nginx.service";

const home = (id: string) => `location home-${id} ${id} 50: server7`;
const dummy = (id: string, meta = "") =>
  `primitive ${id} ocf:pacemaker:Dummy meta resource-stickiness=100 ${meta} op monitor interval=10s`;

const OF_WWW = { follows: ["www", "www-address", "www-service", "www-service-2"], keepsOne: true };
const ADDRESS: Thing = { ...OF_WWW, name: "the address", ids: ["www-address"] };
const NGINX: Thing = { ...OF_WWW, name: "the unit", ids: ["www-service"], isUnit: true };
const PRIMARY: Thing = {
  name: "the primary",
  ids: ["p1"],
  isPromoted: true,
  follows: ["led"],
  keepsOne: true,
};
const DATABASE: Thing = { name: "the database", ids: ["db", "data"] };

function serving(world: Partial<WorldOptions>, more: Partial<ServiceDescription>): Cluster {
  const lines = serviceStatements({ ...WWW, ...more }).map(({ text }) => text);
  return {
    world: { ...QUICK, hasSystemd: true, ...world },
    configuration: [...lines, home("www")].join("\n"),
    service: "www",
    things: [ADDRESS, NGINX],
    acceptsSplit: more.acceptsSplit,
    hasHook: more.hook !== undefined,
  };
}

export const README = serving({ nodes: 3, transport: "knet" }, CHECKED);

export const PAIR = serving(
  { nodes: 2, isTwoNode: true, waitsForAll: true },
  { acceptsSplit: true, needsNoQuorum: true, hook: "route-here" },
);

export const WITH_DEVICE = serving({ nodes: 2, hasDevice: true }, {});

export const FENCED: Cluster = {
  world: QUICK,
  configuration: [DEVICE, dummy("db"), home("db")].join("\n"),
  service: "db",
  things: [DATABASE],
  isFenced: true,
  isMovedByHand: true,
};

const led = (meta = "") => `${dummy("p1")} role=Unpromoted op monitor interval=9s role=Promoted
    clone led p1 meta promotable=true ${meta}
    location lead led rule role=Promoted 10: defined #uname
    location lead-home led role=Promoted 20: server7`;

export const PROMOTABLE: Cluster = {
  world: QUICK,
  configuration: `${DEVICE}\n${led()}`,
  service: "led",
  things: [PRIMARY],
  isFenced: true,
};

/** The constraints of the recipe for PostgreSQL. Without fencing, a pause can leave two primaries. The delay allows for the demotion. */
export const REPLICATED: Cluster = {
  world: DEFAULT_TIMERS,
  configuration: `${NO_FENCING}
    property takeover-delay=6500ms
    ${led("notify=true")}
    primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1 op monitor interval=10s
    colocation with-primary inf: ip led:Promoted
    order up Mandatory: led:promote ip:start symmetrical=false
    order down Mandatory: led:demote ip:stop symmetrical=false`,
  service: "led",
  things: [PRIMARY, { name: "the address", ids: ["ip"], follows: ["led", "p1"] }],
  durations: { "demote p1": 1200 },
};

export const MIGRATING: Cluster = {
  world: QUICK,
  configuration: `${NO_FENCING}
    ${dummy("vm", "allow-migrate=true")} op migrate_to interval=0 timeout=${MIGRATION_TIMEOUT_MS}ms
    ${home("vm")}`,
  service: "vm",
  things: [{ name: "the machine", ids: ["vm"] }],
  durations: { "migrate_to vm": ARRIVAL_MS + 1000, "migrate_from vm": 500 },
};

export const UNFENCED: Cluster = {
  world: DEFAULT_TIMERS,
  configuration: [NO_FENCING, dummy("db"), home("db")].join("\n"),
  service: "db",
  things: [DATABASE],
};

/** The application cannot do without the database. The backup only comes after it. */
export const ORDERED: Cluster = {
  world: DEFAULT_TIMERS,
  configuration: [
    NO_FENCING,
    ...["db", "app", "backup"].flatMap((id) => [
      dummy(id),
      home(id),
      `location next-${id} ${id} 20: server8`,
    ]),
    "order app-after Mandatory: db app",
    "order backup-after Optional: db backup",
  ].join("\n"),
  service: "db",
  others: ["app", "backup"],
  things: [
    { name: "the database", ids: ["db"] },
    { name: "the application", ids: ["app"], needs: "db", follows: ["db"] },
    { name: "the backup", ids: ["backup"] },
  ],
};

const CHAIN = Array.from({ length: 6 }, (_, at) => `ip${at + 1}`);

export const CHAINED: Cluster = {
  world: QUICK,
  configuration: [
    ...CHAIN.map(
      (id, at) => `primitive ${id} ocf:heartbeat:IPaddr2 params ip=192.0.2.${at + 1} \
        meta stateless=true resource-stickiness=100\n${home(id)}`,
    ),
    `order chain Mandatory: ${CHAIN.join(" ")}`,
  ].join("\n"),
  service: "ip1",
  things: CHAIN.map((id, at) => ({
    name: `the address ${id}`,
    ids: [id],
    follows: CHAIN.slice(0, at),
  })),
};

export function withSlowStart(cluster: Cluster): Cluster {
  return { ...cluster, prepare: ({ systemd }) => systemd.startMs.set(UNIT, 20_000) };
}

export function withSlowPlans(cluster: Cluster): Cluster {
  return {
    ...cluster,
    prepare: (sim) => {
      sim.planMs = 400;
    },
  };
}

const [RELOAD_MS, DRAIN_MS] = [4000, 8000];
const PLAIN = serving({ nodes: 3 }, {});

/** systemd reloads slowly, and the unit finishes its requests before it ends. */
export const DRAINING: Cluster = {
  ...PLAIN,
  // The stop may have to wait for another reload.
  things: [ADDRESS, { ...NGINX, slowStopMs: 2 * RELOAD_MS + DRAIN_MS }],
  prepare: ({ systemd }) => {
    systemd.reloadMs = RELOAD_MS;
    systemd.stopMs.set(UNIT, DRAIN_MS);
  },
};

export const DRAINING_AFTER_DATABASE: Cluster = {
  ...DRAINING,
  configuration: `${PLAIN.configuration}
    ${DEVICE}
    ${dummy("db")}
    ${home("db")}
    order db-first Mandatory: db www-units`,
  things: [ADDRESS, { ...DRAINING.things[1], needs: "db" }],
};

/** The unit that drains needs another one, which would stop at once. */
export const DRAINING_AFTER_UNIT: Cluster = {
  ...DRAINING,
  configuration: serving({}, { units: ["php-fpm", "nginx"] }).configuration,
  things: [
    ADDRESS,
    { ...NGINX, name: "the backend", slowStopMs: 3 * RELOAD_MS + DRAIN_MS },
    { ...DRAINING.things[1], ids: ["www-service-2"], needs: "www-service" },
  ],
};
