/** The package with dpkg's own tools, which take other ways than apt. */
import type { Packages } from "./builds.ts";
import { configure, onAll, onDebian, settled } from "./stage.ts";

const HINT = "previous version";

export async function useDpkg(packages: Packages): Promise<void> {
  await onDebian(packages, 1, async (lab) => {
    const run = (script: string): Promise<void> => onAll(lab, packages, `set -ex; ${script}`);
    const install = `dpkg --force-confnew --install ${packages.current.debian}`;
    await run(`apt-get install corosync; ${install}; test -z "$(dpkg --verify quorate)"`);
    await configure(lab);
    await run("systemctl start pacemaker");
    await settled(lab, lab.hosts[0]!);
    await run(`dpkg-statoverride --update --add root adm 750 /var/log/pacemaker
      dpkg-reconfigure quorate > /tmp/said; if grep '${HINT}' /tmp/said; then exit 1; fi
      rm -r /var/lib/pacemaker/pengine; systemd-tmpfiles --create quorate.conf
      test "$(stat -c '%U %G %a' /var/log/pacemaker)" = 'root adm 750'
      test "$(stat -c '%U %G %a' /var/lib/pacemaker/pengine)" = 'hacluster haclient 750'
      ${install} | grep '${HINT}'`);
    // systemd makes units of the init scripts, which stay until a purge.
    await run(`dpkg --remove quorate; systemctl start corosync pacemaker
      for name in corosync pacemaker; do
        status=0; /etc/init.d/$name status || status=$?; test $status = 3
      done`);
    await run(`${install}; systemctl start pacemaker`);
    await settled(lab, lab.hosts[0]!);
  });
}
