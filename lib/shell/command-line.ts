/**
 * crm: the cluster shell of lib/crm, for a single command (`crm configure show`), a script (`-f FILE`, stdin) or interactive
 * use (lib/crm/SHELL.md "Command line, scripts and exit codes").
 */

import { CrmError } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import { formatOfLines, whyNewerFile } from "../base/formats.ts";
import { pastedOptionText } from "../base/look-alikes.ts";
import { originalVersions } from "../base/original-versions.ts";
import { LAYOUT_FILE, layoutNamed } from "../base/text-layout.ts";
import { versionLine } from "../base/version.ts";
import { visibleLines } from "../base/visible-text.ts";
import { helpText } from "../cli/help.ts";
import type { Session, Tool, ToolResult } from "../cli/tool.ts";
import { commandLines, physicalLines, unfinishedCommand, unquoted } from "../crm/language/lexer.ts";
import { pastedInArguments } from "../crm/language/pasted.ts";
import { hasErrors } from "../crm/message.ts";
import { optionsPath } from "../crm/options.ts";
import type { Ports } from "../crm/ports.ts";
import { isTerminal } from "../runtime/terminal.ts";
import { levelEntered } from "./levels/command-word.ts";
import { type Level, Shell, type ShellOptions, type Terminal } from "./levels/shell.ts";
import { top } from "./levels/top.ts";

export const DISPLAYS = ["plain", "color", "uppercase"] as const;

type PortsOf = (session: Session) => Ports;

interface CommandLine {
  readonly file?: string;
  readonly cib?: string;
  /** A report, or the name of a session of the level `history`. */
  readonly history?: string;
  readonly switches: ShellOptions;
  readonly words: readonly string[];
  /** Messages about wrong switches and words that can be ignored. */
  readonly warnings: string;
}

const ignoring = (words: string): string => `WARNING: ignoring "${words}"\n`;

/** Parses the switches; the command begins with the first word without a dash. A ToolResult means that crm is already done. */
function readCommandLine(tool: Tool, args: readonly string[]): CommandLine | ToolResult {
  let [file, cib, history]: (string | undefined)[] = [];
  let display: ShellOptions["display"] = "color";
  let [force, wait, saysNo, debugs] = [false, false, false, false];
  let warnings = "";
  let at = 0;
  for (; at < args.length && (args[at] ?? "").startsWith("-"); at++) {
    const [name = "", attached] = splitSwitch(args[at] ?? "");
    const argument = () => attached ?? args[++at] ?? "";
    if (name === "-h" || name === "--help") return { exit: Exit.ok, out: helpText(tool) };
    if (name === "--version") {
      // Scripts search the first line for a number and may take the last one that they find there.
      return { exit: Exit.ok, out: `crm ${originalVersions.crmsh}\n${versionLine("crm")}` };
    }
    if (name === "-F" || name === "--force") force = true;
    else if (name === "-n" || name === "--no") saysNo = true;
    else if (name === "-d" || name === "--debug") debugs = true;
    else if (name === "-w" || name === "--wait") wait = true;
    else if (name === "-f" || name === "--file") file = argument();
    else if (name === "-c" || name === "--cib") cib = argument();
    else if (name === "-D" || name === "--display") {
      const word = argument();
      const known = DISPLAYS.find((d) => d === word);
      if (known !== undefined) display = known;
      else
        warnings += `ERROR: ${visibleLines(word)} not valid (choose one from ${DISPLAYS.join(",")})\n`;
    } else if (name === "-H" || name === "--history") history = argument();
    else if (name === "-X" || name === "--profile") warnings += ignoring(`${name} ${argument()}`);
    else if (name === "-R" || name === "--regression-tests") warnings += ignoring(name);
    else {
      const text = pastedOptionText(name) ?? `option ${name} not recognized`;
      return { exit: Exit.error, err: `${text}\n${helpText(tool)}` };
    }
  }
  if (file !== undefined && at < args.length) warnings += ignoring(args.slice(at).join(" "));
  const messages = pastedInArguments(args.slice(at));
  for (const { level, word, text } of messages) {
    warnings += `${level.toUpperCase()}: ${pastedOptionText(word) ?? text}\n`;
  }
  if (hasErrors({ messages })) {
    const isPlan = planning.test(args.slice(at).join(" "));
    return { exit: isPlan ? Exit.invalidParameter : Exit.error, err: warnings };
  }
  return {
    ...(file === undefined ? {} : { file }),
    ...(cib === undefined ? {} : { cib }),
    ...(history === undefined ? {} : { history }),
    switches: { force, wait, display, saysNo, debugs },
    words: args.slice(at).map(unquoted),
    warnings,
  };
}

/** Splits a switch from its attached value: `--file=x` and `-fx`. */
function splitSwitch(word: string): readonly [string, string | undefined] {
  const long = /^(--[\w-]+)=(.*)$/s.exec(word);
  if (long) return [long[1] ?? "", long[2]];
  const short = /^(-[fcDHX])(.+)$/s.exec(word);
  return short && !word.startsWith("--") ? [short[1] ?? "", short[2]] : [word, undefined];
}

/** Reads the preferences from the rc file. Lines with errors are reported and skipped, and so is a file of a newer version. */
async function readPreferences(shell: Shell, session: Session): Promise<void> {
  const path = optionsPath(session.env);
  if (!session.exists(path)) return;
  const stored = await shell.ports.host.readText(path);
  const newer = whyNewerFile("preferences", formatOfLines(stored), path);
  if (newer !== undefined) {
    shell.warn(`${newer}. The default preferences apply`);
    return;
  }
  shell.readingPreferences = true;
  for (const { text } of commandLines(stored)) await shell.runLine(text);
  await shell.leaveAll();
  shell.readingPreferences = false;
}

async function readLayout(shell: Shell, session: Session): Promise<void> {
  if (!session.exists(LAYOUT_FILE)) return;
  const layout = layoutNamed(await shell.ports.host.readText(LAYOUT_FILE));
  if (layout !== undefined) shell.layout = layout;
  else
    shell.warn(
      `${LAYOUT_FILE} names no layout, so the default applies; see "crm help options text-layout"`,
    );
}

async function runScript(shell: Shell, text: string): Promise<boolean> {
  let ok = true;
  const lines = physicalLines(text);
  const unfinished = unfinishedCommand(text);
  shell.report(unfinished);
  for (const { text: command, line } of commandLines(text)) {
    shell.line = line;
    ok = (await shell.runLine(command, lines)) && ok;
    if (shell.hasQuit) return ok;
  }
  if (unfinished.length > 0) {
    shell.line = lines.length;
    shell.lineFailed();
  }
  return (await shell.leaveAll()) && ok;
}

/** Returns the levels that the command line can enter. `crm status` needs none of them, a change of the configuration one. */
async function levelsFor(
  line: CommandLine,
  session: Session,
): Promise<Readonly<Record<string, Level>>> {
  const [first = "", second = ""] = line.words;
  const isOne =
    line.file === undefined && !line.history && !session.exists(optionsPath(session.env));
  if (isOne && first === "status") return { top };
  if (isOne && first === "configure" && second !== "") {
    const { configure } = await import("./levels/configure.ts");
    if (configure.commands.some(({ name }) => name === second)) return { top, configure };
  }
  if (isOne && first === "resource") {
    const { resource } = await import("./levels/resource.ts");
    if (resource.commands.some(({ name }) => name === second)) return { top, resource };
  }
  return (await import("./levels/levels.ts")).levels;
}

/** Returns what can follow the start of a line; no candidates if anything goes wrong. */
export async function shellCandidates(ports: Ports, typed: string): Promise<readonly string[]> {
  const silent: Terminal = { out: () => {}, err: () => {}, columns: 80 };
  const { levels } = await import("./levels/levels.ts");
  const { completeForBash } = await import("./levels/complete.ts");
  const switches = { force: false, wait: false, display: "plain" } as const;
  const shell = new Shell(levels, ports, silent, switches);
  return await completeForBash(shell, typed).catch(() => []);
}

/** Runs the interactive shell, starting in the level that the command line names. */
async function runInteractive(
  line: CommandLine,
  session: Session,
  portsOf: PortsOf,
): Promise<ToolResult> {
  const { InteractiveTerminal } = await import("./terminal.ts");
  const terminal = new InteractiveTerminal();
  const shell = await openShell(line, terminal.interruption.session(session), terminal, portsOf);
  if (line.words.length > 0 && !(await shell.run(line.words))) return { exit: Exit.error };
  await terminal.interact(shell);
  return { exit: Exit.ok };
}

/** The terminal for a single command or a script. Only a command typed by a person can ask questions and use a pager. */
function commandTerminal(line: CommandLine, session: Session): Terminal {
  const terminal: Terminal = {
    out: (text) => session.print(text),
    err: (text) => session.warn(text),
    columns: session.columns ?? 80,
  };
  const isScript = line.file !== undefined || line.words.length === 0;
  if (isScript || !isTerminal("stdin") || !isTerminal("stdout")) return terminal;
  // Loaded on demand: most commands ask nothing and print little.
  const input = async () => new (await import("../runtime/typing/typed-input.ts")).TypedInput();
  return {
    ...terminal,
    confirm: async (question) => (await input()).confirm(question),
    ask: async (question, usual) => (await input()).ask(question, usual),
    page: async (text, pager) => (await import("./pager.ts")).showPaged(text, pager),
  };
}

async function openShell(
  line: CommandLine,
  session: Session,
  terminal: Terminal,
  portsOf: PortsOf,
): Promise<Shell> {
  const ports = portsOf(session);
  if (levelEntered(line.words[0] ?? "", top) === "configure") ports.cib.prepare?.();
  const levels = await levelsFor(line, session);
  const shell = new Shell(levels, ports, terminal, line.switches);
  await readLayout(shell, session);
  await readPreferences(shell, session);
  if (line.cib !== undefined) await ports.shadow.use(line.cib === "live" ? undefined : line.cib);
  if (line.history !== undefined) {
    const isReport = /^live$|\//.test(line.history) || session.exists(line.history);
    const choose = isReport ? ["source"] : ["session", "load"];
    await shell.run(["history", ...choose, line.history]);
  }
  return shell;
}

async function runCommandLine(
  line: CommandLine,
  session: Session,
  portsOf: PortsOf,
): Promise<ToolResult> {
  // If the command is only the name of a level, the shell or the script on stdin starts in that level.
  const [word = ""] = line.words;
  const entersLevel = line.words.length === 1 && levelEntered(word, top) !== undefined;
  const takesLines = line.file === undefined && (line.words.length === 0 || entersLevel);
  if (takesLines && isTerminal("stdin")) return await runInteractive(line, session, portsOf);
  const shell = await openShell(line, session, commandTerminal(line, session), portsOf);
  if (line.file !== undefined) {
    let text: string;
    try {
      text = await shell.ports.host.readText(line.file);
    } catch (error) {
      if (!(error instanceof CrmError)) throw error;
      return { exit: Exit.invalidParameter, err: `ERROR: ${visibleLines(error.message)}\n` };
    }
    return exitOf(shell, await runScript(shell, text), text);
  }
  const ok = line.words.length === 0 || (await shell.run(line.words));
  if (!takesLines) return exitOf(shell, (await shell.leaveAll()) && ok, line.words.join(" "));
  const script = await shell.ports.host.readText("-");
  return exitOf(shell, ok && (await runScript(shell, script)), script);
}

/** Commands with which exit code 1 can mean that there are changes, so that errors need another one. */
const planning = /^\s*(conf\w*\s+)?(pla?n?|commit\s(.*\s)?--check)(\s|$)/m;

/**
 * Returns the exit code: an error unless every command succeeded and every commit was written.
 * @param commands the text of the script, or the words of the command
 */
function exitOf(shell: Shell, ok: boolean, commands: string): ToolResult {
  if (ok && !shell.writeFailed) return { exit: shell.exit };
  return { exit: planning.test(commands) ? Exit.invalidParameter : Exit.error };
}

export async function runCrm(
  tool: Tool,
  args: readonly string[],
  session: Session,
  portsOf: PortsOf,
): Promise<ToolResult> {
  const [first, point, text = ""] = args;
  // Completion for bash: `--compgen POINT LINE`, with the cursor at POINT.
  if (first === "--compgen") {
    const found = await shellCandidates(portsOf(session), text.slice(0, Number(point)));
    return { exit: Exit.ok, out: found.map((candidate) => `${candidate}\n`).join("") };
  }
  const line = readCommandLine(tool, args);
  if ("exit" in line) return line;
  if (line.warnings !== "") session.warn(line.warnings);
  return await runCommandLine(line, session, portsOf);
}
