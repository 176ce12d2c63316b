/**
 * Containers on lab hosts. They run in real podman, with an image that has no programs of its own: it shares those of the host, so that
 * it costs neither a registry nor time.
 */
import { BINARY_FOLDER, PROGRAMS } from "../../lib/features/lab/spec.ts";
import type { Lab } from "./hosts.ts";

/** An image with a web server and pacemaker-remoted. */
export const IMAGE = "localhost/web:1";
/** In an image with our package, this is the default /usr/sbin/pacemaker-remoted. */
export const REMOTE_DAEMON = `${PROGRAMS}/pacemaker-remoted`;

/** A lab host cannot create control groups and device nodes, so containers do without the first and share the second. */
const CONTAINERS_CONF = `[containers]
cgroups = "disabled"
volumes = ["/dev:/dev", "/usr:/usr:ro", "${BINARY_FOLDER}:${BINARY_FOLDER}:ro", "${PROGRAMS}:${PROGRAMS}:ro"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
`;
const STORAGE_CONF = `[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
`;

const PREPARE = `set -e
mkdir -p /etc/containers
printf %s '${CONTAINERS_CONF}' > /etc/containers/containers.conf
printf %s '${STORAGE_CONF}' > /etc/containers/storage.conf
mount -t tmpfs -o mode=755 cgroup /sys/fs/cgroup
image=$(mktemp -d)
chmod 755 "$image"
cd "$image"
mkdir -p dev etc opt proc root run/httpd sys tmp usr var/lib var/log
for folder in bin lib lib64 sbin; do ln -s usr/$folder $folder; done
cp -r /etc/passwd /etc/group /etc/nsswitch.conf /etc/alternatives /etc/httpd etc
# The cluster shares a folder of the host as /var/log, which is empty at first.
sed -i 's|/var/log/httpd/|/var/log/|' etc/httpd/httpd.conf
tar -c . | podman import -q - ${IMAGE}`;

/** Returns why containers cannot run on lab hosts; undefined if they can. */
export function whyNoContainers(): string | undefined {
  if (process.getuid?.() !== 0) return "containers on lab hosts need root";
  return Bun.which("podman") === null ? "podman is missing" : undefined;
}

/** Sets up podman and the image on all hosts. */
export async function prepareContainers(lab: Lab): Promise<void> {
  await Promise.all(lab.hosts.map((host) => lab.must(host, PREPARE)));
}
