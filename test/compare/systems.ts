/** The systems that the hosts of a comparison boot: Debian as it is on users' servers, with or without the originals. */
import {
  type DebianRelease,
  debianSystem,
  derivedSystem,
  ORIGINALS,
  SUITES,
} from "../package/debian.ts";

export type Stack = "quorate" | "original";

/** Far from UTC, and with summer time. */
const TIME_ZONE = "Australia/Sydney";

/** The distribution's agents, a time zone and a language. Timers would do their work in the middle of a scenario. */
const SERVER = `echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/lab
apt-get update
apt-get install resource-agents pacemaker-resource-agents locales tzdata
ln -sf /usr/share/zoneinfo/${TIME_ZONE} /etc/localtime
echo ${TIME_ZONE} > /etc/timezone
echo 'de_DE.UTF-8 UTF-8' > /etc/locale.gen
locale-gen
update-locale LANG=de_DE.UTF-8
systemctl mask timers.target getty.target`;

/** Debian allows a host only one of pacemaker and pacemaker-remote, but a scenario can use any host as a remote node. */
const CLUSTER = `apt-get install ${ORIGINALS} pacemaker-cli-utils
cd /tmp
apt-get download pacemaker-remote
dpkg-deb --fsys-tarfile pacemaker-remote_*.deb | tar -xC / ./usr/sbin/pacemaker-remoted
systemctl disable corosync pacemaker
rm /etc/corosync/corosync.conf`;

/** Returns the folder with the system for a stack. Quorate is installed when the hosts have booted, since each run tests another build. */
export function systemFor(release: DebianRelease, stack: Stack): string {
  const server = derivedSystem(debianSystem(release), `${SUITES[release]}-server`, SERVER);
  if (stack === "quorate") return server;
  return derivedSystem(server, `${SUITES[release]}-originals`, CLUSTER);
}
