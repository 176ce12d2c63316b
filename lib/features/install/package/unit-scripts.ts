/** Parts of the packages' scripts that keep services enabled, or not, and settings, while their packages change. */
import { CRMSH_LAYOUT, LAYOUT_FILE } from "../../../base/text-layout.ts";
import { HAS_DISKS, IS_FROM_PCS } from "../sbd-service.ts";

export const UNIT_FOLDER = "/usr/lib/systemd/system";

/** The units that a script before the installation leaves for one after it to enable. */
const NOTED = "/run/quorate-units-to-enable";
export const noteUnits = (units: string): string => `echo ${units} >> ${NOTED}`;

/** A release without sbd.service started sbd also with settings from pcs, which now takes that unit. */
export const NOTE_SBD = `if [ -e ${UNIT_FOLDER}/quorate-sbd.service ] && [ ! -e ${UNIT_FOLDER}/sbd.service ] &&
    ${IS_FROM_PCS} && ${HAS_DISKS}; then
    ${noteUnits("sbd.service")}
fi`;

/** RPM packages disable their units when they are replaced. */
export function noteEnabled(units: string): string {
  return `for unit in ${units}; do
    if [ "$(systemctl is-enabled "$unit" 2> /dev/null)" = enabled ]; then echo "$unit" >> ${NOTED}; fi
done`;
}

/** @param commands they enable the units that follow them */
export function enableNoted(...commands: readonly string[]): string {
  return `if [ -e ${NOTED} ]; then
${commands.map((command) => `    ${command} $(cat ${NOTED}) || :`).join("\n")}
    rm ${NOTED}
fi`;
}

/**
 * corosync, also the original, does not start while it requires a unit that is gone. That is right only for a cluster that relies
 * on sbd. Debian's sbd enables itself on every host.
 */
export const DROP_IDLE_SBD = `for link in /etc/systemd/system/*.requires/sbd.service /etc/systemd/system/*.requires/sbd_remote.service; do
    [ -L "$link" ] || continue
    if ${HAS_DISKS} || grep -qs watchdog-timeout /var/lib/pacemaker/cib/cib.xml; then
        echo "This cluster relies on sbd: install the package sbd with corosync and Pacemaker."
        break
    fi
    rm "$link"
    rmdir --ignore-fail-on-non-empty "\${link%/*}"
done`;

/** For a first installation. The settings of crmsh outlast its removal, and show that this host's scripts expect its text. */
export const KEEP_CRMSH_LAYOUT = `if [ -e /etc/crm/crm.conf ] && [ ! -e ${LAYOUT_FILE} ]; then echo ${CRMSH_LAYOUT} > ${LAYOUT_FILE}; fi`;

export const DROP_LAYOUT = `rm -f ${LAYOUT_FILE}; rmdir /etc/crm 2> /dev/null || :`;
