/** `quorate install` and `quorate uninstall`; lib/features/install/layout.ts decides which files they concern. */
import { Exit } from "../../../base/exit.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { installSteps } from "../layout.ts";
import { removalSteps } from "../steps.ts";
import { carryOutInstall, carryOutRemoval } from "./files.ts";
import { type InstallArgs, readInstallOptions } from "./install-options.ts";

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

/** Removes what `install` with the same options has installed. */
export async function uninstall(
  args: InstallArgs & { readonly purge: boolean },
  session: Session,
): Promise<ToolResult> {
  const layout = await readInstallOptions(args, session.tools);
  const steps = installSteps({ ...layout, init: "both" });
  const notes = carryOutRemoval(removalSteps(steps, args.purge), layout.root);
  return { exit: Exit.ok, err: notes.map((n) => `note: ${n}\n`).join("") };
}
