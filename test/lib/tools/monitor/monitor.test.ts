/** What the options of crm_mon add to the status, and what they take away. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost } from "../effects.ts";

const doc = cluster(`nodes a b
  attr a colour=red
  primitive db Dummy
  primitive idle Dummy
  location never db -inf: b
  ticket T granted
  run db a
  op db_monitor_5000@b=7
  failcount db a 2`);
const status = async (words: string): Promise<string> =>
  (await new FileHost(doc).type(`crm_mon -1 ${words}`)).out ?? "";

test.each([
  ["-r", "idle"],
  ["-n", "Node a: online"],
  ["-f", "fail-count=2"],
  ["--include failcounts", "fail-count=2"],
  ["-o", "Operations:"],
  ["--include operations", "Operations:"],
  ["-t", "last-rc-change="],
  ["-A", "colour"],
  ["--include attributes", "colour"],
  ["-c", "Tickets:"],
  ["--include tickets", "Tickets:"],
  ["-L", "never"],
  ["--include bans", "never"],
  ["--exclude all --include tickets", "Tickets:"],
  ["--output-as=xml", '<resource id="idle"'],
  ["--as-xml", "<crm_mon "],
  ["--web-cgi", "<html"],
])("%s adds %j", async (words, text) => {
  expect([await status(""), await status(words)].map((out) => out.includes(text))).toEqual([
    false,
    true,
  ]);
});

test.each([
  ["-D", "Current DC"],
  ["--exclude dc", "Current DC"],
  ["--exclude stack", "Stack:"],
  ["--exclude times", "Last updated"],
  ["-Q", "Last updated"],
  ["--exclude counts", "nodes configured"],
  ["--exclude nodes", "Online:"],
  ["--exclude resources", "Dummy"],
  ["--exclude failures", "Failed Resource"],
  ["--node b", "Online: [ a"],
  ["--resource idle", "* db\t"],
  ["-b", "* db\t"],
])("%s hides %j", async (words, text) => {
  const [plain, reduced] = [await status(""), await status(words)];
  expect([plain.includes(text), reduced.includes(text), reduced === ""]).toEqual([
    true,
    false,
    false,
  ]);
});

test.each(["-1 --fence-history=4", "-1 --include typo", "-1 --output-as=pdf", "-1 --daemonize"])(
  "%s is refused",
  async (words) => {
    expect(await new FileHost(doc).type(`crm_mon ${words}`)).toEqual({
      exit: 64,
      err: expect.any(String),
    });
  },
);

test("--output-to takes the status instead of the terminal, unless it is -", async () => {
  const host = new FileHost(doc);
  expect(await host.type("crm_mon -1 --output-to /status")).toEqual({});
  expect(host.files.get("/status").trimEnd()).toBe(await status("--output-to=-"));
});
