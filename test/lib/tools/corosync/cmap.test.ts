/** corosync-cmapctl against a real configuration map. */
import { beforeEach, expect, test } from "bun:test";
import tool from "../../../../cmd/corosync/corosync-cmapctl.ts";
import { decodeCmapRequest } from "../../../../lib/wire/ipc/services-cmap.ts";
import { failed, fine, loneCorosync, runTool } from "./ring-services.ts";

const connect = loneCorosync();
const run = (line, file = "") =>
  runTool(
    tool,
    line,
    { cmap: connect("cmap") },
    {
      exists: (path) => path === "file",
      readFile: async () => Buffer.from(file),
      readStdin: async () => Buffer.from("\x00\x1f ~\x7f\\"),
    },
  );

beforeEach(() => run("-p file", "^^my.\nmy.a u8 1\nmy.ab u8 2\nmy.c bin -"));

test.each([
  ["u8", "255", "255"],
  ["i8", "-128", "-128"],
  ["i16", "+32767", "32767"],
  ["u16", "65535", "65535"],
  ["i32", "-1", "-1"],
  ["u32", "4294967295", "4294967295"],
  ["u64", "18446744073709551615", "18446744073709551615"],
  ["i64", "-9223372036854775807", "-9223372036854775807"],
  ["flt", "1.5", "1.500000"],
  ["dbl", "-1e999", "-inf"],
  ["dbl", "1e999", "inf"],
  ["str", "007", "007"],
  ["bin", "file", "content"],
  ["bin", "-", "\\x00\\x1F ~\\x7F\\\\"],
])("%s %s is read back as %s", async (type, word, text) => {
  expect([await run(`-s -- my.x ${type} ${word}`, "content"), await run("-b -g my.x")]).toEqual([
    fine(),
    fine(`my.x (${type}) = ${text}\n`),
  ]);
});

test.each([
  ["my.c my.a", fine("my.c (bin)\nmy.a (u8) = 1\nmy.ab (u8) = 2\n")],
  ["-m icmap -q my.", fine("1\n2\n\n")],
  ["", fine(expect.stringContaining("\nmy.a (u8) = 1\n"))],
  ["-m stats my.", { ...fine(), exit: 1 }],
  ["-q -g my.x my.a", failed("Can't get key my.x. Error CS_ERR_NOT_EXIST", "1\n")],
  ...[
    ["u8", "256"],
    ["u8", "-1"],
    ["i8", "128"],
    ["u32", "0x1f"],
  ].map(([type, word]) => [
    `-s -- my.x ${type} ${word}`,
    failed(`${word} is not valid ${type} integer`),
  ]),
  ...["u8", "flt"].map((type) => [
    `-s my.x ${type} x`,
    failed(`x is not valid ${type} type value`),
  ]),
  ["-s my.x int 1", failed("Unknown type int")],
  ["-s my.x bin none", failed("Can't open input file: No such file or directory")],
  [
    "-s runtime.config.totem.token u32 1",
    failed("Failed to set key runtime.config.totem.token. Error CS_ERR_ACCESS"),
  ],
  ["-s my.x u8", failed("At least 3 parameters are expected for set")],
  ...["-g", "-d", "-D", "-t", "-T"].map((line) => [line, failed("Expected key after options")]),
  ["-m x", failed("invalid map name, must be 'default', 'icmap' or 'stats'")],
  ["-C x", failed("argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'")],
  ["-p none", failed("Couldn't open file.: No such file or directory", "", 0)],
])("corosync-cmapctl %s", async (line, result) => {
  expect(await run(line)).toEqual(result);
});

const NOT_DELETED = "Can't delete key my.x. Error CS_ERR_NOT_EXIST";

test.each([
  ["-d my.x my.a", "", failed(NOT_DELETED), ["ab", "c"]],
  ["-D my.a my.c", "", fine(), null],
  ["-p file", "# note\n\n^^my.a\n  my.d  u8 1\n", fine(), ["c", "d"]],
  ["-p file", "^my.x\n^my.a", failed(NOT_DELETED, "", 0), ["ab", "c"]],
  [
    "-p file",
    "^my.c\nmy.d u8\n^my.a",
    failed("Both type and value for key my.d are required"),
    ["a", "ab"],
  ],
])("the keys that %s %j leaves", async (line, file, ...expected) => {
  expect([await run(line, file), (await run("my.")).out.match(/(?<=my\.)\w+/g)]).toEqual(expected);
});

test.each(["knet", "totem", "ipc", "schedmiss", "all"])(
  "-C %s sets its key in the map of statistics",
  async (what) => {
    const [service, requests] = [connect("cmap"), []];
    const cmap = (message) => {
      requests.push(decodeCmapRequest(message));
      return service(message);
    };
    expect(await runTool(tool, `-C ${what}`, { cmap })).toEqual(fine());
    expect(requests).toMatchObject([{ map: 1 }, { op: "set", key: `stats.clear.${what}` }]);
  },
);
