/**
 * Lab hosts as a reader of the manual has them. The package brings resource-agents along, whose
 * `apache` and `IPaddr2` replace the built-in ones, and Apache has Debian's configuration.
 */

import { shellQuote } from "../../lib/base/shell-quote.ts";
import type { Lab } from "../e2e/hosts.ts";
import { unpackedPackages } from "../packages.ts";

function apachePackage(): string {
  const folder = unpackedPackages(["apache2"]);
  if (folder === undefined) throw new Error("Debian's package apache2 cannot be unpacked");
  return folder;
}

/** Returns the options of `lab up`. */
export function asInstalled(): readonly string[] {
  const folder = apachePackage();
  return ["--resource-agents", `--usr=${folder}/usr`, `--bind=${folder}/etc`];
}

/** Does what the installation of apache2 does. */
export async function installApache(lab: Lab): Promise<void> {
  const script = `set -e
    rm -r /etc/apache2; cp -a ${shellQuote(apachePackage())}/etc/apache2 /etc
    mkdir -p /var/log/apache2 /var/lib/apache2
    a2enmod -q mpm_event authz_core authz_host dir alias status; a2ensite -q 000-default`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, script)));
}
