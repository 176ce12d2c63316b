/** Progress and questions on a terminal. test/long has them for init, join and adopt on real hosts. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { Conversation } from "./conversation.ts";
import { BINARY, ROOT } from "./hosts.ts";

setDefaultTimeout(60_000);
/** With the last two, consola would by itself be silent or plain. */
const env = { TERM: "xterm-256color", LANG: "C.UTF-8", TEST: "1", CI: "1" };

async function shown(...words: readonly string[]): Promise<readonly [number, string]> {
  const talk = new Conversation([BINARY, ...words], env);
  const exit = await talk.ended();
  return [exit, talk.screen()];
}

test("a rehearsal shows its progress on a terminal, and the same report as in a pipe", async () => {
  const file = `${ROOT}/test/golden/crm_mon/walkthrough.xml`;
  const words = ["rehearse", "-x", file, "--faults=power", "--minutes=0"];
  const [exit, screen] = await shown(...words);
  const piped = Bun.spawnSync([BINARY, ...words], { env });
  expect([exit, piped.stderr.toString()]).toEqual([0, ""]);
  expect(screen).toMatch(/^◐ Round 1: \d+ failures\n/);
  expect(screen.split(/^✔ Rehearsed \d+ failures\n/m)[1]).toBe(piped.stdout.toString());
});

test("users' text is neither markup nor a format, and does not control the terminal", async () => {
  expect(await shown("rehearse", "--output-as=`a` _b_ %s %% \x1b[2J\x01")).toEqual([
    64,
    "✖ rehearse: unknown output format '`a` _b_ %s %% \\x1b[2J\\x01'; use text, json or html\n",
  ]);
});

const ASK = `import { askYes } from "${ROOT}/lib/runtime/progress.ts";
import { areKeysWaiting } from "${ROOT}/lib/runtime/ffi/terminal-mode.ts";
const other = new AbortController();
console.log("waiting");
while (!areKeysWaiting(100));
const asked = askYes("Continue?", other.signal);
process.stdin.on("keypress", (key) => key === "!" && other.abort());
const isYes = await asked;
console.log("answer:", isYes, "raw:", process.stdin.isRaw);
process.exit(0);`;

test.each([
  ["y", "y", true],
  ["n", "n", false],
  ["Enter", "\r", false],
  ["Ctrl-C, although Yes is selected", "\x1b[D\x03", false],
  ["Ctrl-D", "\x04", false],
  ["an answer from elsewhere", "!", false],
])("a question ends after %s, whatever was typed before it", async (_, keys, isYes) => {
  const talk = new Conversation([process.execPath, "-e", ASK], env);
  await talk.expect(/waiting\n/);
  talk.press("systemctl status\r");
  await talk.expect(/Yes \/ ● No\s*/);
  talk.press(keys);
  await talk.ended();
  expect(talk.screen()).toEndWith(`answer: ${isYes} raw: false\n`);
});
