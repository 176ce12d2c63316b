/** The command in the manual that installs. The scenes type it on their hosts, so that the page stays true. */
import { commandsOf } from "../e2e/manual.ts";

/** Returns the command that installs our package on Debian, for the file `name`. */
export function installCommand(name: string): string {
  const line = commandsOf("install", "Install").find((command) =>
    command.startsWith("apt install"),
  );
  if (line === undefined) throw new Error("docs/install.md does not say how to install on Debian");
  return line.replace(/\S+\.deb/, `./${name}`);
}
