/**
 * The built-in agents in a live cluster, called through the scripts that an installation has for them. Every receiver of an alert runs on
 * a host of the lab. The shared disk is a file, and the watchdogs are the lab's.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { agentSteps } from "../../lib/features/install/agent-files.ts";
import { allOnline, clusterOf, startNodes } from "../e2e/cluster.ts";
import { Lab, OUTSIDE, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { whyNoPackages } from "../packages.ts";

const skip =
  whyNotAsRoot() ??
  whyNoPackages(["cluster-glue", "python3", "snmp", "snmptrapd"]) ??
  whyNoWatchdogs() ??
  whyNoLoopDevices();
if (skip !== undefined) console.log(`built-in agents in a cluster skipped: ${skip}`);

setDefaultTimeout(120_000);

const RECEIVER = "172.25.12.250";
const HOOK = `import http.server as h
class Hook(h.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["content-length"])).decode(), flush=True)
        self.send_response(204); self.end_headers()
h.HTTPServer(("${RECEIVER}", 8080), Hook).serve_forever()`;

/** Returns a folder with the files that an installation adds to /usr for the agents. */
function stageAgents(): string {
  const root = mkdtempSync(`${tmpdir()}/agents-`);
  for (const step of agentSteps("/opt/quorate/bin/quorate", (path) => `${root}${path}`)) {
    if (step.kind !== "file") continue;
    mkdirSync(dirname(step.path), { recursive: true });
    writeFileSync(step.path, step.text);
    chmodSync(step.path, step.mode);
  }
  return root;
}

describe.skipIf(skip !== undefined)("built-in agents", () => {
  let root: string;
  let disk: SharedDisk;
  let lab: Lab;
  const each = (line: string) => Promise.all(lab.hosts.map((host) => lab.must(host, line)));
  const configure = async (text: string) =>
    expect(await lab.sh("server6", "crm configure load update -", text)).toMatchObject({ exit: 0 });
  const shows = (host: string, line: string, wanted: RegExp) =>
    until(
      `${line} shows ${wanted}`,
      45_000,
      async () => wanted.exec((await lab.sh(host, line)).stdout)?.[0],
      async () => `${(await lab.sh(host, line)).text}\n${await clusterOf(lab)}`,
    );
  const attribute = (name: string, value: string) =>
    shows("server6", `attrd_updater -Q -n '${name}'`, new RegExp(`value="${value}"`));

  beforeAll(async () => {
    root = stageAgents();
    disk = new SharedDisk();
    const options = ["--originals", "--usr", `${root}/usr`, "--bind", disk.folder];
    lab = Lab.open(`agents${process.pid}`, "2", ...options);
    await lab.must("server6", `sbd -d ${disk.path} -1 10 -4 20 create`);
    await each(`mkdir -p /etc/default; echo SBD_DEVICE=${disk.path} > /etc/default/sbd`);
    await startNodes(lab);
    await allOnline(lab, "server6");
    await configure("property stonith-enabled=false stonith-timeout=21 cluster-name=alpha");
  });

  test("measuring agents set their attributes", async () => {
    await configure(`primitive cpu ocf:pacemaker:HealthCPU params yellow_limit=101 red_limit=0 dampening=0 op monitor interval=10s timeout=30s
primitive io ocf:pacemaker:HealthIOWait params yellow_limit=100 red_limit=100 dampening=0 op monitor interval=10s timeout=30s
primitive facts ocf:pacemaker:SysInfo params disks=/run min_disk_free=9P
primitive speed ocf:pacemaker:ifspeed params ip=172.25.12.99 weight_base=1 dampen=0
primitive mark ocf:pacemaker:attribute params active_value="-a b" op monitor interval=2s
primitive page ocf:pacemaker:ClusterMon params user=hacluster update=1 extra_options="--html-title 'a $(b)'" op monitor interval=2s
group all cpu io facts speed mark page
location here all inf: server6`);
    await attribute("#health-cpu", "yellow");
    await attribute("#health-iowait", "green");
    await attribute("#health_disk", "red");
    await attribute("run_free", "\\d+");
    await attribute("ifspeed", "10");
    await attribute("opa-mark", "-a b");
    await shows(
      "server6",
      "cat /tmp/ClusterMon_page.html",
      /<title>a \$\(b\)<.*ClusterMon.*Started/s,
    );
  });

  test("the scripts find what the cluster runs, and a stop leaves nothing", async () => {
    const byHand =
      "OCF_RESOURCE_INSTANCE=page /usr/lib/ocf/resource.d/pacemaker/ClusterMon monitor";
    expect((await lab.sh("server6", byHand)).exit).toBe(0);
    expect(await lab.must("server6", "crm_mon -1")).not.toContain("Failed");
    await lab.must("server6", "crm -w resource stop all");
    expect((await lab.sh("server6", byHand)).exit).toBe(7);
    await attribute("opa-mark", "0");
    await attribute("#health-cpu", "yellow");
    expect((await lab.sh("server6", "attrd_updater -Q -n ifspeed")).stdout).toBe("");
  });

  test("the meta-data of fence_watchdog asks for nothing that the cluster sets", async () => {
    const text = await lab.must("server6", "crm_resource --show-metadata stonith:fence_watchdog");
    expect(text).toContain('<parameter name="plug" required="0">');
  });

  test("copies of the alert agents reach their receivers", async () => {
    await lab.sh(OUTSIDE, "cat > /tmp/hook.py", HOOK);
    const traps = `snmptrapd -f -C -m '' -On -Lo --disableAuthorization=yes udp:${RECEIVER}:162`;
    await lab.must(
      OUTSIDE,
      `setsid ${traps} > /tmp/traps 2>&1 & setsid python3 /tmp/hook.py > /tmp/hooks 2> /dev/null &`,
    );
    await shows(OUTSIDE, "ss -lntu", /:162 .*:8080 /s);
    await each(`for a in file smtp snmp webhook; do install /usr/share/pacemaker/alerts/alert_$a.sh.sample /var/lib/pacemaker/$a.sh; done
printf '#!/bin/sh\\ncat >> /tmp/mail\\n' > /var/lib/pacemaker/sendmail; chmod 755 /var/lib/pacemaker/sendmail`);
    await configure(`alert file /var/lib/pacemaker/file.sh to /tmp/events
alert smtp /var/lib/pacemaker/smtp.sh attributes email_client=/var/lib/pacemaker/sendmail to admin@example.org
alert snmp /var/lib/pacemaker/snmp.sh to ${RECEIVER}
alert old /var/lib/pacemaker/snmp.sh attributes trap_version=1 to ${RECEIVER}
alert hook /var/lib/pacemaker/webhook.sh to "http://${RECEIVER}:8080/hook"
alert closed /var/lib/pacemaker/webhook.sh to "http://${RECEIVER}:8081/secret"`);
    await configure("primitive job ocf:pacemaker:Dummy\nlocation there job inf: server6");
    const started = "Resource operation 'start' for 'job' on 'server6': ok";
    await shows("server6", "cat /tmp/events", new RegExp(`^[\\d:.]+: ${started}$`, "m"));
    await shows("server6", "cat /tmp/mail", new RegExp(`^Subject: \\S+ alpha: ${started}$`, "m"));
    await shows(OUTSIDE, "cat /tmp/hooks", new RegExp(`^\\{"text":"${started}".*"rsc":"job"`, "m"));
    await shows(
      OUTSIDE,
      "cat /tmp/traps",
      /OID: \.1\.3\.6\.1\.4\.1\.32723\.2\.1\t.*\.32723\.1\.2 = STRING: "job"/,
    );
    await shows(OUTSIDE, "cat /tmp/traps", /\.32723\.2 Enterprise Specific Trap \(1\)/);
    await shows(
      "server6",
      "cat /var/log/cluster/corosync.log",
      /delivered: 172\.25\.12\.250:8081 cannot be reached/,
    );
  });

  test("a value that looks like an option of snmptrap is sent as text", async () => {
    const event = `CRM_alert_kind=fencing CRM_alert_desc=-h CRM_alert_rc=-62 CRM_alert_recipient=${RECEIVER}`;
    await lab.must("server6", `${event} /var/lib/pacemaker/snmp.sh`);
    await shows(OUTSIDE, "cat /tmp/traps", /\.1\.4 = STRING: "-h".*\.1\.6 = INTEGER: -62/);
  });

  test("cluster-glue can use external/sbd, and the cluster fences with it without cluster-glue", async () => {
    const glue = `stonith -t external/sbd sbd_device=${disk.path}`;
    expect(await lab.must("server6", `${glue} -l`)).toContain("server7");
    expect(await lab.must("server6", "stonith -t external/sbd -m")).toContain('name="sbd_device"');
    await each("mount --bind /bin/false /usr/sbin/stonith");
    await configure("primitive disk stonith:external/sbd");
    await shows("server6", "crm_mon -1", /external\/sbd\):\s+Started/);
    await shows("server6", "crm_attribute -q -n stonith-timeout", /^28$/m);
    await lab.must(
      "server6",
      `${glue.replace("stonith -t external/sbd", "env")} /usr/lib/stonith/plugins/external/sbd status`,
    );
    await lab.must("server6", "stonith_admin -B server7", 60_000);
    expect(lab.verb("log")).toMatch(/server7 reboot server7/);
    await shows("server6", "cat /tmp/events", /Fencing .*server7/);
  });

  afterAll(() => {
    lab?.down();
    disk?.remove();
    if (root !== undefined) rmSync(root, { recursive: true });
  });
});

// The test changes addresses and routes in a network namespace of its own, which takes root.
const noRoot = whyNotAsRoot();
if (noRoot !== undefined) console.log(`shared listings of carrier checks skipped: ${noRoot}`);

test.skipIf(noRoot !== undefined)("carrier checks share a listing until a change", () => {
  const script = `
    import { programsFor } from "./agents/call.ts";
    import { SharedListings } from "./agents/ocf/network/shared-listings.ts";
    const { runSync } = programsFor({});
    const shared = new SharedListings().around(runSync);
    const list = () => shared(["ip", "-json", "address", "show"]);
    runSync(["ip", "link", "set", "lo", "up"]);
    for (const words of process.argv.slice(1)) {
      list();
      const before = list();
      runSync(["ip", ...words.split(" ")]);
      console.log(list() === before ? "shared" : "new");
    }`;
  const commands = [
    "link show",
    "address add 10.0.0.1/24 dev lo",
    "route add 10.1.0.0/24 dev lo",
    "link set lo down",
  ];
  const argv = ["unshare", "--net", process.execPath, "-e", script, ...commands];
  const { stdout } = Bun.spawnSync(argv, { cwd: `${import.meta.dir}/../..`, stderr: "inherit" });
  expect(stdout.toString()).toBe("shared\nnew\nnew\nnew\n");
});
