/** Lets the distributions' own checkers read the packages. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Packages } from "./builds.ts";
import { attempt, need } from "./run.ts";

const RPM_SETTINGS = join(import.meta.dir, "rpmlint.toml");

/** Prints man's warnings about the pages below the folder $1, each with its page. */
const READ_PAGES = `find "$1" -name '*.gz' | while read -r page; do
    man --warnings -E UTF-8 -l -Tutf8 -Z "$page" 2>&1 > /dev/null | sed "s|^|$page: |"
done`;

/** Returns everything that lintian, rpmlint and man object to. */
export function lint({ folder, current }: Packages): readonly string[] {
  const debian = join(folder, current.debian);
  const found = attempt(["lintian", "--allow-root", "--display-info", debian]).text;
  const rpm = attempt(["rpmlint", "-c", RPM_SETTINGS, join(folder, current.rpm)]).text;
  const unpacked = mkdtempSync(join(tmpdir(), "quorate-pages-"));
  try {
    need(["dpkg-deb", "-x", debian, unpacked]);
    const pages = attempt(["sh", "-c", READ_PAGES, "sh", join(unpacked, "usr/share/man")]).text;
    return [found, rpm, pages]
      .flatMap((text) => text.split("\n"))
      .filter((line) => /^(\S+: )?[EWI]: |warning:|error:/.test(line));
  } finally {
    rmSync(unpacked, { recursive: true });
  }
}
