/** The arguments of both certutil commands, and the steps that -Q hands to ssh. */
import { expect, test } from "bun:test";
import { writeFileSync } from "node:fs";
import nodeTool from "../../../../cmd/corosync/corosync-qdevice-net-certutil.ts";
import serverTool from "../../../../cmd/corosync/corosync-qnetd-certutil.ts";
import { parseOptions } from "../../../../lib/cli/options.ts";
import {
  actionResult,
  existingDatabase,
  newDatabase,
} from "../../../../lib/qdevice/command/arguments.ts";
import { memoryIpc, memorySession } from "../../client/memory-ipc.ts";
import { temporaryFolder } from "../folder.ts";

const folder = temporaryFolder();
const run = (tool, line, runProgram?) =>
  tool.run(
    parseOptions(tool.options, line.split(" ")),
    memorySession(memoryIpc({}), { exists: (path) => path === "request", runProgram }),
  );

test.each([
  ...["-i", "-m", "-M"].map((action) => [
    `${action} -c none`,
    nodeTool,
    "Can't open certificate file none",
  ]),
  ["-r", nodeTool, "You have to specify cluster name"],
  ["-Q -n web", nodeTool, "No QNetd server address provided."],
  ["-Q -n web arbiter", nodeTool, "No node address provided."],
  ["-s -n web", serverTool, "Can't open certificate file "],
  ["-s -c request -n a/b", serverTool, "The cluster name a/b must not contain a slash"],
])("%s is a wrong argument", async (line, tool, text) => {
  expect(await run(tool, line)).toEqual({ exit: 2, err: `${text}\n` });
});

test("a database is made only once, and used only then", async () => {
  const tryBoth = () =>
    Promise.all(
      [newDatabase, existingDatabase].map((open) =>
        actionResult(async () => [open({ program: "tool" }, folder).folder]),
      ),
    );
  const fine = { exit: 0, out: `${folder}\n` };
  expect(await tryBoth()).toEqual([
    fine,
    { exit: 1, err: "Certificate database doesn't exists. Use tool -i to create it\n" },
  ]);
  writeFileSync(`${folder}/cert9.db`, "");
  expect(await tryBoth()).toEqual([
    {
      exit: 1,
      err: `Certificate database (${folder}) already exists. Delete it to initialize new db\n`,
    },
    fine,
  ]);
});

test("-Q takes the steps of the manual, each with the file of the one before", async () => {
  const steps = [];
  const result = await run(nodeTool, "-Q -n web arbiter one two", async (argv, { stdin }) => {
    const [host, line] = argv.slice(-2);
    expect(argv.slice(0, -2).join(" ")).toBe("ssh -o BatchMode=yes -l root --");
    const step = /corosync-\S+certutil.*/.exec(line)?.[0];
    if (step !== undefined) steps.push(`${host}: ${step.replace('"$f"', stdin)}`);
    return { exit: 0, stdout: line.replace("base64 ", `${host}:`), stderr: "" };
  });
  const [server, node] = [
    "arbiter:/etc/corosync/qnetd/nssdb",
    "one:/etc/corosync/qdevice/net/nssdb",
  ];
  expect(steps).toEqual([
    `arbiter: ${serverTool.name} -i`,
    `one: ${nodeTool.name} -i -c ${server}/qnetd-cacert.crt`,
    `two: ${nodeTool.name} -i -c ${server}/qnetd-cacert.crt`,
    `one: ${nodeTool.name} -r -n web`,
    `arbiter: ${serverTool.name} -s -n web -c ${node}/qdevice-net-node.crq`,
    `one: ${nodeTool.name} -M -c ${server}/cluster-web.crt`,
    `two: ${nodeTool.name} -m -c ${node}/qdevice-net-node.p12`,
  ]);
  expect(result).toEqual({
    exit: 0,
    out: "one has the certificate of web\ntwo has the certificate of web\n",
  });
});

test.each([
  ["denied\n", "denied"],
  ["", "ssh ended with 255"],
])("-Q checks all nodes first, and stops at the error %j", async (stderr, text) => {
  const hosts = [];
  const result = await run(nodeTool, "-Q -n web arbiter one two", async (argv) => ({
    exit: hosts.push(argv.at(-2)) === 2 ? 255 : 0,
    stdout: "",
    stderr,
  }));
  expect([result, hosts]).toEqual([{ exit: 1, err: `two: ${text}\n` }, ["one", "two"]]);
});
