/** The control files of the Debian package. */

import { OLDEST_GLIBC } from "../../../base/platform.ts";
import { guardPath } from "../../../pacemaker/systemd/guard.ts";
import { FIRST_START } from "../init-script.ts";
import { CLUSTER_GROUP, CLUSTER_HOME, CLUSTER_USER } from "../layout.ts";
import type { InstallStep } from "../steps.ts";
import { DLM_TOOL } from "../tool-links.ts";
import { APT_FILES } from "./apt-guard.ts";
import { dataFolders, OLDER_FOLDERS_FILE, ownerOf, ownFolders } from "./contents.ts";
import { DUMMIES } from "./dummies.ts";
import {
  conflictingDebianPackages,
  DESCRIPTION,
  type PackageFacts,
  replacedPackages,
  SUMMARY,
  UPGRADE_HINT,
} from "./facts.ts";
import { agentDiversions } from "./shared-agents.ts";
import { RESTORE_UNITS } from "./spare-units.ts";
import {
  DROP_IDLE_SBD,
  DROP_LAYOUT,
  enableNoted,
  KEEP_CRMSH_LAYOUT,
  NOTE_SBD,
  noteUnits,
} from "./unit-scripts.ts";

/** What only some clusters need: agents and their tools, certificates of a quorum device, compression. `apt autoremove` keeps them. */
const RECOMMENDED = [
  "fence-agents",
  "iproute2",
  "iputils-ping",
  "liblz4-1",
  "liblzma5",
  "liblzo2-2",
  "libnss3-tools",
  "logrotate",
  "openssl",
  "procps",
  "resource-agents",
];

/**
 * Returns the file `control`. glibc is in Pre-Depends, because `dpkg --install` looks at Depends only after it has replaced the originals.
 * @param kilobytes the size of the installed files
 */
export function debianControl(
  facts: PackageFacts,
  architecture: string,
  kilobytes: number,
): string {
  const replaced = conflictingDebianPackages.join(", ");
  const conflicts = DUMMIES.map(
    ({ name, version }) => `${name} (<< ${version}), ${name} (>> ${version})`,
  );
  const provided = Object.entries(replacedPackages.debian)
    .map(([name, version]) => `${name} (= ${version})`)
    .join(", ");
  return `Package: quorate
Version: ${facts.version}
Architecture: ${architecture}
Maintainer: ${facts.maintainer}
Installed-Size: ${kilobytes}
Pre-Depends: libc6 (>= ${OLDEST_GLIBC})
Depends: libbz2-1.0, libgnutls30, libsystemd0, passwd
Recommends: ${RECOMMENDED.join(", ")}
Provides: ${provided}
Conflicts: ${conflicts.join(", ")}
Replaces: ${replaced}
Section: admin
Priority: optional
Description: ${SUMMARY}
${DESCRIPTION.map((line) => ` ${line}\n`).join("")}`;
}

/** Returns the list of files that dpkg keeps if an administrator has changed them. */
export function debianConffiles(steps: readonly InstallStep[]): string {
  const paths = steps.flatMap((step) =>
    step.kind === "file" && step.path.startsWith("/etc/") && !APT_FILES.includes(step.path)
      ? [`${step.path}\n`]
      : [],
  );
  return paths.join("");
}

/** Services of their own, which stop before the cluster. */
const OTHERS =
  "quorate-web.service pacemaker_remote.service corosync-qdevice.service corosync-qnetd.service";
const UNITS = `corosync.service pacemaker.service sbd.service sbd_remote.service ${OTHERS}`;

/**
 * Refuses a host before apt changes anything. apt removes the originals before it runs any preinst, even that of a package in
 * Pre-Depends. The only script that runs earlier is debconf's `config`, in apt's hook `dpkg-preconfigure --apt || true`, which needs the
 * package apt-utils. That hook ignores the exit code, so the script ends the hook's shell, and apt gives up with an error.
 */
function config({ hostCheck }: PackageFacts): string {
  return `#!/bin/sh
set -e

if (
${hostCheck}); then exit 0; fi

hook=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$PPID/status")
case $(tr '\\0' ' ' < "/proc/$hook/cmdline") in
    *"sh -c "*"dpkg-preconfigure --apt"*) kill "$hook" ;;
esac
exit 1
`;
}

/**
 * Puts our dlm_stonith in the place of DLM's. That one stays in the search path, because a downgrade to a release without ours cannot
 * undo the diversion.
 */
const diversion = (action: "add" | "remove") =>
  `dpkg-divert --quiet --package quorate --${action} --rename --divert /usr/bin/${DLM_TOOL} /usr/sbin/${DLM_TOOL}`;

/** Refuses a host if `config` has not run. dpkg then keeps the originals, and starts them again if it has stopped them. */
function preinst({ hostCheck }: PackageFacts): string {
  return `#!/bin/sh
set -e

if [ "$1" = abort-upgrade ]; then exit 0; fi

${hostCheck}
# Without an argument, an administrator only checks the host.
[ -n "$1" ] || exit 0
${diversion("add")}
${NOTE_SBD}
# The init scripts of a removed package count as active units, whose start would do nothing.
if [ "$1" = install ] && [ -d /run/systemd/system ] && [ ! -e /usr/sbin/corosync ]; then
    for unit in pacemaker.service corosync.service; do
        if grep -qs '^daemon=/usr/sbin/' "/etc/init.d/\${unit%.*}" &&
            [ "$(systemctl show --value -p SubState $unit)" = exited ]; then
            deb-systemd-invoke stop $unit || :
        fi
    done
fi
`;
}

/** Tutorials edit this file. As a conffile, it would collide with one that the originals have left. */
const DEFAULTS = "/etc/default/corosync";
const DEFAULTS_TEXT = "# Variables for corosync, such as COROSYNC_OPTIONS.";

/** A file of this name takes the place of the package's in /usr/lib/tmpfiles.d. */
const FOLDERS_LINK = "/etc/tmpfiles.d/quorate.conf";
const LINK_OLDER_FOLDERS = `systemd=$(dpkg-query -Wf '\${Version}' systemd 2> /dev/null || :)
if dpkg --compare-versions "$systemd" lt-nl 252~; then
    ln -s ${OLDER_FOLDERS_FILE} ${FOLDERS_LINK} 2> /dev/null || :
fi`;

/** Creates the accounts and gives them their folders, unless the administrator has chosen other owners. Starts nothing. */
function postinst(steps: readonly InstallStep[]): string {
  const folders = ownFolders(steps)
    .filter(({ group }) => group !== undefined)
    .map((folder) => `    own ${ownerOf(folder)} ${folder.mode.toString(8)} ${folder.path}\n`)
    .join("");
  return `#!/bin/sh
set -e

own() {
    if ! dpkg-statoverride --list "$3" > /dev/null; then
        chown "$1:${CLUSTER_GROUP}" "$3"
        chmod "$2" "$3"
    fi
}

${agentDiversions(steps).add}
${RESTORE_UNITS}
${LINK_OLDER_FOLDERS}

if [ "$1" = configure ]; then
    # As Debian's packages do. A host that has a cluster keeps what its administrator has chosen.
    if [ -z "$2" ] && [ ! -e /etc/corosync/corosync.conf ]; then
        ${noteUnits("corosync.service pacemaker.service")}
        : > ${FIRST_START}
        [ -e ${DEFAULTS} ] || echo '${DEFAULTS_TEXT}' > ${DEFAULTS}
    fi
    if [ -z "$2" ]; then
${KEEP_CRMSH_LAYOUT}
        # After the originals are removed, their init scripts are not executable, and ours inherit that.
        chmod +x /etc/init.d/corosync /etc/init.d/pacemaker 2> /dev/null || :
    fi
    # The helper does not make links again that it remembers.
${enableNoted("deb-systemd-helper purge", "deb-systemd-helper enable")}
    getent group ${CLUSTER_GROUP} > /dev/null || groupadd --system ${CLUSTER_GROUP}
    getent passwd ${CLUSTER_USER} > /dev/null ||
        useradd --system --gid ${CLUSTER_GROUP} --home-dir ${CLUSTER_HOME} --no-create-home \\
            --shell /usr/sbin/nologin ${CLUSTER_USER}
${folders}    # The packages of the originals mask their units when they are removed. update-state lets a purge find the links of enabled units.
    for unit in ${UNITS}; do
        deb-systemd-helper unmask "$unit" > /dev/null || :
        deb-systemd-helper update-state "$unit" > /dev/null || :
    done
    # Keeps the links of the originals if there are any.
    update-rc.d corosync defaults-disabled > /dev/null
    update-rc.d pacemaker defaults-disabled > /dev/null
    if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
    # dpkg-reconfigure also comes here, without a new program.
    if [ -n "$2" ] && pid=$(corosync --pid 2> /dev/null) &&
        [ "$(readlink "/proc/$pid/exe")" != "$(readlink -f /usr/sbin/corosync)" ]; then
        echo "${UPGRADE_HINT}"
    fi
fi
`;
}

/** Stops the cluster on this node before its programs are removed. An upgrade does not stop it. */
const prerm = (steps: readonly InstallStep[]): string => `#!/bin/sh
set -e

if [ "$1" = remove ]; then
    if [ -d /run/systemd/system ]; then deb-systemd-invoke stop ${OTHERS}; fi
    invoke-rc.d pacemaker stop
    invoke-rc.d corosync stop
    # It stops after corosync, and needs the program for that.
    if [ -d /run/systemd/system ]; then deb-systemd-invoke stop quorate-sbd.service; fi
    # They are left if the manager was not running.
    rm -f ${guardPath("*")}
fi
${agentDiversions(steps).remove}
if [ "$(readlink ${FOLDERS_LINK})" = ${OLDER_FOLDERS_FILE} ]; then rm ${FOLDERS_LINK}; fi
`;

/** Deletes the data, unless the originals are back and use it. */
function postrm(steps: readonly InstallStep[]): string {
  const folders = dataFolders(steps).map(({ path }) => path);
  return `#!/bin/sh
set -e

if [ "$1" = remove ]; then
    if [ "$(cat ${DEFAULTS} 2> /dev/null)" = '${DEFAULTS_TEXT}' ]; then rm ${DEFAULTS}; fi
${DROP_IDLE_SBD}
fi
if [ "$1" = remove ] || [ "$1" = abort-install ]; then
    ${diversion("remove")}
fi
if [ "$1" = purge ]; then ${DROP_LAYOUT}; fi
if [ "$1" = purge ] && [ ! -e /usr/sbin/corosync ] && [ ! -e /usr/sbin/pacemakerd ]; then
    rm -rf ${folders.join(" \\\n        ")}
    update-rc.d corosync remove > /dev/null
    update-rc.d pacemaker remove > /dev/null
    for unit in ${UNITS}; do deb-systemd-helper purge "$unit" > /dev/null || :; done
fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
`;
}

/** Returns the scripts that dpkg runs, by name. */
export function debianScripts(
  facts: PackageFacts,
  steps: readonly InstallStep[],
): Readonly<Record<string, string>> {
  return {
    config: config(facts),
    preinst: preinst(facts),
    postinst: postinst(steps),
    prerm: prerm(steps),
    postrm: postrm(steps),
  };
}

/** Returns the changelog in Debian's format. */
export function debianChangelog({ version, maintainer, time }: PackageFacts): string {
  const date = time.toUTCString().replace("GMT", "+0000");
  return `quorate (${version}) unstable; urgency=medium

  * Built from version ${version}; CHANGELOG.md lists the changes.

 -- ${maintainer}  ${date}
`;
}

/** Findings of lintian that are intended, with the reason. */
const overrides: readonly { readonly reason: string; readonly tags: readonly string[] }[] = [
  {
    reason: "The program is Bun's runtime, followed by our code, which strip would remove.",
    tags: [
      "unstripped-binary-or-object [usr/libexec/quorate/bin/quorate]",
      "hardening-no-pie [usr/libexec/quorate/bin/quorate]",
      "hardening-no-relro [usr/libexec/quorate/bin/quorate]",
      "hardening-no-bindnow [usr/libexec/quorate/bin/quorate]",
      "spelling-error-in-binary * [usr/libexec/quorate/bin/quorate]",
    ],
  },
  {
    reason:
      "The configuration and the logs can contain passwords. The originals use the same modes.",
    tags: [
      "non-standard-dir-perm * [etc/pacemaker/]",
      "non-standard-dir-perm * [etc/quorate/]",
      "non-standard-dir-perm * [var/lib/pacemaker/*]",
      "non-standard-dir-perm * [var/log/pacemaker/*]",
    ],
  },
  {
    reason:
      "These keep apt from replacing the package or deleting its data unasked, and must go with it.",
    tags: [
      ...APT_FILES.map((path) => `file-in-etc-not-marked-as-conffile [${path.slice(1)}]`),
      "package-installs-apt-preferences [etc/apt/preferences.d/quorate]",
    ],
  },
  {
    reason: "Every version of the originals conflicts, except that of the dummy packages.",
    tags: ["conflicts-with-version *"],
  },
  {
    reason: "DLM's package has the page of the first, and an agent describes itself.",
    tags: ["no-manual-page [usr/sbin/dlm_stonith]", "no-manual-page [usr/sbin/fence_watchdog]"],
  },
  {
    reason: "Without systemd, `quorate web` is started by hand.",
    tags: [
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/quorate-web.service]",
    ],
  },
  {
    reason:
      "Without systemd, the script of corosync starts sbd, and the programs of the quorum device and of remote nodes start by hand. With it, corosync requires sbd.",
    tags: [
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/pacemaker_remote.service]",
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/corosync-qdevice.service]",
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/corosync-qnetd.service]",
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/quorate-sbd.service]",
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/sbd.service]",
      "package-supports-alternative-init-but-no-init.d-script [usr/lib/systemd/system/sbd_remote.service]",
      "systemd-service-file-missing-install-key [usr/lib/systemd/system/quorate-sbd.service]",
    ],
  },
  {
    reason:
      "The script config asks no questions and stores nothing; it only refuses a host that cannot run the program.",
    tags: [
      "config-does-not-load-confmodule [config]",
      "control-file-is-empty [templates]",
      "missing-debconf-dependency",
      "postinst-does-not-load-confmodule [postinst]",
      "postrm-does-not-purge-debconf [postrm]",
    ],
  },
  {
    reason: "The script also runs on systems that do not have Debian's functions.",
    tags: [
      "init.d-script-does-not-source-init-functions [etc/init.d/corosync]",
      "init.d-script-does-not-source-init-functions [etc/init.d/pacemaker]",
    ],
  },
];

/** Returns the file with the findings that lintian must not report. */
export function debianOverrides(): string {
  return overrides
    .map(({ reason, tags }) => `# ${reason}\n${tags.map((tag) => `quorate: ${tag}\n`).join("")}`)
    .join("\n");
}
