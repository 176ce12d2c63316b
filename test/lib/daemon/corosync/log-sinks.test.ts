/** corosync's log file and syslog when a reload changes them. */
import { afterAll, expect, spyOn, test } from "bun:test";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { LogSinks } from "../../../../lib/daemon/corosync/log-sinks.ts";
import * as syslog from "../../../../lib/runtime/syslog.ts";

const folder = mkdtempSync(join(tmpdir(), "log-sinks-"));
const openSyslog = spyOn(syslog, "openSyslog").mockReturnValue({ write() {}, close() {} });
afterAll(() => {
  openSyslog.mockRestore();
  rmSync(folder, { recursive: true });
});

function configuration(file: string, facility: string) {
  const text = `totem {\n version: 2\n transport: udpu\n}
nodelist {\n node {\n  ring0_addr: 10.0.0.1\n  nodeid: 1\n }\n}
logging {\n to_logfile: yes\n logfile: ${join(folder, file)}\n to_syslog: yes\n syslog_facility: ${facility}\n}\n`;
  const { config, problems } = readConfig(text, "corosync.conf");
  if (config === undefined) throw new Error(JSON.stringify(problems));
  return config;
}

test("a log file that cannot be opened is tried again at the next reload, and does not affect the other settings", () => {
  const logs = new LogSinks(configuration("a.log", "daemon"), "n1", undefined);
  const log = (text: string) => logs.log("notice", "MAIN", text);
  // There is still a file in place of the new log's folder.
  writeFileSync(join(folder, "later"), "");
  const next = configuration("later/b.log", "local3");
  expect(() => logs.use(next)).toThrow("cannot write to the log file");
  log("one");
  expect(openSyslog.mock.lastCall).toEqual(["corosync", "local3"]);
  rmSync(join(folder, "later"));
  logs.use(next);
  log("two");
  logs.close();
  expect(readFileSync(join(folder, "a.log"), "utf8")).toMatch(/one\n$/);
  expect(readFileSync(join(folder, "later/b.log"), "utf8")).toMatch(/two\n$/);
});

test("debug messages can be switched on until the next reload", () => {
  const config = configuration("debug.log", "daemon");
  const logs = new LogSinks(config, "n1", undefined);
  const debug = (text: string) => logs.log("debug", "MAIN", text);
  debug("one");
  logs.toggleDebug();
  debug("two");
  logs.use(config);
  debug("three");
  logs.close();
  const lines = readFileSync(join(folder, "debug.log"), "utf8").trimEnd().split("\n");
  expect(lines.map((line) => line.split(" ").at(-1))).toEqual(["SIGUSR1", "two"]);
});

test("the terminal gets the lines that the file gets, if to_stderr is on", () => {
  const { logging, ...rest } = configuration("terminal.log", "daemon");
  const texts: string[] = [];
  // With syslog, systemd's journal would have each line twice.
  const config = { ...rest, logging: { ...logging, to_syslog: false, to_stderr: true } };
  const logs = new LogSinks(config, "n1", (text) => texts.push(text));
  logs.log("notice", "MAIN", "shown");
  logs.log("debug", "MAIN", "hidden");
  logs.close();
  expect(texts).toHaveLength(1);
  expect(texts[0]).toMatch(/shown\n$/);
});

/** Returns where a notice of this subsystem goes with these entries of `logging`. */
function destinations(entries, subsystem) {
  const text = `totem {\n version: 2\n interface {\n bindnetaddr: 10.0.0.0\n }\n}\nlogging {\n${entries}\n}\n`;
  const files = ["one", "two"];
  const found = [];
  for (const file of files) rmSync(join(folder, file), { force: true });
  openSyslog.mockImplementation((_, facility) => ({
    write: () => found.push(facility),
    close() {},
  }));
  const { config } = readConfig(text.replaceAll("~", folder), "corosync.conf");
  const logs = new LogSinks(config, "n1", (line) =>
    found.push(/^\w+ \d/.test(line) ? "stderr" : "bare"),
  );
  logs.log("notice", subsystem, "text");
  logs.close();
  const isWritten = (path) => existsSync(path) && readFileSync(path, "utf8") !== "";
  return [...found, ...files.filter((file) => isWritten(join(folder, file)))].join();
}

const STDERR = "to_syslog: no\nto_stderr: yes";
test.each([
  ["to_syslog: no", "", "", "daemon"],
  ["syslog_facility: local3", "", "local3", "daemon"],
  ["syslog_priority: warning", "", "", "daemon"],
  ["to_stderr: yes", "to_syslog: no", "stderr", ""],
  ["timestamp: off", STDERR, "bare", "stderr"],
  ["logfile_priority: warning", STDERR, "", "stderr"],
  ["to_logfile: yes", "logfile: ~/one", "daemon,one", "daemon"],
  ["to_file: yes", "logfile: ~/one", "daemon,one", "daemon"],
  ["logfile: ~/two", "to_logfile: yes\nlogfile: ~/one", "daemon,two", "daemon,one"],
])("an entry of logging acts on all subsystems, or on one: %s", (entry, others, changed, usual) => {
  const own = `${others}\nlogger_subsys {\nsubsys: cpg\n${entry}\n}`;
  expect(destinations(`${others}\n${entry}`, "MAIN")).toBe(changed);
  expect([destinations(own, "CPG"), destinations(own, "MAIN")]).toEqual([changed, usual]);
});
