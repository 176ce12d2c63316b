/** The options of cibadmin reach the CIB. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { changed, type Effects, FileHost, printed, type Row } from "../effects.ts";

const doc = cluster(`nodes a b
  set enable-acl=true
  primitive db Dummy
  primitive web Dummy
  role viewer read xpath://nodes write xpath://primitive[@id=\\'web\\']
  acl_target ann viewer`);
const type = (words: string): Promise<Effects> => new FileHost(doc).type(`cibadmin ${words}`);
const failed = (exit: number): Effects => ({ exit, err: expect.any(String) });

test.each<Row>([
  ["-Q -o nodes --no-children", printed("<nodes/>")],
  ["-E -Q -o nodes -A //constraints", printed("<constraints/>")],
  ["-Q -A //nodes -o constraints", printed("<constraints/>")],
  ["-Q -o constraints --node-path", printed("<constraints/>")],
  [
    "-Q -A //node --node-path",
    printed("/cib/configuration/nodes/node[@id='a']", "/cib/configuration/nodes/node[@id='b']"),
  ],
  ["-Q -o constraints -t 1", printed("<constraints/>")],
  [
    "-Q -o constraints -t 0",
    { out: "<constraints/>", err: "Timeout must be positive, defaulting to 30" },
  ],
  [`-M -o nodes -X '<node id="c" uname="c"/>'`, failed(105)],
  [`-M -o nodes -X '<node id="c" uname="c"/>' --allow-create`, changed("node c")],
  ["--delete-all -A //primitive --force", changed("-db", "-web")],
  ["--delete-all -A //primitive", failed(107)],
  ["--delete-all --force", failed(64)],
  ["--delete", failed(64)],
  ["--replace", failed(64)],
  ["--erase", failed(107)],
  ["--upgrade", failed(107)],
  ["--empty=typo", failed(64)],
  [`-U ann -D -X '<primitive id="web"/>'`, changed("-web")],
  [`-U ann -D -X '<primitive id="db"/>'`, failed(4)],
  [`-U ann -D -X '<primitive id="db"/>' --show-access=text`, failed(4)],
  ["-Q --show-access=text", failed(64)],
  ["-Q -U root --show-access=text", failed(108)],
])("%s", async (words, effects) => {
  expect(await type(words)).toEqual(effects);
});

test("--delete removes one of several matches", async () => {
  expect((await type("--delete -A //primitive")).changes).toHaveLength(1);
});

test("--query --user shows only what that user can read", async () => {
  expect((await type("-Q -U ann")).out.match(/(?<= id=")\w+/g)).toEqual(["a", "b", "web"]);
});

test.each<[string, RegExp, string[]]>([
  ["auto", /\[ (\S+) \]---vvv\s+<(\w+)/g, ["~DENIED~ cib", "READABLE nodes", "WRITABLE primitive"]],
  [
    "namespace",
    /<pcmk-access-(\w+):(\w+)/g,
    ["denied cib", "readable nodes", "writable primitive"],
  ],
  ["color", /\[(\d+)m<(?:node|primitive) id="(\w+)/g, ["34 a", "34 b", "31 db", "32 web"]],
])("--show-access=%s marks the whole CIB", async (form, mark, expected) => {
  const { out } = await type(`-Q -U ann --show-access=${form}`);
  expect([...out.matchAll(mark)].map((found) => found.slice(1).join(" "))).toEqual(expected);
});
