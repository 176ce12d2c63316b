/**
 * Keeps apt from purging the originals' packages on a host with a cluster. Each of them would delete something that Quorate uses:
 * corosync.conf, the CIB, keys, settings in /etc/default, or the links that start a service at boot. dpkg has no hook that names the
 * packages, so `dpkg --purge` gets past this.
 */
import { DUMMY_MARK } from "./package/dummies.ts";
import { conflictingDebianPackages } from "./package/facts.ts";
import type { InstallStep } from "./steps.ts";

export const APT_SETTINGS = "/etc/apt/apt.conf.d";
export const PURGE_HOOK: string = `${APT_SETTINGS}/20quorate-purge`;
/** The .deb has the dummy packages here, so that they are at hand years later. */
export const DUMMY_FOLDER = "/usr/lib/quorate/dummy";

/** A dummy takes the place of the leftovers, and its own purge deletes nothing. */
const WITH_PACKAGE = `To get rid of them without harm, replace them by empty packages, and purge those:
    apt install ${DUMMY_FOLDER}/*.deb && apt purge '~i${DUMMY_MARK.replace("~", "~V")}'`;

const WITHOUT_PACKAGE = `Keep them, or replace this installation by Quorate's .deb, beside which they can go without harm.
If this host is to lose its cluster, run "quorate uninstall" first.`;

/**
 * apt passes its settings, an empty line, and a line for each step. A purge looks like a removal there. But what is already removed can
 * only be purged, and for the rest, apt has a setting and aptitude a selection.
 */
const script = (advice: string): string => `#!/bin/sh
# apt runs this before it changes packages; see ${PURGE_HOOK}.

steps=$(cat)
is_removed() { printf '%s\\n' "$steps" | grep -q "^$1 .* \\*\\*REMOVE\\*\\*$"; }
is_purge() { printf '%s\\n' "$steps" | grep -qiE '^APT::Get::Purge=(1|true|yes|on)$'; }

# Debian's own corosync.conf is no cluster. A remote node and a quorum device have neither of these files.
has_cluster() {
    [ ! -e /var/lib/pacemaker/cib/cib.xml ] || return 0
    if sum=$(md5sum /etc/corosync/corosync.conf 2> /dev/null); then
        dpkg-query -Wf '\${Conffiles}' corosync 2> /dev/null | grep -q "corosync.conf \${sum%% *}" || return 0
    fi
    for link in /etc/systemd/system/*.wants/pacemaker_remote.service /etc/systemd/system/*.wants/corosync-qnetd.service; do
        [ ! -L "$link" ] || return 0
    done
    pidof pacemaker-remoted corosync-qnetd > /dev/null
}

if is_removed quorate || ! has_cluster; then exit 0; fi

purged=
while read -r name wanted _ state version; do
    case $version in '' | *${DUMMY_MARK}) continue ;; esac
    if is_removed "$name" && { [ "$wanted" = purge ] || [ "$state" = config-files ] || is_purge; }; then
        purged="$purged $name"
    fi
    # aptitude leaves its selection behind, and the next purge of any package would carry that out.
    if [ "$wanted" = purge ]; then
        if [ "$state" = config-files ]; then wanted=deinstall; else wanted=install; fi
        echo "$name $wanted" | DPKG_FRONTEND_LOCKED=1 dpkg --set-selections || purged="\${purged% $name} $name"
    fi
done <<END
$(dpkg-query -Wf '\${Package} \${Status} \${Version}\\n' ${conflictingDebianPackages.join(" ")} 2> /dev/null)
END
[ -n "$purged" ] || exit 0

cat >&2 <<END
Quorate refuses the purge of$purged.
It would delete files that the cluster on this host uses, such as its configuration, keys and settings. No package was changed.
${advice}
END
exit 1
`;

/** The hook must not stop apt for good if somebody deletes the script. */
const hook = (
  path: string,
): string => `// Refuses to purge corosync and Pacemaker while that would delete the files of Quorate's cluster.
DPkg::Pre-Install-Pkgs { "${path} || [ ! -x ${path} ]"; };
DPkg::Tools::Options::${path}::Version "2";
`;

/** @param at puts a path below the root of the installation */
export function purgeGuardSteps(
  prefix: string,
  isPackage: boolean,
  at: (path: string) => string,
): readonly InstallStep[] {
  const path = `${prefix}/lib/quorate/purge-guard`;
  const text = script(isPackage ? WITH_PACKAGE : WITHOUT_PACKAGE);
  return [
    { kind: "file", path: at(path), mode: 0o755, text },
    { kind: "directory", path: at("/etc/apt"), mode: 0o755, removal: "never" },
    { kind: "directory", path: at(APT_SETTINGS), mode: 0o755, removal: "never" },
    { kind: "file", path: at(PURGE_HOOK), mode: 0o644, text: hook(path) },
  ];
}
