/**
 * Draws a scenario from a seed: a configuration, then commands of an administrator and faults. Every resource prefers the hosts in an
 * order of its own, so that few decisions are left to chance.
 */
import { Prng } from "../../lib/base/prng.ts";
import { HOSTS, parseScenario, type Scenario } from "./scenario.ts";

const MONITOR = "op monitor interval=1s";

const OPTIONS = [
  "start-failure-is-fatal=false",
  "no-quorum-policy=freeze",
  "no-quorum-policy=ignore",
  "no-quorum-policy=demote",
  "symmetric-cluster=false",
  "stop-orphan-resources=false",
  "shutdown-lock=true",
  "batch-limit=1",
  "node-health-strategy=migrate-on-red",
  "stonith-action=off",
];
const META = [
  "migration-threshold=1",
  "migration-threshold=2",
  "resource-stickiness=1000",
  "allow-migrate=true",
  "multiple-active=stop_only",
  "multiple-active=block",
  "critical=false",
  "priority=5",
  "requires=nothing",
];
const CLONE_META = ["notify=true", "interleave=true", "ordered=true", "clone-max=2", "clone-min=2"];
const ON_FAIL = ["ignore", "block", "stop", "restart", "standby"];

class Author {
  private readonly primitives: string[] = [];
  /** The resources that constraints and commands name. */
  private readonly tops: string[] = [];
  private readonly promotable: string[] = [];
  private readonly hasRoles: string[] = [];
  private readonly cloned: string[] = [];
  private readonly hasFencing: boolean;
  private ignoresQuorum = false;
  /** The steps that bring back the host that is away. One at a time, so that quorum stays. */
  private wayBack: readonly string[] | undefined;

  constructor(private readonly random: Prng) {
    this.hasFencing = random.chance(0.5);
  }

  private some(items: readonly string[], probability: number): readonly string[] {
    const chosen = items.filter(() => this.random.chance(probability));
    return [...new Map(chosen.map((item) => [item.split("=")[0], item])).values()];
  }

  private primitive(isPromotable = false): readonly [name: string, statement: string] {
    const { random } = this;
    const name = "abcdefghij"[this.primitives.length] ?? "";
    this.primitives.push(name);
    if (isPromotable) this.hasRoles.push(name);
    const reactions = [...ON_FAIL, ...(this.hasFencing ? ["fence"] : [])];
    const onFail = random.chance(0.25) ? ` on-fail=${random.pick(reactions)}` : "";
    const promoted = ` role=Unpromoted op monitor interval=1200ms role=Promoted${random.chance(0.3) ? " on-fail=demote" : ""}`;
    const meta = this.some(META, 0.13);
    const words = [
      `primitive ${name} Trace params fixed=1 setting=1`,
      `${MONITOR}${onFail}${isPromotable ? promoted : ""}`,
      ...(meta.length === 0 ? [] : ["meta", ...meta]),
    ];
    return [name, words.join(" ")];
  }

  private resource(at: number): readonly string[] {
    const kind = this.random.pick(["single", "single", "group", "clone", "promotable"]);
    const [name, statement] = this.primitive(kind === "promotable");
    const top = kind === "single" ? name : `${kind}${at}`;
    this.tops.push(top);
    if (kind === "single") return [statement];
    if (kind === "group") {
      const [second, more] = this.primitive();
      return [statement, more, `group ${top} ${name} ${second}`];
    }
    this.cloned.push(name);
    if (kind === "promotable") this.promotable.push(top);
    const meta = [`promotable=${kind === "promotable"}`, ...this.some(CLONE_META, 0.3)];
    return [statement, `clone ${top} ${name} meta ${meta.join(" ")}`];
  }

  private preferences(top: string, at: number): readonly string[] {
    const first = this.random.below(HOSTS.length);
    return HOSTS.map((host, place) => {
      const score = (((first + place) % HOSTS.length) + 1) * (30 + 7 * at);
      return `location ${top}-${host} ${top} ${score}: ${host}`;
    });
  }

  /** Resources only depend on earlier ones, which makes no loop. */
  private relations(top: string, at: number): readonly string[] {
    const { random } = this;
    if (at === 0) return [];
    const other = random.pick(this.tops.slice(0, at));
    const needsPromoted = this.promotable.includes(other) && random.chance(0.7);
    const kind = random.pick(["Mandatory", "Mandatory", "Optional"]);
    const score = random.pick(["inf", "inf", "-inf", "500"]);
    const order = `order ${top}-after ${kind}: ${other}${needsPromoted ? ":promote" : ""} ${top}${needsPromoted ? ":start" : ""}`;
    const colocation = `colocation ${top}-with ${score}: ${top} ${other}${needsPromoted ? ":Promoted" : ""}`;
    return [order, colocation].filter(() => random.chance(0.55));
  }

  configuration(): readonly string[] {
    const { random } = this;
    const resources = Array.from({ length: random.between(1, 3) }, (_, at) => this.resource(at));
    const options = [`stonith-enabled=${this.hasFencing}`, ...this.some(OPTIONS, 0.1)];
    this.ignoresQuorum = options.includes("no-quorum-policy=ignore");
    const power = [
      `primitive power stonith:fence_trace params pcmk_host_list="${HOSTS.join(" ")}"`,
      ...this.preferences("power", 0),
    ];
    return [
      `property ${options.join(" ")}`,
      ...(this.hasFencing ? power : []),
      ...resources.flat(),
      ...this.tops.flatMap((top, at) => [...this.preferences(top, at), ...this.relations(top, at)]),
    ];
  }

  private command(host: string): string {
    const { random } = this;
    const [name, top] = [random.pick(this.primitives), random.pick(this.tops)];
    const meta = (id: string, setting: string, ...values: readonly string[]) =>
      `crm_resource -r ${id} --meta -p ${setting} -v ${random.pick(values)}`;
    const flag = () => random.pick(["true", "true", "false"]);
    return random.pick([
      meta(random.pick([name, top]), "target-role", "Stopped", "Stopped", "Started"),
      meta(top, random.pick(["is-managed", "maintenance"]), "true", "false"),
      `crm_resource -r ${name} -p ${random.pick(["fixed", "setting"])} -v ${random.between(2, 9)}`,
      `crm_resource -r ${top} ${random.pick(["--ban", "--move"])} -N ${host}`,
      `crm_resource -r ${top} --clear`,
      `crm_resource ${random.pick(["--cleanup", "--refresh"])}${random.pick(["", ` -r ${name}`, ` -N ${host}`])}`,
      `crm_resource -r ${name} --fail -N ${host}`,
      `crm_attribute -N ${host} -n standby -v ${flag()}${random.pick(["", " -l reboot"])}`,
      `crm_attribute -N ${host} -n maintenance -v ${flag()}`,
      `crm_attribute -n ${random.pick(["maintenance-mode", "stop-all-resources"])} -v ${flag()}`,
      `attrd_updater -N ${host} -n '#health-disk' -U ${random.pick(["red", "green"])}`,
    ]);
  }

  private fault(host: string): readonly string[] {
    const { random } = this;
    const name = random.pick(this.primitives);
    const action = random.pick(["start", "start", "stop", "promote", "demote", "migrate_to"]);
    // If all instances of a clone crashed, chance would decide whose monitor notices that before it is stopped.
    const crash = `crash ${name} ${random.pick([host, this.cloned.includes(name) ? host : "any"])}`;
    // Overwriting the role of a promoted instance would race with its monitor.
    const file = `/run/trace/${name}.role`;
    const unlessRunning = this.hasRoles.includes(name) ? `[ -e ${file} ] || ` : "";
    return random.pick([
      [crash],
      [`fail ${name} monitor any ${random.pick([1, 1, 2, 5, 6, 7, 9, 190])}`],
      [`fail ${name} ${action} ${host} ${random.pick([1, 1, 5, 6])}`, crash],
      [`fail ${name} ${action} ${host} 1`, `any: crm_attribute -N ${host} -n standby -v true`],
      [`fail ${name} notify ${host} ${random.pick([1, 3])} always`, crash],
      [`${host}: ${unlessRunning}echo Started > ${file}`, `any: crm_resource --refresh -r ${name}`],
    ]);
  }

  private absence(host: string): readonly string[] {
    if (this.wayBack !== undefined) {
      const back = this.wayBack;
      this.wayBack = undefined;
      return back;
    }
    // If both sides of a cut may fence, chance chooses the survivor.
    const cut = this.ignoresQuorum ? "kill" : "cut";
    const verb = this.random.pick(["stop", "kill", ...(this.hasFencing ? [cut] : [])]);
    this.wayBack = [...(verb === "cut" ? ["& heal"] : []), `start ${host}`];
    return [`${verb} ${host}`];
  }

  event(): readonly string[] {
    const host = this.random.pick(HOSTS);
    const draw = this.random.fraction();
    if (draw < 0.45) return [`any: ${this.command(host)}`];
    return draw < 0.8 ? this.fault(host) : this.absence(host);
  }
}

export function generatedScenario(seed: number): Scenario {
  const random = new Prng(seed);
  const author = new Author(random);
  const lines = [
    "configure",
    ...author.configuration().map((statement) => `  ${statement}`),
    ...Array.from({ length: random.between(3, 5) }, () => author.event()).flat(),
    ...(random.chance(0.3) ? ["wait 2"] : []),
  ];
  return parseScenario(`seed-${seed}`, lines.join("\n"));
}
