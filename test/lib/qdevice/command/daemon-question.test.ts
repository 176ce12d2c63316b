/** The tools of the quorum device, on a socket that repeats their question. */
import { expect, test } from "bun:test";
import { existsSync, statSync, writeFileSync } from "node:fs";
import deviceTool from "../../../../cmd/corosync/corosync-qdevice-tool.ts";
import serverTool from "../../../../cmd/corosync/corosync-qnetd-tool.ts";
import { serveLines } from "../../../../lib/qdevice/system/line-socket.ts";
import { MemoryHost } from "../../support/memory-session.ts";
import { temporaryFolder } from "../folder.ts";

const path = `${temporaryFolder()}/socket`;
const ask = (tool, line) => new MemoryHost().run(tool, "-p", path, ...line.split(" "));

test.each([
  ["-s", serverTool, "OK", [0, "status ", ""]],
  ["-s -l -v -c lab", serverTool, "OK", [0, 'list verbose cluster "lab" ', ""]],
  ["-s -v", deviceTool, "OK", [0, "status verbose ", ""]],
  ["-H", deviceTool, "Error", [4, "", "corosync-qdevice-tool: shutdown "]],
])(
  "%s reaches a private socket, which has replaced a leftover",
  async (line, tool, verdict, [exit, out, err]) => {
    writeFileSync(path, "");
    const server = await serveLines(path, 100, (question) => `${verdict}\n${question}`);
    const mode = statSync(path).mode & 0o777;
    const result = await ask(tool, line).finally(server.close);
    expect([result, mode, existsSync(path)]).toEqual([{ exit, out, err }, 0o600, false]);
  },
);

test("without a daemon, the code is 3", async () => {
  expect(await ask(serverTool, "-s")).toEqual({
    exit: 3,
    out: "",
    err: "corosync-qnetd-tool: Can't connect to qnetd socket (is QNetd running?): No such file or directory\n",
  });
});
