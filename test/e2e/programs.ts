/** Installs other releases on the hosts of a lab, the way administrators do: the daemons that run there are not touched. */
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { PROGRAMS } from "../../lib/features/lab/spec.ts";
import { releaseProgram } from "../releases/build.ts";
import { BINARY, type Lab } from "./hosts.ts";

/** Stands for this tree's program, where the commit of a release is expected. */
export const MAIN = "main";

export class Programs {
  private readonly copied = new Set<string>();

  /** @param folder is bound into the hosts */
  constructor(
    private readonly lab: Lab,
    private readonly folder: string,
  ) {}

  /** Makes a program available to the hosts, which builds a release the first time. Returns its path. */
  fetch(commit: string): string {
    const path = join(this.folder, commit, "quorate");
    if (this.copied.has(commit)) return path;
    mkdirSync(join(this.folder, commit), { recursive: true });
    copyFileSync(commit === MAIN ? BINARY : releaseProgram(commit), path);
    this.copied.add(commit);
    return path;
  }

  async install(host: string, commit: string): Promise<void> {
    const links = `for link in ${PROGRAMS}/*; do ln -sfn /opt/installed/lib/quorate/quorate $link; done`;
    await this.lab.must(
      host,
      `${this.fetch(commit)} install --sysv --prefix /opt/installed && ${links}`,
    );
  }
}
