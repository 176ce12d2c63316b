/**
 * `quorate web` on a real host: passwords checked by PAM, the certificate that it makes for itself, and access rules. The pages
 * themselves and attacks on the server have tests of their own.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, until, whyNotAsRoot } from "./hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: e2e/web.test.ts: ${skip}`);
setDefaultTimeout(90_000);

const LOG = "/var/log/quorate-web.log";
const PID = "/run/quorate-web.pid";
const FILES = "/etc/quorate";
const FINGERPRINT = /fingerprint is ([\dA-F:]{95})/g;

/** anna can change everything as a member of staff, rita can read all but one resource, and noah nothing. */
const PEOPLE = `groupadd staff
for user in anna rita noah; do useradd -M -G haclient $user; echo "$user:pass $user" | chpasswd; done
usermod -aG staff anna
useradd -M guest; echo "guest:pass guest" | chpasswd
useradd -M -G haclient old; echo "old:pass old" | chpasswd; chage -E 0 old`;
const RULES = `<acls><acl_role id="reader"><acl_permission id="r1" kind="read" xpath="/cib"/>
<acl_permission id="r2" kind="deny" xpath="//nvpair[@name='fake']"/></acl_role>
<acl_role id="writer"><acl_permission id="w" kind="write" xpath="/cib"/></acl_role>
<acl_target id="rita"><role id="reader"/></acl_target><acl_group id="staff"><role id="writer"/></acl_group></acls>`;

describe.skipIf(skip !== undefined)("quorate web", () => {
  let lab: Lab;
  const curl = (rest: string) =>
    lab.sh("server6", `curl -s -m 20 --cacert ${FILES}/web-certificate.pem ${rest}`);
  const url = "https://server6:7630";
  const logIn = async (user: string, password = `pass ${user}`) => {
    const body = JSON.stringify({ user, password });
    return (await curl(`-c /tmp/${user} -d '${body}' ${url}/api/login`)).stdout;
  };
  const fingerprints = async () =>
    [...(await lab.must("server6", `cat ${LOG}`)).matchAll(FINGERPRINT)].map(([, text]) => text);

  /** Repeats a command until it succeeds. */
  const succeeds = (line: string) =>
    until(line, 30_000, async () =>
      (await lab.sh("server6", line)).exit === 0 ? true : undefined,
    );

  beforeAll(async () => {
    lab = Lab.open(`web${process.pid}`, "1", "--autostart");
    await lab.must("server6", PEOPLE);
    await succeeds("crm configure show");
    await lab.must("server6", `cibadmin -M -o acls -X '${RULES.replaceAll("'", "&apos;")}'`);
    await lab.must("server6", "crm configure property enable-acl=true");
    await lab.must(
      "server6",
      `mkdir -p /run/drbd/splitbrain /var/programs; touch /run/drbd/splitbrain/drbd-split-brain-detected-r0-0
      printf '#!/bin/sh\\necho "[]"' > /var/programs/drbdsetup; chmod +x /var/programs/drbdsetup
      (PATH=/var/programs:$PATH setsid sh -c 'echo $$ > ${PID}; exec quorate web' > ${LOG} 2>&1 < /dev/null &)`,
    );
    await succeeds(`grep 'web UI is at' ${LOG}`);
  });
  afterAll(() => lab?.down());

  test("accounts of the host log in, if they are in the group haclient and have not expired", async () => {
    expect(await logIn("anna")).toContain('"user":"anna"');
    expect(await logIn("anna", "wrong")).toBe('{"error":"User or password is wrong"}');
    expect(await logIn("guest")).toContain("guest is not in the group haclient on server6");
    expect(await logIn("old")).toContain("This account cannot be used");
    const log = await lab.must("server6", `cat ${LOG}`);
    expect(log).toContain("anna logged in from 172.25.12.6");
    expect(log).not.toContain("pass ");
  });

  test("only a password that was checked lets somebody in, whatever the console allows", async () => {
    await lab.must(
      "server6",
      `for user in blank kiosk locked stale; do useradd -M -G haclient $user; echo "$user:pass $user" | chpasswd; done
      passwd -d blank; passwd -l locked; chage -d 0 stale
      printf '%s\\n' 'auth sufficient pam_succeed_if.so user = kiosk' 'auth required pam_unix.so nullok nodelay' \\
        'account required pam_unix.so' > /etc/pam.d/quorate`,
    );
    // Each from an address of its own, as failures slow down further attempts from the same one.
    let address = 1;
    const attempt = async (user: string, password: string) => {
      const body = JSON.stringify({ user, password });
      const from = `--interface 127.0.0.${++address} --resolve server6:7630:127.0.0.1`;
      return (await curl(`${from} -d '${body}' ${url}/api/login`)).stdout;
    };
    const wrong = '{"error":"User or password is wrong"}';
    expect(await attempt("blank", "anything")).toBe(wrong);
    expect(await attempt("blank", "")).toBe(wrong);
    expect(await attempt("kiosk", "anything")).toBe(wrong);
    expect(await attempt("locked", "pass locked")).toBe(wrong);
    expect(await attempt("anna", "pass anna\0more")).toBe(wrong);
    expect(await attempt("stale", "pass stale")).toContain("This account cannot be used");
    expect(await attempt("anna", "pass anna")).toContain('"user":"anna"');
  });

  test("each user sees what the access rules allow", async () => {
    const state = async (user: string) => {
      await logIn(user);
      return (await curl(`-b /tmp/${user} ${url}/api/state`)).stdout;
    };
    expect(await state("anna")).toContain('"id":"server6"');
    expect(await state("rita")).toContain('"id":"server6"');
    expect(await state("noah")).toContain("access rules decide what noah can see");
  });

  test("a token works until it is removed", async () => {
    const token = (
      await lab.must("server6", "quorate web token add script --user rita 2> /dev/null")
    ).trim();
    const ask = async () =>
      (await curl(`-H 'Authorization: Bearer ${token}' ${url}/api/session`)).stdout;
    expect(await ask()).toContain('"user":"rita","canChange":false');
    expect(await lab.must("server6", `cat ${FILES}/web-tokens.json`)).not.toContain(token);
    await lab.must("server6", "quorate web token remove script");
    expect(await ask()).not.toContain("rita");
  });

  test("metrics have the disks of sbd and DRBD, which only root can read", async () => {
    const header = `SBD_SBD_\\002\\377${"\\000".repeat(4)}\\002${"\\000".repeat(4)}\\012${"\\000".repeat(11)}\\024`;
    await lab.must(
      "server6",
      `printf '${header}' > /var/disk; truncate -s 8k /var/disk; chmod 600 /var/disk
      echo 'SBD_DEVICE="/var/disk;/var/lost"' > /etc/default/sbd`,
    );
    const { stdout } = await curl(`${url}/metrics`);
    const lines = stdout.split("\n").filter((line) => /^ha_cluster_(sbd|drbd)/.test(line));
    expect(lines).toEqual([
      'ha_cluster_sbd_devices{device="/var/disk",status="healthy"} 1',
      'ha_cluster_sbd_devices{device="/var/lost",status="unhealthy"} 1',
      'ha_cluster_sbd_timeouts{device="/var/disk",type="watchdog"} 10',
      'ha_cluster_sbd_timeouts{device="/var/disk",type="msgwait"} 20',
      'ha_cluster_drbd_split_brain{resource="r0",volume="0"} 1',
    ]);
  });

  test("only root can read the key; a new certificate is used after SIGHUP, and open pages stay", async () => {
    const read = await lab.sh("server6", `runuser -u hacluster -- cat ${FILES}/web-key.pem`);
    expect(read.exit).not.toBe(0);
    const follow = `curl -sN --cacert ${FILES}/web-certificate.pem -b /tmp/anna ${url}/api/events`;
    await lab.must("server6", `(setsid ${follow} > /tmp/events 2>&1 < /dev/null &)`);
    await succeeds("grep -q 'event: state' /tmp/events");
    await lab.must("server6", `rm ${FILES}/web-*.pem; kill -HUP $(cat ${PID})`);
    await succeeds(`test $(grep -c fingerprint ${LOG}) = 2`);
    const [first, second] = await fingerprints();
    expect(second).not.toBe(first);
    await succeeds(`curl -s --cacert ${FILES}/web-certificate.pem ${url}/api/session`);
    const beats = "grep -c 'event: beat' /tmp/events";
    const before = Number((await lab.sh("server6", beats)).stdout);
    await succeeds(`test $(${beats}) -gt ${before}`);
  });
});
