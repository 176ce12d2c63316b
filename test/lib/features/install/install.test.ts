/** Installing and uninstalling in a temporary folder (lib/features/install, lib/features/install/system/files.ts). */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type InstallOptions, installSteps } from "../../../../lib/features/install/layout.ts";
import { rotationRules } from "../../../../lib/features/install/rotation.ts";
import { type InstallStep, removalSteps } from "../../../../lib/features/install/steps.ts";
import { prefixNotes, removeGuards } from "../../../../lib/features/install/system/commands.ts";
import { carryOutInstall, carryOutRemoval } from "../../../../lib/features/install/system/files.ts";
import { isMissing } from "../../../missing.ts";

const base = mkdtempSync(join(tmpdir(), "quorate-install-"));
const binary = join(base, "binary");
const root = join(base, "root");
afterAll(() => rmSync(base, { recursive: true }));

const options: InstallOptions = {
  prefix: "/usr/local",
  root,
  init: "both",
  tools: ["crm", "crm_mon", "corosync", "pacemaker-based", "sbd"],
  binary,
  documents: { "man/man8/crm.8": "the page\n" },
};

/** Without groups and users, because they would be created on the machine that runs the test. */
const PROGRAM = "usr/local/libexec/quorate/bin/quorate";
const isFile = ({ kind }: InstallStep) => kind !== "group" && kind !== "user";
const steps = installSteps(options).filter(isFile);

function tree(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
}

describe("install, then uninstall", () => {
  beforeAll(() => {
    mkdirSync(root);
    writeFileSync(binary, "#!/bin/sh\n");
    carryOutInstall(steps, root);
  });

  test("all links point to the one binary", () => {
    expect(readlinkSync(join(root, "usr/local/lib/quorate/quorate"))).toBe(`/${PROGRAM}`);
    for (const name of ["quorate", "crm", "crm_mon", "corosync"]) {
      const link = join(root, "usr/local/sbin", name);
      expect(readlinkSync(link)).toBe("/usr/local/lib/quorate/quorate");
    }
    // Where crmsh and pcs look for it.
    const daemon = join(root, "usr/lib/pacemaker/pacemaker-based");
    expect(readlinkSync(daemon)).toBe("/usr/local/lib/quorate/quorate");
    expect(statSync(join(root, PROGRAM)).mode & 0o777).toBe(0o755);
  });

  test("man pages and completions are in PREFIX/share", () => {
    const page = join(root, "usr/local/share/man/man8/crm.8");
    expect(readFileSync(page, "utf8")).toBe("the page\n");
  });

  test("folders have the modes of the originals", () => {
    const modes = Object.fromEntries(
      ["etc/corosync", "var/lib/corosync", "var/lib/pacemaker/cib", "var/log/pacemaker"].map(
        (p) => [p, (statSync(join(root, p)).mode & 0o777).toString(8)],
      ),
    );
    expect(modes).toEqual({
      "etc/corosync": "755",
      "var/lib/corosync": "755",
      "var/lib/pacemaker/cib": "750",
      "var/log/pacemaker": "770",
    });
  });

  test.each([
    ["corosync", "corosync"],
    ["pacemaker", "pacemakerd"],
  ])("the LSB script of %s is valid and contains the path of the daemon", (name, daemon) => {
    const script = join(root, "etc/init.d", name);
    expect(statSync(script).mode & 0o777).toBe(0o755);
    expect(readFileSync(script, "utf8")).toContain(`daemon=/usr/local/sbin/${daemon}\n`);
    expect(Bun.spawnSync(["sh", "-n", script]).exitCode).toBe(0);
    const usage = Bun.spawnSync(["sh", script, "dance"]);
    expect(usage.exitCode).toBe(2);
  });

  test("corosync does not start without sbd, which is where fence_sbd looks for it", () => {
    const unit = (name: string) => readFileSync(join(root, "etc/systemd/system", name), "utf8");
    expect(unit("corosync.service")).toMatch(
      /^Requires=quorate-sbd.service\nAfter=.* quorate-sbd.service$/m,
    );
    expect(unit("quorate-sbd.service")).toContain("exec /usr/local/sbin/sbd start'\n");
    expect(unit("sbd.service")).toEndWith(
      "RequiredBy=corosync.service pacemaker.service dlm.service\n",
    );
    expect(unit("sbd_remote.service")).toEndWith(
      "RequiredBy=pacemaker_remote.service dlm.service\n",
    );
    const program = readlinkSync(join(root, "usr/sbin/sbd"));
    expect(program).toBe("/usr/local/lib/quorate/quorate");
  });

  test("a second install changes nothing, and daemons keep their program", () => {
    const before = tree(root);
    const program = join(root, PROGRAM);
    const file = statSync(program).ino;
    expect(carryOutInstall(steps, root)).toEqual([]);
    expect(tree(root)).toEqual(before);
    expect(statSync(program).ino).toBe(file);
    writeFileSync(binary, "#!/bin/cp\n");
    carryOutInstall(steps, root);
    expect(readFileSync(program, "utf8")).toBe("#!/bin/cp\n");
  });

  test("the program of an earlier release becomes a link", () => {
    const path = join(root, "usr/local/lib/quorate/quorate");
    rmSync(path);
    writeFileSync(path, "0.2.0");
    expect(carryOutInstall(steps, root)).toEqual([]);
    expect(readlinkSync(path)).toBe(`/${PROGRAM}`);
  });

  test("a file that is not one of our links is kept and reported", () => {
    const own = join(root, "usr/local/sbin/crm");
    rmSync(own);
    writeFileSync(own, "somebody's");
    expect(carryOutInstall(steps, root).join()).toContain("usr/local/sbin/crm already exists");
    expect(lstatSync(own).isFile()).toBe(true);
    rmSync(own);
    carryOutInstall(steps, root);
  });

  test("uninstall keeps changed files and folders with data, and reports them", () => {
    appendFileSync(join(root, "etc/corosync/corosync.conf.example"), "# mine\n");
    writeFileSync(join(root, "var/lib/pacemaker/cib/cib.xml"), "<cib/>");
    const notes = carryOutRemoval(removalSteps(steps, false), root).join("\n");
    expect(notes).toContain("corosync.conf.example was changed, so it was kept");
    expect(notes).toContain("var/lib/pacemaker/cib is not empty, so it was kept");
    expect(existsSync(join(root, "usr/local/sbin/crm_mon"))).toBe(false);
    expect(existsSync(join(root, "etc/init.d/corosync"))).toBe(false);
    expect(existsSync(join(root, "var/log/pacemaker"))).toBe(false);
  });

  test("purge also removes the data, but not the system's folders", () => {
    rmSync(join(root, "etc/corosync/corosync.conf.example"));
    carryOutRemoval(removalSteps(steps, true), root);
    expect(tree(root)).toEqual([
      "etc",
      "etc/init.d",
      "etc/logrotate.d",
      "etc/pam.d",
      "etc/systemd",
      "etc/systemd/system",
      "usr",
      "usr/lib",
      "usr/libexec",
      "usr/local",
      "usr/local/lib",
      "usr/local/libexec",
      "usr/local/sbin",
      "usr/sbin",
      "usr/share",
      "var",
      "var/lib",
      "var/log",
    ]);
  });
});

test("with umask 077, other users can still reach the program", () => {
  const strict = join(base, "strict");
  writeFileSync(binary, "#!/bin/sh\n");
  const before = process.umask(0o077);
  try {
    carryOutInstall(installSteps({ ...options, root: strict }).filter(isFile), strict);
  } finally {
    process.umask(before);
  }
  const closed = tree(join(strict, "usr")).filter(
    (path) => (lstatSync(join(strict, "usr", path)).mode & 0o004) === 0,
  );
  expect(closed).toEqual([]);
});

test.each(["systemd", "sysv"] as const)("with %s, needrestart leaves the cluster alone", (init) => {
  const all = installSteps({ ...options, root: "", init });
  const files = all.filter((step) => step.kind === "file");
  const rules = files.find(({ path }) => path.startsWith("/etc/needrestart/"))?.text ?? "";
  const exception = new RegExp(/qr\((.*)\)\} = 0;/.exec(rules)?.[1] ?? "^$");
  const services = files.flatMap(
    ({ path }) => /^\/etc\/(?:init\.d|systemd\/system)\/(.*)/.exec(path)?.[1] ?? [],
  );
  expect(services.length).toBeGreaterThan(3);
  expect(services.filter((name) => !exception.test(name))).toEqual([]);
  expect("corosync-notifyd.service").not.toMatch(exception);
});

describe("files that existed before", () => {
  const machine = join(base, "machine");
  const mine = installSteps({ ...options, root: machine }).filter(isFile);
  const script = join(machine, "etc/init.d/corosync");
  const unit = join(machine, "etc/systemd/system/corosync.service");
  const tool = join(machine, "usr/local/sbin/crm");
  const kept = join(machine, "var/lib/quorate/replaced");
  const install = () => carryOutInstall(mine, machine).join("\n");
  const uninstall = () => carryOutRemoval(removalSteps(mine, false), machine).join("\n");

  beforeAll(() => {
    const own = ["etc/init.d", "etc/systemd/system", "usr/local/sbin", "var/lib/pacemaker/cib"];
    for (const folder of own) {
      mkdirSync(join(machine, folder), { recursive: true });
    }
    writeFileSync(script, "another package's");
    chmodSync(script, 0o750);
    symlinkSync("/dev/null", unit);
    symlinkSync("/opt/crmsh/crm", tool);
  });

  test("are saved, and the notes name the location", () => {
    const notes = install();
    for (const path of [script, unit, tool]) {
      expect(notes).toContain(`${path} already existed; it was saved as ${kept}`);
    }
    expect(readFileSync(script, "utf8")).toContain("(Quorate)");
    expect(lstatSync(unit).isFile()).toBe(true);
  });

  test("stay saved after a second install, and after one of another version", () => {
    expect(install()).toBe("");
    const older = mine.map((s) => (s.kind === "file" ? { ...s, text: `${s.text}# older\n` } : s));
    expect(carryOutInstall(older, machine)).toEqual([]);
    expect(install()).toBe("");
    expect(readFileSync(join(kept, "etc/init.d/corosync"), "utf8")).toBe("another package's");
  });

  test("include our own files with an administrator's changes, which are saved separately", () => {
    appendFileSync(script, "# mine\n");
    expect(install()).toContain("etc/init.d/corosync.changed");
    expect(readFileSync(join(kept, "etc/init.d/corosync.changed"), "utf8")).toEndWith("# mine\n");
    rmSync(join(kept, "etc/init.d/corosync.changed"));
  });

  test("are restored, and nothing of ours remains", () => {
    expect(uninstall()).toContain(`${script}: restored the file that was there before`);
    expect(readFileSync(script, "utf8")).toBe("another package's");
    expect(statSync(script).mode & 0o777).toBe(0o750);
    expect(readlinkSync(unit)).toBe("/dev/null");
    expect(readlinkSync(tool)).toBe("/opt/crmsh/crm");
    expect(existsSync(join(machine, "var/lib/pacemaker/cib"))).toBe(true);
    expect(existsSync(join(machine, "var/lib/pacemaker/pengine"))).toBe(false);
    expect(existsSync(join(machine, "var/lib/quorate"))).toBe(false);
    expect(uninstall()).toBe("");
    expect(readFileSync(script, "utf8")).toBe("another package's");
  });
});

test.skipIf(isMissing("logrotate", "the check of our rules for logrotate"))(
  "logrotate understands our rules",
  () => {
    const log = join(base, "logs", "corosync.log");
    const asked = join(base, "asked");
    mkdirSync(join(base, "logs"));
    writeFileSync(join(base, "corosync-cfgtool"), `#!/bin/sh\necho "$@" > ${asked}\n`, {
      mode: 0o755,
    });
    const rules = join(base, "rules");
    const text = Object.values(rotationRules(base))
      .join("")
      .replaceAll(/\/var\/log\/\w+/g, join(base, "logs"));
    writeFileSync(
      rules,
      text
        .replaceAll(/\bsu root \w+/g, `su ${process.getuid()} ${process.getgid()}`)
        .replace(` ${log} `, " "),
    );
    writeFileSync(log, "a line\n");
    const run = Bun.spawnSync(["logrotate", "-v", "-f", "-s", join(base, "state"), rules]);
    expect(run.stderr.toString()).not.toContain("error:");
    expect(run.exitCode).toBe(0);
    expect(readFileSync(`${log}.1`, "utf8")).toBe("a line\n");
    expect(existsSync(log)).toBe(false);
    expect(readFileSync(asked, "utf8")).toBe("-L\n");
  },
);

test("only the requested files are installed: --sysv writes no unit, --systemd no script", () => {
  const paths = (init: InstallOptions["init"]) =>
    installSteps({ ...options, init }).flatMap((s) => (s.kind === "file" ? [s.path] : []));
  expect(paths("sysv").filter((p) => p.endsWith(".service"))).toEqual([]);
  expect(paths("systemd").filter((p) => p.includes("init.d"))).toEqual([]);
});

test.each([
  ["/usr/local", 0],
  ["/home/józef/quorate-1.0", 0],
  ["/opt/My Programs", 1],
  ["/opt/100%", 1],
])("the prefix %s gets %d notes that services cannot start from it", (prefix, count) => {
  expect(prefixNotes(prefix)).toHaveLength(count);
});

test("uninstall removes the guards of units, and no other drop-in", async () => {
  const host = mkdtempSync(join(tmpdir(), "guards-"));
  const dropIns = join(host, "etc/systemd/system/db.service.d");
  mkdirSync(dropIns, { recursive: true });
  for (const name of ["40-quorate-guard.conf", "own.conf"]) writeFileSync(join(dropIns, name), "");
  await removeGuards(host);
  const left = readdirSync(dropIns);
  rmSync(host, { recursive: true });
  expect(left).toEqual(["own.conf"]);
});
