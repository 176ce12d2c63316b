/** The end of the simple LSB scripts: what each word on their command line does. */

/**
 * Returns the lines that call the shell functions `start` and `stop`.
 * @param status the lines for `status`, which print the state and exit with its LSB code
 */
export function scriptWords(status: readonly string[]): string {
  return `case "$1" in
start)
    start
    ;;
stop)
    stop
    ;;
restart | force-reload)
    stop && start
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
