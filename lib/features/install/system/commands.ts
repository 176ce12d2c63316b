/** `quorate install` and `quorate uninstall`; lib/features/install/layout.ts decides which files they concern. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { Exit } from "../../../base/exit.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { GUARD_FOLDER, guardedUnits, guardPath } from "../../../pacemaker/systemd/guard.ts";
import { runProgram } from "../../../runtime/spawn.ts";
import { hasSystemd } from "../../../runtime/systemd.ts";
import { installSteps } from "../layout.ts";
import { removalSteps } from "../steps.ts";
import { carryOutInstall, carryOutRemoval } from "./files.ts";
import { type InstallArgs, readInstallOptions } from "./install-options.ts";

const RELOAD_MS = 30_000;

/** The tools run from any folder, but units and init scripts name it without quotes. */
export function prefixNotes(prefix: string): readonly string[] {
  const [special] = /[\s"'`\\$%&;|<>()]/.exec(prefix) ?? [];
  if (special === undefined) return [];
  return [
    `the services cannot start from ${prefix}; install with a --prefix that has no ${JSON.stringify(special)}`,
  ];
}

/** Installs, and says what to do next. */
export async function install(args: InstallArgs, session: Session): Promise<ToolResult> {
  const layout = await readInstallOptions(args, session.tools);
  const steps = installSteps(layout);
  const notes = [...carryOutInstall(steps, layout.root), ...prefixNotes(layout.prefix)];
  const files = steps.flatMap((step) => (step.kind === "file" ? [step.path] : []));
  const settings = files.filter((path) => path.startsWith(`${layout.root}/etc/`));
  return {
    exit: Exit.ok,
    out:
      `Quorate is installed: ${layout.tools.length} tools in ${layout.root}${layout.prefix}/sbin,\n` +
      `and ${settings.join(", ")}.\n` +
      "The manual begins with `man quorate`.\n" +
      "Next, run `quorate init` on the first host. It prints how the others join.\n" +
      (layout.init === "systemd"
        ? "The cluster's page is off until you run: systemctl enable --now quorate-web\n"
        : ""),
    err: notes.map((n) => `note: ${n}\n`).join(""),
  };
}

/** A manager that was not running has left the guards of units, and no other will come to remove them. */
export async function removeGuards(root: string): Promise<void> {
  const folder = `${root}${GUARD_FOLDER}`;
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const units = guardedUnits(names, (path) => existsSync(`${root}${path}`));
  for (const unit of units) rmSync(`${root}${guardPath(unit)}`);
  if (units.length === 0 || root !== "" || !hasSystemd()) return;
  await runProgram({ argv: ["systemctl", "daemon-reload"], timeoutMs: RELOAD_MS }).done;
}

/** Removes what `install` with the same options has installed. */
export async function uninstall(
  args: InstallArgs & { readonly purge: boolean },
  session: Session,
): Promise<ToolResult> {
  const layout = await readInstallOptions(args, session.tools);
  const steps = installSteps({ ...layout, init: "both" });
  const notes = carryOutRemoval(removalSteps(steps, args.purge), layout.root);
  await removeGuards(layout.root);
  return { exit: Exit.ok, err: notes.map((n) => `note: ${n}\n`).join("") };
}
