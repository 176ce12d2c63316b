/** Prints the usage and ends the process, if the command line asks for help. */
export function answerHelp(usage: string): void {
  if (!process.argv.some((word) => word === "--help" || word === "-h")) return;
  console.log(usage);
  process.exit(0);
}
