/** The node attributes that common agents set while all is well, as their manual pages describe them. */

import { FITNESS } from "../../base/fitness.ts";
import { table } from "../../base/table.ts";
import { isTrue } from "../../base/truth.ts";

/** What an agent sets on the node where it runs. */
export interface AttributeValues {
  readonly name: string;
  readonly started: string;
  readonly promoted?: string;
  /** Only for an attribute that tells the role of its resource. Others describe the node, and stay. */
  readonly stopped?: string;
}

type Parameter = (name: string) => string | undefined;
type Setter = (parameter: Parameter, resource: string) => readonly AttributeValues[];

const reachable: Setter = (parameter) => {
  const hosts = (parameter("host_list") ?? "").trim().split(/\s+/).length;
  const started = String(hosts * (Number(parameter("multiplier")) || 1));
  return [{ name: parameter("name") ?? "pingd", started }];
};

const linkIsUp =
  (prefix: string): Setter =>
  (parameter) => {
    const name = parameter("name") ?? `${prefix}-${parameter("bridge") ?? parameter("interface")}`;
    return [{ name, started: parameter("multiplier") ?? "1" }];
  };

const hana: Setter = (parameter) => {
  const prefix = `hana_${parameter("SID")?.toLowerCase()}`;
  const roles = (state: string) => `${state}:master1:master:worker:master`;
  return [
    {
      name: `${prefix}_clone_state`,
      started: "DEMOTED",
      promoted: "PROMOTED",
      stopped: "UNDEFINED",
    },
    { name: `${prefix}_sync_state`, started: "SOK", promoted: "PRIM", stopped: "SFAIL" },
    {
      name: `${prefix}_roles`,
      started: roles("4:S"),
      promoted: roles("4:P"),
      stopped: "1:N:master1::worker:",
    },
  ];
};

/** By the type of the agent. */
export const attributeSetters = table<Setter>({
  Fitness: (parameter) => [{ name: parameter("attribute") ?? "", started: String(FITNESS.fit) }],
  ping: reachable,
  pingd: reachable,
  healthLNET: reachable,
  healthLUSTRE: (parameter) => [{ name: parameter("name") ?? "lustred", started: "1" }],
  ethmonitor: linkIsUp("ethmonitor"),
  ovsmonitor: linkIsUp("ovsmonitor"),
  mysql: (parameter) => [
    { name: parameter("reader_attribute") ?? "readable", started: "1", stopped: "0" },
  ],
  attribute: (parameter, resource) => [
    {
      name: parameter("name") ?? `opa-${resource}`,
      started: parameter("active_value") ?? "1",
      stopped: parameter("inactive_value") ?? "0",
    },
  ],
  pgsql: (parameter, resource) => {
    const started = parameter("rep_mode") === "sync" ? "HS:sync" : "HS:async";
    return [{ name: `${resource}-status`, started, promoted: "PRI", stopped: "STOP" }];
  },
  SAPInstance: (parameter) => {
    const [system] = (parameter("InstanceName") ?? "").split("_");
    const values = { name: `runs_ers_${system}`, started: "1", stopped: "0" };
    return isTrue(parameter("IS_ERS")) ? [values] : [];
  },
  SAPHana: hana,
  SAPHanaController: hana,
});

/** The names of attributes with measurements, for which no value is typical, by the type of the agent. */
export const measuredAttributes = table<RegExp>({
  SysInfo: /^(arch|os|free_swap|(cpu|ram)_\w+|\w+_free|#health_disk)$/,
  ifspeed: /^ifspeed$/,
  HealthCPU: /^#health-cpu$/,
  HealthIOWait: /^#health-iowait$/,
  HealthSMART: /^#health-smart$/,
  "storage-mon": /^#health-/,
  "azure-events-az": /^#health-azure$/,
  "rabbitmq-cluster": /^rmq-node-attr-/,
});

/** Providers whose agents set nothing else that rules commonly test. */
export const KNOWN_PROVIDERS: readonly string[] = [
  "heartbeat",
  "pacemaker",
  "linbit",
  "suse",
  "lustre",
];
