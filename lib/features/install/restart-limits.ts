/**
 * How the units bound a loop of crashes. systemd's own limit counts every start, also those by
 * hand, and then refuses them all. So it is off, and the units count only their failures.
 */

/** A line for the section [Unit]. */
export const NO_START_LIMIT = "StartLimitIntervalSec=0";

/**
 * Returns a line that makes a daemon wait from its fourth failure on, if each came within a minute
 * of the one before. The "+" lets a confined unit write to /run.
 */
export function slowingDown(unit: string): string {
  const file = `/run/${unit}.failures`;
  const wait = `find ${file} -mmin +1 -delete 2> /dev/null; echo >> ${file}; [ $$(wc -l < ${file}) -lt 4 ] || sleep 10`;
  return `ExecStopPost=-+/bin/sh -c '[ $$SERVICE_RESULT = success ] || { ${wait}; }'`;
}

/** This folder has a file for each crash of corosync since its last regular end. */
const CRASHES = "/run/corosync.crashes";

const NOTE_CRASH = [
  "case $$SERVICE_RESULT:$$EXIT_STATUS in exit-code:70)",
  `success:* | exit-code:* | exec-condition:*) exec rm -rf ${CRASHES}`,
  `esac; mkdir -p ${CRASHES}; touch ${CRASHES}/$$INVOCATION_ID`,
].join(" ;; ");

const REFUSE_RESTART = [
  `[ $$(find ${CRASHES} -type f -mmin -10 2> /dev/null | wc -l) -ge 5 ] || exit 0`,
  `rm -r ${CRASHES}`,
  'echo "corosync has crashed five times in ten minutes, and stays down until you start it"',
  // Their own restarts would bring corosync back.
  "systemctl stop --no-block pacemaker corosync-qdevice",
  "exit 1",
].join("; ");

/**
 * Lines that fail the one restart after corosync's fifth crash, because each of its returns holds
 * up the whole ring. A stop of the unit would also end sbd, through which this node gets fenced.
 */
export const GIVING_UP_COROSYNC = `ExecStartPre=/bin/sh -c '${REFUSE_RESTART}'
ExecStopPost=-/bin/sh -c '${NOTE_CRASH}'`;
