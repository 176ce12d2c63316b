import { changeNewest } from "../../control/change/commit.ts";
import { maskedDifference } from "../../crm/secrets.ts";
import { isChanged } from "../../crm/working-copy.ts";
import { cibDoc } from "../../pacemaker/cib/document.ts";
import { changeNow, strictnessOf } from "./changes.ts";
import { failureText } from "./failed-lines.ts";
import type { Command, Level, Shell } from "./shell.ts";

async function shadowNames(shell: Shell): Promise<readonly string[]> {
  return await shell.ports.shadow.list();
}

/** Returns the given name or the shadow in use. Reports an error and returns undefined if there is neither. */
function nameOrCurrent(shell: Shell, name: string | undefined): string | undefined {
  const chosen = name ?? shell.ports.cib.name;
  if (chosen !== "live") return chosen;
  shell.error("no shadow CIB is in use; specify a name");
  return undefined;
}

/** Reports an error and returns false if there are uncommitted changes, which a switch to another configuration would lose. */
function canSwitch(shell: Shell): boolean {
  if (shell.copy === undefined || !isChanged(shell.copy)) return true;
  shell.error("there are uncommitted changes; use commit or refresh first");
  return false;
}

const fresh: Command = {
  name: "new",
  changes: "choice of CIB",
  summary: "create a new shadow CIB",
  usage: "[<name>] [withstatus] [force] [empty]",
  min: 0,
  max: 4,
  async run(shell, words) {
    if (!canSwitch(shell)) return false;
    const flags = new Set(["withstatus", "force", "--force", "empty"]);
    const [name = shell.ports.host.env["USER"] ?? "shadow", ...others] = words.filter(
      (w) => !flags.has(w),
    );
    shell.ignore(others);
    if (!/^[\w.-]+$/.test(name) || name === "live") {
      shell.error(`${name}: not a valid name for a shadow CIB`);
      return false;
    }
    await shell.ports.shadow.create(name, {
      force: words.some((w) => w === "force" || w === "--force") || shell.switches.force,
      empty: words.includes("empty"),
    });
    shell.failedLines.forgetShadow(name);
    shell.info(`${name} shadow CIB created`);
    await shell.ports.shadow.use(name);
    shell.copy = undefined;
    return true;
  },
};

const use: Command = {
  name: "use",
  changes: "choice of CIB",
  summary: "change working CIB",
  usage: "[<name>|live] [withstatus]",
  min: 0,
  max: 2,
  async run(shell, [name = "live", more]) {
    if (more !== "withstatus") shell.ignore([more]);
    if (!canSwitch(shell)) return false;
    await shell.ports.shadow.use(name === "live" ? undefined : name);
    shell.copy = undefined;
    return true;
  },
  complete: async (shell) => ["live", ...(await shadowNames(shell))],
};

const remove: Command = {
  name: "delete",
  summary: "delete a shadow CIB",
  usage: "<name>",
  min: 1,
  max: 1,
  async run(shell, [name = ""]) {
    if (shell.ports.cib.name === name) {
      shell.error(`${name} shadow CIB is in use`);
      return false;
    }
    await shell.ports.shadow.remove(name);
    shell.info(`${name} shadow CIB deleted`);
    return true;
  },
  complete: shadowNames,
};

const reset: Command = {
  name: "reset",
  summary: "copy live cib to a shadow CIB",
  usage: "[<name>]",
  min: 0,
  max: 1,
  async run(shell, [given]) {
    const name = nameOrCurrent(shell, given);
    if (name === undefined || !canSwitch(shell)) return false;
    await shell.ports.shadow.create(name, { force: true, empty: false });
    shell.copy = undefined;
    shell.failedLines.forgetShadow(name);
    shell.info(`copied live CIB to ${name}`);
    return true;
  },
  complete: shadowNames,
};

const commit: Command = {
  name: "commit",
  summary: "copy a shadow CIB to the cluster",
  usage: "[<name>]",
  min: 0,
  max: 1,
  async run(shell, [given]) {
    const name = nameOrCurrent(shell, given);
    if (name === undefined) return false;
    const failed = shell.failedLines.blockingShadow(name);
    if (failed.length > 0 && !shell.switches.force) {
      shell.error(`${name}: nothing was committed to the cluster, because ${failureText(failed)}`);
      return false;
    }
    const { shadow } = shell.ports;
    const { root } = await shadow.read(name);
    const ports = { ...shell.ports, cib: shadow.original() };
    const outcome = await changeNewest(ports, "shadow", () => root, {
      strictness: strictnessOf(shell),
    });
    if (outcome.kind === "done") {
      shell.report(outcome.findings);
      shell.info(`committed '${name}' shadow CIB to the cluster`);
      return true;
    }
    const why =
      outcome.kind === "refused" ? outcome.text : "the cluster's configuration has changed";
    shell.error(`${name}: could not commit: ${why}`);
    return false;
  },
  complete: shadowNames,
};

const diff: Command = {
  name: "diff",
  summary: "diff between the shadow CIB and the live CIB",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    const name = nameOrCurrent(shell, undefined);
    if (name === undefined) return false;
    const [live, mine] = [
      await shell.ports.shadow.original().query(),
      await shell.ports.shadow.read(name),
    ];
    shell.print(
      maskedDifference(live.root, mine.root, shell.options["obscure-pattern"]).join("\n"),
    );
    return true;
  },
};

const importFile: Command = {
  name: "import",
  changes: "choice of CIB",
  summary: "create a shadow CIB from a file",
  usage: "<file> [<name>]",
  min: 1,
  max: 2,
  help: `
Reads the configuration from a saved CIB or a scheduler input, which can be compressed (.bz2, .gz).
"cibstatus load" reads the status from the same file.`,
  async run(shell, [file = "", given]) {
    if (!canSwitch(shell)) return false;
    const name = given ?? (file.split("/").at(-1) ?? "").replace(/(\.(xml|bz2|gz))+$/, "");
    const doc = cibDoc(await shell.ports.host.readXml(file));
    const { force } = shell.switches;
    await shell.ports.shadow.create(name, { force, empty: true });
    shell.failedLines.forgetShadow(name);
    await shell.ports.shadow.use(name);
    shell.copy = undefined;
    const isDone = await changeNow(shell, "own", () => doc.root);
    if (!isDone) return false;
    shell.info(`created shadow CIB ${name} from ${file} and switched to it`);
    return true;
  },
};

const list: Command = {
  name: "list",
  summary: "list all shadow CIBs",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    shell.print((await shadowNames(shell)).join("\n"));
    return true;
  },
};

export const cib: Level = {
  name: "cib",
  title:
    "Shadow CIBs: copies of the configuration that do not affect the cluster until you commit them.",
  sublevels: [{ name: "cibstatus", summary: "CIB status management and editing" }],
  commands: [fresh, remove, reset, commit, use, diff, list, importFile],
};
