/** Each check that hangs needs a process, and the start of a process blocks the manager. */
import { expect, test } from "bun:test";
import { limits } from "../../lib/base/limits.ts";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["strace"]);
if (skip !== undefined) console.log(`skipped: checks that hang: ${skip}`);

const HOST = "server6";
const CHECKS = 100;
const WAIT_MS = 300_000;
const MANAGER = "$(cat /run/pacemakerd.pid)";
/** The checks hang while somebody has this file locked. */
const GATE = "/run/gate";
const HANGING = `$(pgrep -cfx 'flock -s ${GATE} true')`;
const checkOf = (_: unknown, at: number): string =>
  `primitive check${at} ocf:quorate:HealthCheck params script="flock -s ${GATE} true" check_timeout=10min op monitor interval=2s timeout=11min`;
const CONFIGURATION = [
  "property stonith-enabled=false load-threshold=10000%",
  ...Array.from({ length: CHECKS }, checkOf),
].join("\n");
/** As on an overloaded host: all starts in a row would take twice as long as a manager may be silent. */
const START_MS = (2 * limits.managerHangMs) / CHECKS;
const FORKS = "vfork,clone,clone3";
const SLOW_DOWN = `strace -o /dev/null -e trace=${FORKS} -e inject=${FORKS}:delay_exit=${START_MS}ms -p ${MANAGER}`;

// Only strace can slow the start of each process, and it needs root for that.
test.skipIf(skip !== undefined)(
  "100 checks that hang at once do not get the manager killed, and a resource can be started meanwhile",
  async () => {
    const lab = Lab.open(`hanging${process.pid}`, "1", "--form", "nodelist");
    const run = (line: string) => lab.must(HOST, line, WAIT_MS);
    const inBackground = (name: string, line: string) =>
      run(`setsid ${line} > /dev/null 2>&1 & echo $! > /run/${name}.pid`);
    try {
      await startNodes(lab);
      await allOnline(lab, HOST);
      expect((await lab.sh(HOST, "crm configure load update -", CONFIGURATION)).exit).toBe(0);
      await run("crm_resource --wait");
      const manager = await run(`echo ${MANAGER}`);

      await inBackground("strace", SLOW_DOWN);
      await lab.until(HOST, `grep 'TracerPid:.[1-9]' /proc/${MANAGER}/status`);
      await inBackground("gate", `flock --no-fork ${GATE} sleep infinity`);
      await lab.until(HOST, `[ ${HANGING} -ge ${CHECKS} ] || ! kill -0 ${manager}`, WAIT_MS);
      expect((await lab.sh(HOST, `kill -0 ${manager}`)).stderr, "the manager lives").toBe("");
      await run("kill $(cat /run/strace.pid)");

      await run("crm configure primitive late ocf:pacemaker:Dummy");
      await lab.until(HOST, "crm_resource --locate -r late | grep 'running on'");
      await run("kill $(cat /run/gate.pid)");
      await lab.until(HOST, `[ $(pgrep -cf 'agent --read[y]') -lt ${CHECKS / 2} ]`, WAIT_MS);
      expect(await run("crm_mon -1f")).not.toMatch(/fail/i);
      expect(await run(`echo ${MANAGER}`)).toBe(manager);
    } finally {
      lab.down();
    }
  },
  3 * WAIT_MS,
);
