/** `quorate uninstall`: removes what `quorate install` with the same options installed, and nothing else. */
import { Exit } from "../../lib/base/exit.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { installSteps } from "../../lib/install/layout.ts";
import { removalSteps } from "../../lib/install/steps.ts";
import { carryOutRemoval } from "../../lib/install/system/files.ts";
import { INSTALL_OPTIONS, readInstallOptions } from "../../lib/install/system/install-options.ts";

export default defineTool({
  name: "uninstall",
  command: "quorate uninstall",
  summary: "Remove what `quorate install` installed",
  usage: "[--prefix DIR] [--root DIR] [--systemd|--sysv] [--purge]",
  options: [
    ...INSTALL_OPTIONS,
    {
      key: "purge",
      long: ["purge"],
      kind: "flag",
      help: "Also delete the cluster's configuration, state and logs",
    },
  ],
  run: async (options, session) => {
    const { documents } = await import("../documents.ts");
    const layout = readInstallOptions(options, session.tools.linked, await documents());
    const steps = installSteps({ ...layout, init: "both" });
    const notes = carryOutRemoval(removalSteps(steps, options.flag("purge")), layout.root);
    return { exit: Exit.ok, err: notes.map((n) => `note: ${n}\n`).join("") };
  },
});
