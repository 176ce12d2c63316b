/** What both package formats say about Quorate: its name, its texts, and which packages it replaces. */

import { originalVersions } from "../../../base/original-versions.ts";
import { AGENTS_PACKAGE } from "./shared-agents.ts";

export interface PackageFacts {
  readonly version: string;
  readonly maintainer: string;
  /** What all dates in the packages show, so that each build has the same bytes. */
  readonly time: Date;
  /** The text of check-host.sh, which every kind of package runs first. */
  readonly hostCheck: string;
}

export const SUMMARY = "cluster engine, resource manager and shell in one program";

export const DESCRIPTION = [
  "Quorate keeps services running on 2 to 32 hosts. It takes the place of",
  "corosync, Pacemaker and crmsh: same ring, same configuration, same tools.",
];

/** The line that both formats show after an upgrade. The running processes keep their old program until they are restarted. */
export const UPGRADE_HINT =
  "The cluster on this node keeps running the previous version. Restart one node after the other: /usr/share/doc/quorate/upgrade.md says how.";

const { corosync, "corosync-qdevice": qdevice, pacemaker, crmsh, sbd } = originalVersions;
const device = { "corosync-qdevice": qdevice, "corosync-qnetd": qdevice };

/** The packages of the originals by distribution, with the versions that ours behaves like. */
export const replacedPackages = {
  debian: {
    corosync,
    ...device,
    pacemaker,
    "pacemaker-common": pacemaker,
    "pacemaker-cli-utils": pacemaker,
    "pacemaker-resource-agents": pacemaker,
    "pacemaker-remote": pacemaker,
    crmsh,
    sbd,
  },
  rpm: {
    corosync,
    ...device,
    pacemaker,
    "pacemaker-cli": pacemaker,
    "pacemaker-remote": pacemaker,
    "pacemaker-schemas": pacemaker,
    crmsh,
    sbd,
  },
} as const;

/** The packages of Debian that cannot be installed beside ours. */
export const conflictingDebianPackages: readonly string[] = Object.keys(
  replacedPackages.debian,
).filter((name) => name !== AGENTS_PACKAGE);
