/**
 * stonith_admin and crm_mon with Debian's fencer. Our tools and the originals answer the same on one host: before anything is
 * fenced, after successes and failures, and while fencing is in progress.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { Lab, until, whyNot } from "./hosts.ts";

const originals = ["/usr/sbin/corosync", "/usr/sbin/pacemakerd", "/usr/sbin/stonith_admin"];

function reason(): string | undefined {
  if (process.getuid?.() !== 0) return "the originals need root";
  const absent = originals.find((path) => !existsSync(path));
  return absent === undefined ? whyNot() : `${absent} is missing`;
}

const skip = reason();
if (skip !== undefined) console.log(`skipped: fencing tools: ${skip}`);
setDefaultTimeout(60_000);

const host = "server6";

/** An agent that fences nobody: it waits `delay` seconds, and fails with mode=fail. */
const AGENT = `#!/bin/sh
mode=ok delay=0 hosts=
if [ "$1" = -o ]; then action=$2; else
  while IFS='=' read -r name value; do
    case $name in action|mode|delay|hosts) eval "$name=\\$value" ;; esac
  done
fi
case $action in
metadata) cat << 'END'
<resource-agent name="fence_say" shortdesc="Says that it fences">
  <longdesc>For tests</longdesc>
  <parameters>
    <parameter name="plug" unique="0" required="1"><content type="string"/></parameter>
    <parameter name="mode" unique="0" required="0"><content type="string" default="ok"/></parameter>
  </parameters>
  <actions><action name="off"/><action name="on"/><action name="reboot"/><action name="list"/><action name="monitor"/></actions>
</resource-agent>
END
;;
list) echo "$hosts," ;;
monitor) ;;
validate-all) [ "$mode" = ok ] && echo well ;;
*) sleep "$delay"; [ "$mode" = ok ] ;;
esac
`;

/**
 * Removes what may differ: process ids, the program's folder, the version of the XML, and a status that only newer versions
 * report.
 */
function comparable(text: string): string {
  return text
    .replace(/\/(usr\/sbin|opt\/quorate\/bin)\//g, "")
    .replace(/ api-version="[\d.]+"| status="0"(?=>)/g, "")
    .replace(/stonith_admin\.\d+/g, "stonith_admin.PID");
}

describe.skipIf(skip !== undefined)("our tools and Debian's answer the same", () => {
  let lab: Lab;

  /** Returns what a tool prints about fencing, and its exit code. */
  async function outputOf(folder: string, line: string): Promise<string> {
    const { exit, stdout, stderr } = await lab.sh(host, `${folder}/${line}`);
    // The originals cannot leave out all of the other sections.
    const start = line.startsWith("crm_mon") ? stdout.search(/^.*(Fencing|<fence_)/m) : 0;
    return comparable(`${start < 0 ? "" : stdout.slice(start)}${stderr}exit ${exit}`);
  }

  async function compare(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const original = await outputOf("/usr/sbin", line);
      expect(`${line}\n${await outputOf("/opt/quorate/bin", line)}`).toBe(`${line}\n${original}`);
    }
  }

  const admin = (words: string) => lab.sh(host, `/opt/quorate/bin/stonith_admin ${words}`);

  const history = [
    "stonith_admin -H '*' -V",
    "stonith_admin -H server8 -V",
    "stonith_admin -h server7",
    "crm_mon -1",
    "crm_mon -1 -m3",
    "crm_mon -1 -R",
    "crm_mon -1 -m0",
    "crm_mon -1 --exclude=fencing-failed -m2",
    "crm_mon -1 --output-as=xml",
  ];

  beforeAll(async () => {
    lab = Lab.open(`ft${process.pid}`, "1", "--stack", "original", "--form", "nodelist");
    const agent = "mkdir /tmp/agents; cat > /tmp/agents/fence_say; chmod +x /tmp/agents/fence_say";
    await lab.sh(host, agent, AGENT);
    await lab.must(
      host,
      `mount -t overlay agents -o lowerdir=/tmp/agents:/usr/sbin /usr/sbin
      for program in corosync pacemakerd; do
        setsid /usr/sbin/$program < /dev/null > /tmp/$program 2>&1 & sleep 1
      done`,
    );
    await until("the fencer answers", 20_000, async () =>
      (await admin("-L")).exit === 0 ? true : undefined,
    );
  });

  test("about devices, levels and agents", async () => {
    await admin("-R good -a fence_say -o hosts=server7");
    await compare(
      "stonith_admin -L",
      "stonith_admin -L --output-as=xml",
      "stonith_admin -l server7",
      "stonith_admin -l nosuch",
      "stonith_admin -s good",
      "stonith_admin -s nosuch",
      "stonith_admin -Q good",
      "stonith_admin -M -a fence_say",
      "stonith_admin -K -a fence_say",
      "stonith_admin -K -a fence_say -o mode=bad --output-as=xml",
      "stonith_admin -r server7 -i 1 -v good",
      "stonith_admin -r server7 -i 10 -v good",
      "stonith_admin -d server7 -i 1",
      "stonith_admin -D nosuch",
    );
  });

  test("before anything is fenced", () => compare(...history));

  test("after successes, failures and a confirmation by hand", async () => {
    await admin("-R bad -a fence_say -o hosts=server8 -o mode=fail");
    await compare(
      "stonith_admin -B server7",
      "stonith_admin -B server8",
      "stonith_admin -B nosuch",
      "stonith_admin -C nosuch",
    );
    await compare(...history);
  });

  test("while fencing is in progress, and after a success that followed a failure", async () => {
    await admin("-R bad -a fence_say -o hosts=server8");
    await admin("-B server8");
    await admin("-R slow -a fence_say -o hosts=server9 -o delay=20");
    // A running crm_mon is notified by the fencer, long before its next refresh.
    await lab.sh(host, "setsid /opt/quorate/bin/crm_mon -i 1min > /tmp/display 2>&1 &");
    const display = () => lab.must(host, "cat /tmp/display");
    await until("the display has started", 5000, async () =>
      (await display()).includes("Active Resources") ? true : undefined,
    );
    await lab.sh(host, "setsid /opt/quorate/bin/stonith_admin -F server9 > /dev/null 2>&1 &");
    await until("fencing is in progress", 5000, async () =>
      (await admin("-H server9 -V")).stdout.includes("pending") ? true : undefined,
    );
    await until("the display shows it", 5000, async () =>
      /server9 .* last pending/.test(await display()) ? true : undefined,
    );
    await compare(...history);
    const { stdout } = await lab.sh(host, "/opt/quorate/bin/crm status");
    expect(stdout).toMatch(/Pending Fencing Actions:\n {2}\* turning off of server9 .* pending\n/);
  });

  test("when the history is cleaned up", () =>
    compare("stonith_admin -c -H server8", "stonith_admin -H server8 -V"));

  afterAll(() => {
    lab?.down();
  });
});
