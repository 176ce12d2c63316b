/** `quorate service move` and `restart` with real signals, a lost terminal and a power cut, also beside a node of the latest release. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";
import { LATEST_RELEASE, releaseProgram, whyNoRelease } from "../releases/build.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]) ?? whyNoRelease();
if (skip !== undefined) console.log(`interrupted commands of a service are skipped: ${skip}`);
setDefaultTimeout(600_000);

const COMMAND_MS = 300_000;
/** Its stop lasts as long as /run/hold exists, and its start fails if /run/broken does. */
const UNIT = `[Service]
ExecStartPre=/bin/sh -c "! cat /run/broken 2> /dev/null"
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c "touch /run/stopping; while [ -e /run/hold ]; do sleep 0.1; done"
`;
const LEFT_OVER = "cibadmin -Q -o configuration | grep -E 'cli-prefer|StoppeD'";

describe.skipIf(skip !== undefined)("a service's commands", () => {
  let lab: Lab;
  const must = (host: string, line: string): Promise<string> => lab.must(host, line, COMMAND_MS);
  const onAll = (line: string): Promise<string[]> =>
    Promise.all(lab.hosts.map((host) => must(host, line)));
  const allOnline = () => lab.until("server7", "crm_mon -1 | grep 'Online.*6.*7.*8'", COMMAND_MS);

  async function upgrade(host: string): Promise<void> {
    await must(host, `${BINARY} install --systemd && systemctl daemon-reload`);
    await must(host, "crm cluster restart");
    await allOnline();
  }

  /** Types a command on server8, and returns when it is in the middle of the stop on server7. */
  async function begin(line: string): Promise<void> {
    await must("server7", "crm_resource --wait && quorate service move www server7");
    await must("server7", "rm -f /run/stopping; touch /run/hold");
    await must("server8", `set -m; ${line} < /dev/null > /run/said 2>&1 & echo $! > /run/pid`);
    await lab.until("server7", `test -e /run/stopping && ${LEFT_OVER}`);
  }

  async function expectServing(hosts = lab.hosts): Promise<void> {
    await must("server7", "rm /run/hold; crm_resource --wait");
    const states = await Promise.all(hosts.map((host) => lab.sh(host, "systemctl is-active slow")));
    expect(states.filter(({ exit }) => exit === 0)).toHaveLength(1);
    expect(await must("server7", "quorate service start www")).toContain("Nothing was changed");
  }

  async function boot(host: string): Promise<void> {
    lab.verb("start", host);
    await allOnline();
  }

  beforeAll(async () => {
    const release = releaseProgram(LATEST_RELEASE);
    const binds = [BINARY, release].map((program) => `--bind=${dirname(program)}`);
    lab = Lab.open(`verbs${process.pid}`, "3", "--root", debianSystem(), ...binds);
    for (const host of lab.hosts) {
      await lab.until(host, "systemctl is-active multi-user.target");
      await lab.sh(host, "cat > /etc/systemd/system/slow.service", UNIT);
      await must(host, `${host === "server6" ? release : BINARY} install --systemd`);
    }
    await onAll("systemctl daemon-reload");
    await must("server6", "quorate init --name web");
    for (const host of lab.hosts.slice(1))
      await must(host, await must("server6", "quorate invite | grep 'quorate join'"));
    await must("server7", "crm configure property stonith-enabled=false");
    await must("server7", `quorate service add www --address ${VIRTUAL_ADDRESS} --unit slow -f`);
    expect(await must("server7", "crmadmin --dc_lookup")).toContain("server6");
  }, 900_000);
  afterAll(() => lab?.down());

  describe.each(["move www server6", "restart www"])("%s", (words) => {
    const command = `quorate service ${words}`;

    test.each(["INT", "TERM", "HUP", "KILL"])("leaves nothing after SIG%s", async (signal) => {
      await begin(command);
      await must("server8", `kill -${signal} $(cat /run/pid)`);
      await lab.until("server7", `! ${LEFT_OVER}`);
      if (signal !== "KILL") await lab.until("server8", "grep 'interrupted. The' /run/said");
      await expectServing();
    });

    test("says what it waits for on a terminal, and leaves nothing when that is lost", async () => {
      await begin(`script -qfc '${command}' /dev/null`);
      await lab.until("server8", "grep 'Waiting for the stop of slow on server7' /run/said");
      await must("server8", "kill -KILL $(cat /run/pid)");
      await lab.until("server7", `! ${LEFT_OVER}`);
      await expectServing();
    });
  });

  test("a user of haclient moves it, and is told why a start fails", async () => {
    await must("server8", "useradd -M -G haclient anna");
    const asAnna = (words: string) =>
      lab.sh("server8", `runuser -u anna -- $(command -v quorate) service ${words}`);
    expect((await asAnna("move www server7")).text).toContain("www runs on server7.");
    await must("server8", "echo the disk is full > /run/broken");
    expect(await asAnna("move www server8")).toMatchObject({
      exit: 1,
      text: expect.stringMatching(/the move to server8 has failed: .*the disk is full/),
    });
    await must("server8", `rm /run/broken; ! ${LEFT_OVER}`);
    for (const words of ["move www server8 --force", "restart www", "stop www", "start www"])
      expect(await asAnna(words)).toMatchObject({ exit: 0 });
  });

  async function expectCleanupForLostHost(): Promise<void> {
    for (const words of ["move www server6", "restart www"]) {
      await begin(`quorate service ${words}`);
      lab.verb("kill", "server8");
      await lab.until("server7", `! ${LEFT_OVER}`);
      await expectServing(["server6", "server7"]);
      await boot("server8");
    }
  }

  test("under a controller of the latest release, the others clean up for a lost host", async () => {
    await expectCleanupForLostHost();
  });

  test("so they do after the upgrade", async () => {
    await upgrade("server6");
    await expectCleanupForLostHost();
  });
});
