/** On the real systemd, the guard of one resource does no harm to another that requires its unit, or shares its job. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: related units: ${skip}`);
setDefaultTimeout(200_000);

describe.skipIf(skip !== undefined)("guarded units", () => {
  let lab: Lab;
  const on = (line: string) => lab.must("server6", line, 100_000);
  const unit = (name: string, text: string) =>
    on(`cat > /etc/systemd/system/${name} <<'END'\n${text}\nEND\nsystemctl daemon-reload`);
  const configure = (text: string) => on(`crm -F -w configure load update - <<'END'\n${text}\nEND`);
  const guarded = (name: string) =>
    lab.until("server6", `test -e /etc/systemd/system/${name}.d/40-quorate-guard.conf`);

  /** Makes a service that notes where its folder is mounted, and stopped resources for it and for that mount. */
  async function withDisk(name: string, needs = `RequiresMountsFor=/srv/${name}`) {
    const note = `findmnt -no TARGET -T /srv/${name} >> /run/${name}.seen`;
    await on(`mkdir -p /srv/${name}; touch /run/${name}.seen`);
    await unit(`srv-${name}.mount`, `[Mount]\nWhat=tmpfs\nWhere=/srv/${name}\nType=tmpfs`);
    await unit(
      `${name}.service`,
      `[Unit]\n${needs}\n[Service]\nExecStartPre=/bin/sh -c '${note}'\nExecStart=/bin/sleep infinity`,
    );
    await configure(`primitive ${name} systemd:${name} op start timeout=15s meta target-role=Stopped
primitive ${name}-disk systemd:srv-${name}.mount meta target-role=Stopped`);
    await guarded(`srv-${name}.mount`);
  }

  beforeAll(async () => {
    const words = ["1", "--root", debianSystem(), "--bind", dirname(BINARY)];
    lab = Lab.open(`related${process.pid}`, ...words);
    await lab.until("server6", "systemctl is-active multi-user.target");
    await on(`${BINARY} install --systemd && quorate init --name related`);
    await on("crm configure property stonith-enabled=false");
  });
  afterAll(() => lab?.down());

  test("a service does not start without the mount that one of its units requires", async () => {
    await unit(
      "helper.service",
      "[Unit]\nRequiresMountsFor=/srv/alone\n[Service]\nExecStart=/bin/sleep infinity",
    );
    await withDisk("alone", "Requires=helper.service");
    await on("crm resource start alone");
    await lab.until("server6", "crm_mon -1 | grep 'it requires srv-alone.mount'");
    expect(await on("cat /run/alone.seen")).toBe("");
  });

  test("it starts when the cluster has started that mount", async () => {
    await withDisk("both");
    await on("crm resource start both && sleep 2 && crm -w resource start both-disk");
    await lab.until("server6", "systemctl is-active both");
    expect((await on("cat /run/both.seen")).trim()).toBe("/srv/both");
  });

  test("a timer does not start without the mount of its job", async () => {
    await withDisk("nightly");
    await on("crm -F -w configure delete nightly");
    await unit("nightly.timer", "[Timer]\nOnActiveSec=1\nAccuracySec=100ms");
    await on("crm configure primitive wake systemd:nightly.timer op start timeout=15s");
    await lab.until("server6", "crm_mon -1 | grep 'it requires srv-nightly.mount'");
    expect(await on("cat /run/nightly.seen")).toBe("");
  });

  test("a service starts before another unit of its own that it requires", async () => {
    await unit("php.service", "[Service]\nExecStart=/bin/sleep infinity");
    await unit(
      "web.service",
      "[Unit]\nRequires=php.service\n[Service]\nExecStart=/bin/sleep infinity",
    );
    await on("quorate service add www --unit web --unit php --stateless");
    expect(await on("systemctl is-active web php")).toBe("active\nactive\n");
  });

  test("the probe of a timer leaves the job of another timer alone", async () => {
    await unit("job.service", "[Service]\nType=oneshot\nExecStart=/bin/sleep infinity");
    await unit("soon.timer", "[Timer]\nOnCalendar=*:*:0/2\nAccuracySec=100ms\nUnit=job.service");
    await unit("late.timer", "[Timer]\nOnCalendar=yearly\nUnit=job.service");
    await configure(`primitive soon systemd:soon.timer
primitive late systemd:late.timer op stop timeout=10s meta target-role=Stopped`);
    await lab.until("server6", "systemctl show -p ActiveState job | grep activating");
    const pid = await on("systemctl show -p MainPID job");
    await on("crm resource refresh late && crm_resource --wait");
    expect(await on("crm_mon -1")).not.toContain("late");
    expect(await on("systemctl show -p MainPID job")).toBe(pid);
  });
});
