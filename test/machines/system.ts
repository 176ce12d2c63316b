/** The files of a guest before our package is installed: Debian 12 with its kernel, pcs and the programs for storage. */
import { debianSystem, derivedSystem } from "../package/debian.ts";

const PACKAGES = `udev kmod socat psmisc e2fsprogs xfsprogs xz-utils busybox-static libxml2-utils wget apache2
  pcs resource-agents fence-agents drbd-utils nfs-kernel-server gfs2-utils lvm2 lvm2-lockd open-iscsi targetcli-fb sg3-utils`;

/** What the kernel needs to mount the system, in the sequence of loading, and the guest's other hardware. */
const FIRST_MODULES = `virtio virtio_ring virtio_pci_modern_dev virtio_pci_legacy_dev virtio_pci virtio_blk failover net_failover virtio_net
  watchdog i6300esb crc16 crc32c_generic mbcache jbd2 ext4`;

const install = (packages: string): string => `
printf 'force-unsafe-io\\n' > /etc/dpkg/dpkg.cfg.d/guest
printf 'path-exclude=%s/*\\n' /usr/share/doc /usr/share/locale /usr/share/man /usr/lib/python3/dist-packages/botocore/data >> /etc/dpkg/dpkg.cfg.d/guest
apt-get update
apt-get install ${packages.replaceAll("\n", "")}
apt-get clean
`;

/** An emulated processor would need seconds to unpack the kernel at each boot, and half a minute for Debian's initial disk. */
const KERNEL = `
cd /tmp
apt-get download "$(apt-cache depends linux-image-amd64 | awk '/Depends/ { print $2; exit }')"
dpkg-deb --fsys-tarfile linux-image-*.deb | tar -x -C / --keep-directory-symlink \\
  --exclude=sound --exclude=gpu --exclude=media --exclude=wireless --exclude=ethernet --exclude=usb --exclude=iio --exclude=staging --exclude=infiniband/hw
depmod "$(ls /lib/modules)"
start=$(LC_ALL=C grep -abo "$(printf '\\3757zXZ')" /boot/vmlinuz-* | head -1 | cut -d: -f1)
tail -c "+$((start + 1))" /boot/vmlinuz-* | xz -dc --single-stream > /boot/kernel
mkdir -p first/dev first/system
cp /bin/busybox first
echo '#!/busybox sh' > first/init
for module in ${FIRST_MODULES.replaceAll("\n", "")}; do
  cp "$(find /lib/modules/ -name $module.ko)" first
  echo "/busybox insmod /$module.ko" >> first/init
done
cat >> first/init <<END
/busybox mount -t devtmpfs none /dev
/busybox mount -t ext4 /dev/vda /system
/busybox mount --move /dev /system/dev
exec /busybox switch_root /system /sbin/init
END
chmod 755 first/init
(cd first; find . | busybox cpio -o -H newc > /boot/initrd)
rm -r first linux-image-*.deb
`;

/** Returns the folder with the system. It has the kernel in boot/kernel, and the initial disk in boot/initrd. */
export function guestSystem(): string {
  return derivedSystem(debianSystem(12), "guest", install(PACKAGES) + KERNEL);
}

const FOR_HARDENING = `udev kmod socat xz-utils busybox-static curl nftables resource-agents
  selinux-policy-default`;

/** The same with SELinux and a firewall, and without pcs and the programs for storage. */
export function hardenedSystem(): string {
  return derivedSystem(debianSystem(12), "hardened", install(FOR_HARDENING) + KERNEL);
}

const FOR_PATCHING =
  "udev kmod socat xz-utils busybox-static curl resource-agents nginx postgresql";

/** With a web server and PostgreSQL, and without pcs and the programs for storage. */
export function databaseSystem(): string {
  return derivedSystem(debianSystem(12), "database", install(FOR_PATCHING) + KERNEL);
}

const FOR_SWITCHING = "udev kmod socat xz-utils busybox-static openvswitch-switch";

/** With Open vSwitch, and without pcs and the programs for storage. */
export function switchSystem(): string {
  return derivedSystem(debianSystem(12), "switch", install(FOR_SWITCHING) + KERNEL);
}
