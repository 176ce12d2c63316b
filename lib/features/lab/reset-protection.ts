/**
 * Prevents hosts from resetting the machine. /proc/sys (except for the network settings) and /sys are read-only. /proc/sysrq-trigger and
 * /dev/watchdog are replaced by stand-ins of the lab's power switch, which reset only this host. Without a switch they are plain
 * files, which have no effect.
 */
import { shellQuote } from "../../base/shell-quote.ts";
import { type LabHost, type LabSpec, standInDevices } from "./spec.ts";
import { switchFolder } from "./switch.ts";

/** Mounts /proc and /sys below $R in such a way that they cannot affect the machine. */
export const MOUNT_KERNEL_FILES = `mount -t proc proc "$R"/proc
mount --bind "$R"/proc/sys "$R"/proc/sys
mount --bind "$R"/proc/sys/net "$R"/proc/sys/net
mount -o remount,bind,ro "$R"/proc/sys
mount -t sysfs -o ro sysfs "$R"/sys 2>/dev/null || {
    mount --rbind /sys "$R"/sys
    mount -o remount,bind,ro "$R"/sys
}`;

/** Returns the commands that mount the stand-ins and the socket of the switch. The boot fails if the machine's trigger cannot be covered. */
export function standIns(spec: LabSpec, host: LabHost): string {
  const folder = shellQuote(switchFolder(spec));
  return `mkdir -p "$R"/dev/lab ${folder}
mount --bind ${folder} "$R"/dev/lab
mount -o remount,bind,ro "$R"/dev/lab
stand_in() {
    touch "$R"$2
    [ ! -e ${folder}/files/${host.name}.$1 ] || mount --bind ${folder}/files/${host.name}.$1 "$R"$2
}
stand_in sysrq ${standInDevices.sysrq}
if [ -e ${folder}/files/${host.name}.watchdog ]; then
    stand_in watchdog ${standInDevices.watchdog}
    stand_in watchdog ${standInDevices.watchdog}0
fi
[ ! -e "$R"/proc/sysrq-trigger ] || mount --bind "$R"${standInDevices.sysrq} "$R"/proc/sysrq-trigger`;
}
