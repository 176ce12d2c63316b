/** What `quorate check` says about nodes that it cannot reach: they may be running behind a firewall. */
import { expect, test } from "bun:test";
import { findings } from "../../../lib/findings/findings.ts";
import { remedyLines } from "../../../lib/findings/text.ts";
import { CONF, factsWith, type Hosts, MONITOR } from "./sound-cluster.ts";

const find = (id: string, lines: readonly string[], hosts: Hosts = {}) =>
  findings(factsWith(lines, hosts)).find((finding) => finding.id === id);
const withConf = (configuration: string): Hosts => ({
  a: { configuration },
  b: { configuration },
  c: { configuration },
});

test("a node that is offline and a lost quorum name the port of each link", () => {
  expect(find("node-offline", ["state c offline"])?.why).toEndWith("UDP ports 5405 and 5406.");
  expect(find("no-quorum", ["no-quorum"])?.why).toEndWith("UDP ports 5405 and 5406.");
});

test("the port is the one in corosync.conf", () => {
  const single = CONF.replaceAll(/ *ring1_addr.*\n/g, "");
  const conf = single.replace("totem {", "totem {\ninterface {\nmcastport: 6000\n}");
  expect(find("node-offline", ["state c offline"], withConf(conf))?.why).toEndWith(
    "UDP port 6000.",
  );
});

test("a link that is down names its own port", () => {
  const ring = { notInUse: [], brokenLinks: [{ nodeId: 2, link: 1 }] };
  expect(find("link-down", [], { a: { ring } })?.why).toEndWith("UDP port 5406.");
});

test("a part without quorum does not claim to know what the others run", () => {
  const lines = ["no-quorum", `primitive S ocf:pacemaker:Dummy ${MONITOR}`, "state c unclean"];
  expect(find("not-running", lines)?.what).toBe("S is not running in this part of the cluster");
  expect(find("node-unclean", lines)?.remedies[0]?.danger).toContain("c may be healthy");
});

test("another key is named as a cause, if the ring has one", () => {
  const hint = /"did not match our key" in crm corosync log.*authkey differs/;
  expect(find("node-offline", ["state c offline"])?.why).toMatch(hint);
  expect(find("no-quorum", ["no-quorum"])?.why).toMatch(hint);
  const plain = withConf(CONF.replaceAll(/.*(crypto_|secauth).*\n/g, ""));
  expect(find("node-offline", ["state c offline"], plain)?.why).toContain(
    "there, check the network",
  );
});

test("without quorum, the others are started first, and the votes are lowered last", () => {
  const found = find("no-quorum", ["no-quorum", "state c unclean"]);
  expect(remedyLines(found!)).toEqual([
    "[c]# crm cluster start",
    expect.stringMatching(/^Danger: .* sure that c is off: .* run twice/),
    "# stonith_admin --confirm c",
    expect.stringMatching(/^Danger: .* all other nodes are off, and stay off: .* run twice/),
    "# corosync-quorumtool -e 2",
  ]);
});

test("a lost node is shown with its services, and can be confirmed as off", () => {
  const found = find("node-unclean", ["run R b", "state b unclean"]);
  expect(found?.why).toEndWith("Last seen there, and possibly down: R.");
  expect(remedyLines(found!).slice(-2)).toEqual([
    expect.stringMatching(
      /^Danger: only if b cannot be fenced, and only if you are sure that b is off/,
    ),
    "# stonith_admin --confirm b",
  ]);
});

test("a node that is still online cannot be confirmed as off", () => {
  const found = find("node-unclean", ["op R_stop_0@a=1"]);
  expect(found?.remedies.map(({ words }) => words.join(" "))).toEqual(["crm node fence a"]);
});
