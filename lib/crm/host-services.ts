/** Starts and stops the cluster's services on this host, through systemd or init scripts. */

import { CrmError } from "../base/error.ts";
import { commandOfService, type ServiceVerb } from "../base/service-command.ts";
import { table } from "../base/table.ts";
import { readConfig } from "../corosync/conf/config.ts";
import { confPath } from "../corosync/conf/path.ts";
import type { Ports } from "./ports.ts";

const QDEVICE = "corosync-qdevice";

/** Returns the services in the right order: the others need a running ring, and the manager its quorum. */
async function servicesFor({ system, host }: Ports, verb: ServiceVerb): Promise<readonly string[]> {
  const file = confPath(host.env);
  const text = system.exists(file) ? await host.readConf(file) : "";
  const { config } = readConfig(text, file);
  // With `service { name: pacemaker ver: 0 }`, corosync starts and stops the manager itself.
  const manager = config?.pacemaker?.version === 0 ? [] : ["pacemaker"];
  // The client of the quorum device ends with corosync.
  if (verb === "stop") return [...manager, "corosync"];
  return ["corosync", ...manager, ...(config?.quorum?.device === undefined ? [] : [QDEVICE])];
}

/** What to do if a service is missing. */
const missingServiceHints = table<string>({
  corosync: '"quorate install" installs it',
  [QDEVICE]: '"quorate install" installs it',
  pacemaker:
    'add "service { name: pacemaker ver: 0 }" to corosync.conf, so that corosync starts the manager',
});

/** @param print gets what the init system prints @throws CrmError */
export async function switchServices(
  ports: Ports,
  verb: ServiceVerb,
  print: (text: string) => void,
): Promise<void> {
  for (const service of await servicesFor(ports, verb)) {
    const command = commandOfService((path) => ports.system.exists(path), verb, service);
    if (command === undefined) {
      // If it is not installed as a service, it was not started as one either.
      if (service === "pacemaker" && verb !== "start") continue;
      throw new CrmError(
        `${service}: there is no such service on this host; ${missingServiceHints[service]}`,
      );
    }
    const { exit, out, err } = await ports.system.program(command);
    if (out.trim() !== "") print(out);
    if (exit !== 0) throw new CrmError(`${command.join(" ")} failed (${exit}): ${err.trim()}`);
  }
}
