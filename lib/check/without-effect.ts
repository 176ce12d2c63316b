/** Settings that are accepted without effect (lib/base/without-effect.ts). They are notices, so they never change the exit code. */
import { listText } from "../base/list-text.ts";
import { noEffectText } from "../base/without-effect.ts";
import { entriesWithoutEffect } from "../corosync/conf/check.ts";
import { parseConf } from "../corosync/conf/tree.ts";
import { checkRootEffects } from "../crm/levels/checks-settings.ts";
import type { HostHealth } from "../wire/host-health.ts";
import type { ClusterFacts, Facts } from "./facts.ts";
import { type CheckFinding, grouped, type RemedyCommand, type Topic } from "./finding.ts";

const WHY = "It does no harm, but the cluster does not do what it asks for.";

function notice(topic: Topic, what: string, remedy: RemedyCommand): CheckFinding {
  return { topic, level: "notice", what, why: WHY, remedies: [remedy] };
}

function inConfiguration({ root, messages }: ClusterFacts): readonly CheckFinding[] {
  const idle = messages.filter(({ message }) => message.isWithoutEffect === true);
  return [
    ...idle.map(({ object, message }) =>
      notice("resources", message.text, { command: `crm configure edit ${object}` }),
    ),
    ...checkRootEffects(root).map(({ text }) =>
      notice("resources", text, {
        command: `cibadmin --modify --xml-text '<cib remote-tls-port="0" remote-clear-port="0"/>'`,
      }),
    ),
  ];
}

/** Returns one finding for each text, with all hosts that have it. */
function onHosts(
  hosts: Facts["hosts"],
  topic: Topic,
  command: string,
  textsOf: (host: HostHealth) => readonly string[],
): readonly CheckFinding[] {
  const entries = [...hosts].flatMap(([name, host]) =>
    [...new Set(textsOf(host))].map((text) => [name, text] as const),
  );
  return grouped(entries).map(([text, names]) =>
    notice(topic, `on ${listText(names)}, ${text}`, { on: names[0] ?? "", command }),
  );
}

/** Returns the settings without effect in the configuration, in corosync.conf, and in the files of the services. */
export function withoutEffectFindings({ cluster, hosts }: Facts): readonly CheckFinding[] {
  return [
    ...(cluster === undefined ? [] : inConfiguration(cluster)),
    ...onHosts(hosts, "ring", "crm corosync edit", ({ configuration }) =>
      entriesWithoutEffect(parseConf(configuration).children).map(({ text }) => text),
    ),
    ...onHosts(
      hosts,
      "hosts",
      "grep -rE '^[^#]*(PCMK|SBD|CIB)_' /etc/default /etc/sysconfig",
      (host) =>
        (host.idleVariables ?? []).flatMap((name) => noEffectText("variable", name, "set") ?? []),
    ),
  ];
}
