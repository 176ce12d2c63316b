/** Lab hosts with Debian's corosync and Pacemaker, on which `quorate adopt` can run. */
import { BINARY_FOLDER, BOOT_SCRIPT } from "../../lib/features/lab/spec.ts";
import type { Output } from "./host.ts";
import type { Lab } from "./hosts.ts";
import { until } from "./wait.ts";

/** A lab host has the machine's /usr, which is read-only. This gives it a /usr/local of its own, also after a power cut. */
export async function useLocalPrograms(lab: Lab): Promise<void> {
  const mount = "mkdir -p /srv/local; mount --bind /srv/local /usr/local";
  const remember = `[ ! -e ${BOOT_SCRIPT} ] || sed -i '2i ${mount}' ${BOOT_SCRIPT}`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, `${mount}; ${remember}`)));
}

/** Starts `quorate adopt` without a terminal. Its output ends with its exit code. */
const startAdopt = (options: string) =>
  `cd /; : > /run/adopt; setsid sh -c '${BINARY_FOLDER}/quorate adopt ${options} < /dev/null > /run/adopt 2>&1; echo "exit $?" >> /run/adopt' > /dev/null 2>&1 &`;
const ADOPT_MS = 30 * 60_000;
/** A host without power can still answer for a moment. */
const POWER_LOSS_MS = 5000;
/** A command on a host must end within a minute. */
const READ_ADOPT =
  "timeout 50 sh -c 'while [ -e /run/adopt ] && ! grep -q ^exit /run/adopt; do sleep 0.1; done'; cat /run/adopt";

/**
 * Runs `quorate adopt` on a host until it ends, and returns its output and exit code. If the host loses its power, it is run again after
 * the next boot.
 */
async function adoptOn(lab: Lab, host: string, options: string): Promise<Output> {
  const run = (line: string) => lab.host(host).attempt(line);
  let isStarted = false;
  const look = async () => {
    if (!isStarted) await run(startAdopt(options));
    const done = await run(READ_ADOPT);
    isStarted = done.exit === 0;
    const exit = /^exit (\d+)$/m.exec(done.stdout)?.[1];
    if (!isStarted || exit === undefined) return undefined;
    if (exit === "0") return done;
    // It also fails when the host is losing its power. Then its output is lost, too.
    await Bun.sleep(POWER_LOSS_MS);
    return (await run(READ_ADOPT)).stdout === done.stdout && { ...done, exit: Number(exit) };
  };
  return await until(`quorate adopt ends on ${host}`, ADOPT_MS, look, undefined, 1000);
}

/** Runs `quorate adopt` on all hosts at the same time, and returns what each has printed. */
export async function adoptEverywhere(
  lab: Lab,
  options: string,
  hosts = lab.hosts,
): Promise<readonly Output[]> {
  return await Promise.all(hosts.map((host) => adoptOn(lab, host, options)));
}
