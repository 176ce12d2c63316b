/** Stand-ins for RPM packages that ours replaces or lives beside. They have only the dependencies and scripts that matter for that. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Packages } from "./builds.ts";
import { need } from "./run.ts";
import { configure, onAll, onDebian, settled } from "./stage.ts";

const UNIT = "/usr/lib/systemd/system/sbd.service";
const SETTINGS = ["corosync", "corosync-qdevice", "corosync-qnetd", "pacemaker", "sbd"];
const ARE_EDITED = `for name in ${SETTINGS.join(" ")}; do test "$(cat /etc/sysconfig/$name)" = '# edited'; done`;

/** Returns the end of a spec file for a package with this one file. */
const having = (path: string, mark = ""): string =>
  `%install\ninstall -D /dev/null %{buildroot}${path}\n%files\n${mark}${path}`;

/** The lines of each spec file before its description, and those after it. */
const SPECS: Readonly<Record<string, readonly [head: string, body?: string]>> = {
  sbd: [
    "",
    `%install
mkdir -p %{buildroot}/usr/lib/systemd/system
printf '[Service]\\nExecStart=/bin/true\\n[Install]\\nRequiredBy=corosync.service\\n' > %{buildroot}${UNIT}
install -D /dev/null %{buildroot}/etc/sysconfig/sbd
%preun
systemctl disable sbd
%files
%config(noreplace) /etc/sysconfig/sbd
${UNIT}`,
  ],
  ...Object.fromEntries(
    SETTINGS.filter((name) => name !== "sbd").map((name) => [
      name,
      ["", having(`/etc/sysconfig/${name}`, "%config(noreplace) ")] as const,
    ]),
  ),
  dlm: ["", having("/usr/sbin/dlm_controld")],
  "ha-cluster-bootstrap": ["", having("/usr/sbin/ha-cluster-init")],
  booth: ["Requires: pacemaker-ticket-support >= 2.0"],
  "SAPHanaSR-angi": ["Requires: pacemaker > 2.1.2, crmsh >= 4.4.2+20250526.46896f4"],
  "pacemaker-schemas": [""],
  "pacemaker-libs": ["Requires: pacemaker-schemas = 1-1"],
  "pcs-0-11": [
    "Requires: pcmk-cluster-manager >= 2.1.0, pacemaker-cli >= 2.1.0, (corosync >= 3.0 if pacemaker)",
  ],
  "pcs-0-12": [
    "Requires: pacemaker >= 3.0.0, pacemaker-cli >= 3.0.0, pcmk-cluster-manager >= 3.0.0, corosync >= 3.0",
  ],
};

function buildNeighbours(folder: string): void {
  for (const [name, [head, body = "%files"]] of Object.entries(SPECS)) {
    const spec = join(folder, `${name}.spec`);
    const facts = `Name: ${name}\nVersion: 1\nRelease: 1\nSummary: -\nLicense: none\nBuildArch: noarch`;
    writeFileSync(spec, `${facts}\n${head}\n%description\n-\n${body}\n`);
    const defines = [`_topdir ${folder}`, `_rpmdir ${folder}`, "_build_name_fmt %{NAME}.rpm"];
    need(["rpmbuild", "-bb", ...defines.flatMap((one) => ["--define", one]), spec]);
  }
}

/** Debian's rpm knows none of the system's libraries, so it checks the dependencies of the neighbours only. */
export async function replaceRpms(packages: Packages): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-rpms-"));
  try {
    buildNeighbours(folder);
    const originals = SETTINGS.map((name) => `${folder}/${name}.rpm`).join(" ");
    await onDebian(packages, { count: 1, bind: [folder] }, async (lab) => {
      await onAll(
        lab,
        packages,
        `set -ex; apt-get install rpm
        rpm --install --nodeps ${originals} ${folder}/pacemaker-*.rpm ${folder}/ha-*.rpm; systemctl enable sbd
        for file in /etc/sysconfig/*; do echo '# edited' > $file; done
        mkdir /etc/crm; : > /etc/crm/crm.conf
        rpm --upgrade --nodeps ${packages.current.rpm}
        ${ARE_EDITED}; rpm --verify --nodeps quorate
        if rpm --query ha-cluster-bootstrap || rpm --query sbd || rpm --query pacemaker-schemas; then exit 1; fi
        rpm --verify pacemaker-libs; rpm --install ${folder}/pcs-*.rpm ${folder}/booth.rpm ${folder}/SAP*.rpm
        if rpm --install ${folder}/sbd.rpm || rpm --upgrade ${folder}/sbd.rpm; then exit 1; fi
        rpm --query quorate; test "$(crm options text-layout)" = 4.4.1
        systemctl is-enabled sbd
        rpm --query --licensefiles quorate | grep LICENSE
        test ! -L /usr/local/sbin/dlm_stonith; rpm --install ${folder}/dlm.rpm
        test "$(command -v dlm_stonith)" = /usr/local/sbin/dlm_stonith; test ! -e /usr/sbin/dlm_stonith`,
      );
      await configure(lab);
      await onAll(lab, packages, "systemctl start corosync pacemaker");
      await settled(lab, lab.hosts[0]!);
      await onAll(
        lab,
        packages,
        "rpm --erase --nodeps quorate && test ! -L /usr/local/sbin/dlm_stonith && ! find /etc/systemd/system -name 'sbd*' | grep .",
      );
      await onAll(
        lab,
        packages,
        `set -ex; ${ARE_EDITED}; rpm --install --nodeps ${originals}; ${ARE_EDITED}`,
      );
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
