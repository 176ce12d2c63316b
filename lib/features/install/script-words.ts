/** Parts of the LSB scripts: what each word on their command line does. */

/**
 * A removed package leaves its scripts enabled, and they must not fail (Debian Policy 9.3.2), nor
 * while it is being installed again. A program that is missing for another reason is an error.
 */
export const END_IF_REMOVED = `[ -x "$daemon" ] || [ "$1" = status ] || case $(dpkg-query -Wf '\${Status}' quorate 2> /dev/null) in
    *config-files | *half-installed) echo "$daemon is not installed"; exit 0 ;;
esac`;

/**
 * Returns the lines that call the shell functions `start` and `stop`.
 * @param status the lines for `status`, which print the state and exit with its LSB code
 * @param stop the command that must succeed for a restart to go on
 */
export function scriptWords(status: readonly string[], stop = "stop"): string {
  return `case "$1" in
start)
    start
    ;;
stop)
    stop
    ;;
restart | force-reload)
    ${stop} && start
    ;;
status)
${status.map((line) => `    ${line}`).join("\n")}
    ;;
*)
    echo "Usage: $0 {start|stop|restart|force-reload|status}" >&2
    exit 2
    ;;
esac`;
}
