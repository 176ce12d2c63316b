/** The RPM with the real dnf and zypper, under systemd, beside stand-ins. The commands are those of the manual. */
import type { Lab } from "../e2e/hosts.ts";
import { commandsOf } from "../e2e/manual.ts";
import type { Packages } from "./builds.ts";
import { systemWithRpmTools } from "./debian.ts";
import { OLD_PROCESSOR } from "./refusal.ts";
import { ARE_KEPT, edit, OWN_SETTINGS, SHARED_SETTINGS } from "./settings.ts";
import { configure, onAll, onDebian, ringOf, settled, withToolsInPlace } from "./stage.ts";
import { RHEL_8, RHEL_10, repositoryScript, SUSE } from "./stand-ins.ts";

const RED_HAT = {
  tool: "dnf",
  originals: "corosync pacemaker pacemaker-remote sbd corosync-qdevice corosync-qnetd",
  neighbours: "pcs dlm booth-site fence-agents-all resource-agents",
  update: "dnf upgrade; dnf distro-sync",
  older: "",
} as const;

const SYSTEMS = {
  "RHEL 8": { ...RED_HAT, repository: RHEL_8 },
  "RHEL 10": { ...RED_HAT, repository: RHEL_10 },
  SUSE: {
    tool: "zypper",
    originals: "corosync pacemaker crmsh sbd corosync-qdevice corosync-qnetd ha-cluster-bootstrap",
    neighbours: "hawk2 booth SAPHanaSR-angi fence-agents resource-agents",
    update: "zypper update; zypper dup",
    older: "--oldpackage",
    repository: SUSE,
  },
} as const;
type System = (typeof SYSTEMS)[keyof typeof SYSTEMS];

/** zypper has no setting that takes the default answers. */
const PRELUDE = `zypper() { command zypper --non-interactive "$@"; }; set -ex`;
const DAEMONS = "{ pgrep -ox corosync; pgrep -ox pacemakerd; } | grep .";
const NOTE_DAEMONS = `${DAEMONS} > /root/daemons`;
const SAME_DAEMONS = `${DAEMONS} | cmp - /root/daemons`;
const DLM_LINK = "/usr/local/sbin/dlm_stonith";

const fails = (line: string): string => `if ${line}; then exit 1; fi`;

/** On a busy machine, zypper drops the last lines that rpm prints, so only dnf must show them. */
const hasSaid = ({ tool }: System, words: string): string =>
  `cat /root/said${tool === "dnf" ? `; grep -q '${words}' /root/said` : ""}`;

/** Returns the commands below a heading that are meant for this system, with the file `rpm`. */
function typed({ tool }: System, page: string, title: string, rpm = ""): readonly string[] {
  return commandsOf(page, title)
    .filter((line) => [tool, "rpm", "systemctl"].includes(line.split(" ")[0]!))
    .map((line) => line.replace(/\S+\.rpm/, `./${rpm}`));
}

type Run = (...lines: readonly string[]) => Promise<void>;

async function onSystem(
  packages: Packages,
  { repository }: System,
  play: (lab: Lab, run: Run) => Promise<void>,
): Promise<void> {
  await onDebian(packages, { count: 1, system: systemWithRpmTools() }, async (lab) => {
    const run: Run = (...lines) => onAll(lab, packages, [PRELUDE, ...lines].join("\n"));
    await run(repositoryScript(repository));
    await play(lab, run);
  });
}

async function migrateAndGoBack(packages: Packages, system: System): Promise<void> {
  const { tool, originals, neighbours } = system;
  const [hostCheck = "", ...migration] = typed(
    system,
    "migrate",
    "With dnf or zypper",
    packages.current.rpm,
  );
  const listed = "rpm --query --all --queryformat '%{NAME}\\n'";
  const noOriginals = fails(
    `${listed} | grep -xE '${originals.replaceAll(" ", "|")}|pacemaker-cli'`,
  );
  await onSystem(packages, system, async (lab, run) => {
    await run(
      `${tool} install ${originals} ${neighbours}`,
      "systemctl enable corosync pacemaker sbd corosync-qnetd",
      "head -c 256 /dev/urandom | install -m 400 /dev/stdin /etc/corosync/authkey",
      `echo '${ringOf(lab)}' > /etc/corosync/corosync.conf`,
    );
    await run(edit(SHARED_SETTINGS));
    // The manual's first command finds a host that cannot run the program. The installation repeats that warning.
    await run(
      `test -z "$(${hostCheck.replace(/\s+#.*/, "")} 2>&1 || echo failed)"; ${OLD_PROCESSOR}`,
      fails(`{ ${hostCheck}\n} > /root/said 2>&1`),
      "grep 'SSE 4.2' /root/said",
    );
    const installing = migration.findIndex((line) => line.includes(".rpm"));
    await run(
      ...migration.with(
        installing,
        `{ ${migration[installing]}\n} > /root/said 2>&1; umount /proc/cpuinfo`,
      ),
      hasSaid(system, "SSE 4.2"),
      ARE_KEPT,
      noOriginals,
      `rpm --query ${neighbours}`,
    );
    await settled(lab, lab.hosts[0]!);
    await run(
      "for unit in sbd corosync-qnetd; do systemctl is-enabled $unit; done",
      'test "$(crm options text-layout)" = 4.4.1',
      "rpm --verify --noconfig quorate; rpm --verify pacemaker-libs",
      `${NOTE_DAEMONS}; ${system.update}`,
      // What playbooks do first. With the lock, zypper refuses it.
      `${tool} install corosync pacemaker sbd${tool === "zypper" ? " || test $? = 4" : ""}`,
      SAME_DAEMONS,
      noOriginals,
      edit(OWN_SETTINGS),
    );
    await run(
      ...typed(system, "migrate", "Go back with dnf or zypper"),
      fails("rpm --query quorate"),
      `rpm --query corosync pacemaker sbd ${neighbours}; test ! -L /usr/sbin/corosync -a ! -L ${DLM_LINK}`,
      "test -s /var/lib/pacemaker/cib/cib.xml",
      ARE_KEPT,
    );
  });
}

async function upgradeAndRemove(packages: Packages, system: System): Promise<void> {
  const { current, released } = packages;
  const { tool } = system;
  const change = (rpm: string, option = ""): string =>
    typed(system, "install", tool === "zypper" ? "Upgrade or remove" : "Install", rpm)
      .filter((line) => !line.includes(" remove "))
      .map((line) => line.replace(" install ", ` install ${option} `))
      .join(" && ");
  await onSystem(packages, system, async (lab, run) => {
    const changeTo = ({ rpm, version }: Packages["current"], option = ""): Promise<void> =>
      run(
        `(set +ex; ${withToolsInPlace(change(rpm, option))}) > /root/said`,
        hasSaid(system, "Restart one node after the other"),
        `rpm --query quorate-${version}`,
        SAME_DAEMONS,
        ARE_KEPT,
      );
    await run(...typed(system, "install", "Install", released.rpm), `test ! -L ${DLM_LINK}`);
    await configure(lab);
    await run("systemctl enable --now corosync pacemaker; systemctl enable sbd");
    await settled(lab, lab.hosts[0]!);
    await run(NOTE_DAEMONS, edit(`${SHARED_SETTINGS} ${OWN_SETTINGS}`));
    await changeTo(current);
    await changeTo(released, system.older);
    await changeTo(current);
    await run(
      `${system.update}; ${SAME_DAEMONS}`,
      "rpm --query --licensefiles quorate | grep LICENSE",
      "/usr/libexec/pacemaker/pacemaker-fenced metadata",
      tool === "dnf" ? `dnf install dlm; test "$(command -v dlm_stonith)" = ${DLM_LINK}` : "",
    );
    await settled(lab, lab.hosts[0]!);
    await run(
      ...typed(system, "install", "Upgrade or remove").filter((line) => /remove/.test(line)),
      fails(DAEMONS),
      fails("find /etc/systemd/system -name 'sbd*' | grep ."),
      `test ! -e /usr/libexec/quorate -a ! -e /usr/lib/quorate -a ! -L ${DLM_LINK}`,
      "test -s /var/lib/pacemaker/cib/cib.xml",
      ARE_KEPT,
    );
    await run(...typed(system, "install", "Install", current.rpm), ARE_KEPT);
  });
}

export const rpmScenes: Readonly<Record<string, (packages: Packages) => Promise<void>>> =
  Object.fromEntries([
    ...Object.entries(SYSTEMS).map(([name, system]) => [
      `RPM: replace the originals of ${name} with ${system.tool}, and go back`,
      (packages: Packages) => migrateAndGoBack(packages, system),
    ]),
    ...[SYSTEMS["RHEL 10"], SYSTEMS.SUSE].map((system) => [
      `RPM: install, upgrade, downgrade and remove with ${system.tool}`,
      (packages: Packages) => upgradeAndRemove(packages, system),
    ]),
  ]);
