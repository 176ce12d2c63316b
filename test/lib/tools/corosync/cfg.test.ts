/** corosync-cfgtool on node 1, with the links 0 and 7. Node 2 has lost one of them, node 10 both. */
import { expect, test } from "bun:test";
import tool from "../../../../cmd/corosync/corosync-cfgtool.ts";
import { faultyLinks, reloadRefusal } from "../../../../lib/tools/corosync/cfg.ts";
import { CsError } from "../../../../lib/wire/ipc/cs-error.ts";
import {
  decodeCfgRequest,
  encodeCfgAddresses,
  encodeCfgLocal,
  encodeCfgNodeStatus,
  encodeCfgStatus,
} from "../../../../lib/wire/ipc/services-cfg.ts";
import { IpcError } from "../../../../lib/wire/ipc/transport.ts";
import { memoryIpc } from "../../client/memory-ipc.ts";
import { cmapOf, failed, fine, nodelist, runTool } from "./ring-services.ts";

function answer({ op, nodeId, version }, result: string): Uint8Array {
  if (op === "local") return encodeCfgLocal(1);
  if (op === "node-addresses")
    return encodeCfgAddresses(CsError[result], [`10.0.0.${nodeId}`, `10.7.0.${nodeId}`]);
  if (op !== "node-status") return encodeCfgStatus(op, CsError[result]);
  const links = Array.from({ length: nodeId === 1 ? 1 : 8 }, (_, n) => ({
    enabled: n === 0 || n === 7,
    connected: nodeId === 2 && n === 0,
    mtu: 1397,
    source: nodeId === 1 ? "" : `10.${n}.0.1`,
    destination: `10.${n}.0.${nodeId}`,
  }));
  return encodeCfgNodeStatus({ nodeId, reachable: nodeId !== 10, links }, version);
}

function ring(result = "ok", keys = nodelist(10, 1, 2)) {
  const requests = [];
  const cfg = (message) => {
    requests.push(decodeCfgRequest(message));
    return { responses: [answer(requests.at(-1), result)] };
  };
  return { cfg, cmap: cmapOf(keys), requests };
}

const brief = (n, status) => `LINK ID ${n} udp\n\taddr\t= 10.${n}.0.1\n\tstatus\t= ${status}\n`;
const LOST = "\t\tnodeid:         10:\tdisconnected";

test.each([
  ["-s -b", brief(0, "n31") + brief(7, "n11")],
  ["-s -b -i 3", brief(0, "n31") + brief(7, "n11")],
  ["-s -b -i 10.7.0.1", brief(7, "n11")],
  [
    "-s -i 0",
    `LINK ID 0 udp\n\taddr\t= 10.0.0.1\n\tstatus:\n\t\tnodeid:          1:\tlocalhost\n\t\tnodeid:          2:\tconnected\n${LOST}\n`,
  ],
  [
    "-s -n",
    `nodeid: 2 reachable
   LINK: 0 udp (10.0.0.1->10.0.0.2) enabled connected mtu: 1397
   LINK: 7 udp (10.7.0.1->10.7.0.2) enabled mtu: 1397

nodeid: 10 unreachable
   LINK: 0 udp (10.0.0.1->10.0.0.10) enabled mtu: 1397
   LINK: 7 udp (10.7.0.1->10.7.0.10) enabled mtu: 1397

`,
  ],
])("%s", async (line, text) => {
  expect(await runTool(tool, line, ring())).toEqual(
    fine(`Local node ID 1, transport knet\n${text}`),
  );
});

test.each([
  ["n31", {}],
  ["3", nodelist(2)],
])("members are shown only without a nodelist: %s", async (status, listed) => {
  const members = [1, 10, 2].flatMap((id) =>
    ["ip", "status"].map((key) => [`runtime.members.${id}.${key}`, "x"]),
  );
  const keys = { "totem.transport": "udp", ...Object.fromEntries(members), ...listed };
  expect(await runTool(tool, "-s -b -i 0", ring("ok", keys))).toEqual(
    fine(`Local node ID 1, transport udp\n${brief(0, status).replace("udp", "")}`),
  );
});

const RELOADING = "Reloading corosync.conf...\n";
const NO_RELOAD = "Could not reload configuration. Error CS_ERR_INVALID_PARAM";
const ENDING = "Shutting down corosync\n";
const KILL = { op: "kill-node", nodeId: 2, reason: "killed by administrator" };
const ASK = { op: "try-shutdown", flags: 0 };
const ADDRESSES = { op: "node-addresses", nodeId: 1 };

test.each([
  ["-R", "ok", fine(`${RELOADING}Done\n`), [{ op: "reload" }]],
  ["-R", "invalidParameter", failed(NO_RELOAD, RELOADING, 7), [{ op: "reload" }]],
  ["-L", "ok", fine(), [{ op: "reopen-logs" }]],
  ["-a 1 -k 2", "ok", fine("Killing node 2\n"), [KILL]],
  [
    "-k 2",
    "notExist",
    failed("Could not kill node (error = CS_ERR_NOT_EXIST)", "Killing node 2\n"),
    [KILL],
  ],
  ["-a 1", "ok", fine("10.0.0.1 10.7.0.1\n"), [ADDRESSES]],
  ["-a 1", "notExist", failed("Could not get node address for nodeid 1"), [ADDRESSES]],
  ["-H", "ok", fine(ENDING), [ASK]],
  ["-H --force", "ok", fine(ENDING), [{ ...ASK, flags: 1 }]],
  ["-H", "busy", failed("Could not shutdown (error = CS_ERR_BUSY)", ENDING), [ASK]],
  [
    "-H",
    "tryAgain",
    failed("Could not shutdown (error = CS_ERR_TRY_AGAIN)", ENDING),
    Array(11).fill(ASK),
  ],
  ["-H -h", "ok", fine(expect.stringContaining("--force")), []],
  ...["-k 0", "-a x -k 2"].map((line) => [
    line,
    "ok",
    failed("The nodeid was not valid, try a positive number"),
    [],
  ]),
])("%s, if corosync answers %s", async (line, result, ...expected) => {
  const services = ring(result);
  expect([await runTool(tool, line, services), services.requests]).toEqual(expected);
});

test.each([
  ["-s", "refused", "12"],
  ["-H", "again", "6"],
  ["-a 1", "timeout", "2"],
  ["-L", "denied", "CS_ERR_ACCESS"],
  ["-R", "closed", "CS_ERR_LIBRARY"],
])("%s reports the connection error %s as %s", async (line, code, text) => {
  const ipc = { connect: () => Promise.reject(new IpcError(code, "")) };
  expect(await runTool(tool, line, {}, { ipc })).toMatchObject({
    exit: 1,
    err: `Could not initialize corosync configuration API error ${text}\n`,
  });
});

test("other commands learn of each broken link, and that nothing is known without corosync", async () => {
  expect(await faultyLinks(memoryIpc(ring()))).toEqual([LOST, LOST.replace("10", " 2"), LOST]);
  expect(await faultyLinks(memoryIpc({}))).toBeUndefined();
  const cfg = () => ({ responses: [encodeCfgStatus("local", CsError.access)] });
  expect(await faultyLinks(memoryIpc({ ...ring(), cfg }))).toBeUndefined();
});

test.each([
  ["ok", undefined],
  ["invalidParameter", `corosync refuses the change: ${NO_RELOAD}`],
])("other commands learn of a reload that ends with %s", async (result, text) => {
  expect(await reloadRefusal(memoryIpc(ring(result)))).toBe(text);
});
