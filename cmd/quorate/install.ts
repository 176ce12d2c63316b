/** `quorate install`: installs command links, services and directories; lib/install decides which. */
import { Exit } from "../../lib/base/exit.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { installSteps } from "../../lib/install/layout.ts";
import { carryOutInstall } from "../../lib/install/system/files.ts";
import { INSTALL_OPTIONS, readInstallOptions } from "../../lib/install/system/install-options.ts";

export default defineTool({
  name: "install",
  command: "quorate install",
  summary: "Install Quorate's commands, services and directories on this host",
  usage: "[--prefix DIR] [--root DIR] [--systemd|--sysv]",
  examples: [
    [
      "quorate install --prefix=/usr --root=/tmp/package",
      "Put all files into a directory, to build a package",
    ],
  ],
  options: INSTALL_OPTIONS,
  run: async (options, session) => {
    // They are made of the tables of all tools, this one included.
    const { documents } = await import("../documents.ts");
    const layout = readInstallOptions(options, session.tools.linked, await documents());
    const steps = installSteps(layout);
    const notes = carryOutInstall(steps, layout.root);
    const files = steps.flatMap((step) => (step.kind === "file" ? [step.path] : []));
    const settings = files.filter((path) => path.startsWith(`${layout.root}/etc/`));
    const start =
      layout.init === "systemd"
        ? "systemctl daemon-reload; systemctl start corosync"
        : "service corosync start";
    return {
      exit: Exit.ok,
      out:
        `Quorate is installed: ${layout.tools.length} tools in ${layout.root}${layout.prefix}/sbin,\n` +
        `and ${settings.join(", ")}.\n` +
        "The manual begins with `man quorate`.\n" +
        "Next, in /etc/corosync: rename corosync.conf.example to corosync.conf, edit it, and run corosync-keygen.\n" +
        `Copy corosync.conf and authkey to all nodes. Then run on each: ${start}\n` +
        (layout.init === "systemd"
          ? "The cluster's page is off until you run: systemctl enable --now quorate-web\n"
          : ""),
      err: notes.map((n) => `note: ${n}\n`).join(""),
    };
  },
});
