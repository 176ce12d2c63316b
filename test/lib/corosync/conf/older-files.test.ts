/** Files of corosync 1 and 2, as tutorials show them. */
import { expect, test } from "bun:test";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { resolveNodes } from "../../../../lib/corosync/local-node.ts";
import { isWaiting, planReload } from "../../../../lib/corosync/reload.ts";
import { timersOf } from "../../../../lib/corosync/settings.ts";

const ring = (number, ...hosts) =>
  `interface {\nringnumber: ${number}\nbindnetaddr: 10.0.${number}.0\nmcastport: 5405
  ${hosts.map((host) => `member {\nmemberaddr: 10.0.${number}.${host}\n}\n`).join("")}}`;
const totem = (...lines) => `totem {\nversion: 2\n${lines.join("\n")}\n}\n`;
const nodelist = (more) =>
  `nodelist {\n${[1, 2].map((n) => `node {\nring0_addr: 10.0.0.${n}\n${more(n)}\n}\n`).join("")}}\n`;
const QUORUM = "quorum {\nprovider: corosync_votequorum\nexpected_votes: 2\n}\n";
const UDPU = "transport: udpu";
const TWO_LINKS = nodelist((n) => `nodeid: ${n}\nring1_addr: 10.0.1.${n}`);

const read = (text) => readConfig(text, "f").config;
const said = (text) =>
  readConfig(text, "f")
    .problems.map((one) => one.text)
    .join("\n");

test.each([
  ["secauth: on", "aes256 sha256"],
  ["secauth: off", "none none"],
  ["", "aes256 sha256"],
  ["crypto_cipher: aes128\ncrypto_hash: sha1", "aes128 sha1"],
  ["crypto_cipher: aes256", "aes256 sha256"],
  ["crypto_hash: sha1", "aes256 sha1"],
  ["crypto_cipher: none\ncrypto_hash: sha1", "none sha1"],
  ["crypto_cipher: 3des\ncrypto_hash: md5", "aes256 md5"],
  ["crypto_cipher: none", "none sha256"],
  ["crypto_cipher: none\ncrypto_hash: none", "none none"],
])("with multicast, %p means %s", (lines, expected) => {
  const { cipher, hash } = read(totem(lines, ring(0))).totem.encryption;
  expect(`${cipher} ${hash}`).toBe(expected);
});

const IDS = nodelist((n) => `nodeid: ${n}`);

// Whether corosync 3.1.7 starts with each kind of file was tried.
test.each([
  ["no nodelist", totem(ring(0)) + QUORUM, "on"],
  ["members", totem(UDPU, ring(0, 1, 2)), "on"],
  ["neither ids nor a transport", totem(ring(0)) + nodelist(() => ""), "on"],
  ["two rings on udpu", totem(UDPU, "rrp_mode: passive") + TWO_LINKS, "on"],
  ["udp without ids", totem("transport: udp", ring(0)) + nodelist(() => ""), undefined],
  ["udpu with old entries", totem(UDPU, "rrp_mode: none", "threads: 0") + IDS, undefined],
  ["two rings with ids and no transport", totem("rrp_mode: passive") + TWO_LINKS, undefined],
])("only a file that corosync 3 refuses encrypts by default: %s", (_what, text, expected) => {
  const { byDefault, hash } = read(text).totem.encryption;
  expect([byDefault, hash]).toEqual([expected, expected ? "sha256" : "none"]);
});

test("encrypted datagrams are no larger than plain ones", () => {
  const sizes = ["off", "on"].map(
    (one) => timersOf(read(totem(`secauth: ${one}`, ring(0)))).netMtu,
  );
  expect(sizes).toEqual([1500, 1404]);
});

test.each([
  ["votequorum without a nodelist", totem(ring(0)) + QUORUM, "udp"],
  ["a nodelist without ids", totem(ring(0)) + nodelist(() => ""), "udp"],
  ["a nodelist with ids, as ever", totem(ring(0)) + nodelist((n) => `nodeid: ${n}`), "knet"],
  ["members", totem(UDPU, ring(0, 1, 2)), "udpu"],
  ["rrp_mode with one ring", totem(UDPU, "rrp_mode: active", ring(0, 1, 2)), "udpu"],
  ["two rings of members", totem(UDPU, "rrp_mode: active", ring(0, 1, 2), ring(1, 1, 2)), "knet"],
  ["two rings in a nodelist", totem(UDPU, "rrp_mode: passive") + TWO_LINKS, "knet"],
  ["second addresses without rrp_mode, as ever", totem(UDPU) + TWO_LINKS, "udpu"],
])("the transport of %s", (_, text, transport) => {
  expect(read(text).totem.transport).toBe(transport);
});

test("members count only with udpu and without a nodelist", () => {
  expect(read(totem(UDPU, ring(0, 1, 2, 3))).nodes).toHaveLength(3);
  expect(read(totem(UDPU, ring(0, 1, 2, 3)) + TWO_LINKS).nodes).toHaveLength(2);
  expect(read(totem(ring(0, 1, 2))).nodes).toEqual([]);
  expect(said(totem(ring(0, 1, 2)))).toContain("member has no effect");
  expect(said(totem(UDPU, ring(0, 1, 1)))).toContain("memberaddr 10.0.0.1 is already used");
});

test("on two rings, an id does not depend on the order of the members", () => {
  const config = read(totem(UDPU, "rrp_mode: active", ring(0, 9, 4), ring(1, 9, 4)));
  const { nodes } = resolveNodes(config, (name) => name);
  expect(nodes.map(({ nodeId, links }) => `${nodeId} ${links[1]}`)).toEqual([
    "9 10.0.1.9",
    "4 10.0.1.4",
  ]);
  expect(config.totem.link_mode).toBe("active");
  const alike = resolveNodes(config, (name) => `10.${name.at(-1)}.0.1`);
  expect(alike.text).toContain("give no id of its own");
});

test("two rings without listed nodes get the lines that make them start", () => {
  const text = totem("secauth: on", "rrp_mode: passive", ring(0), ring(1));
  let host = 0;
  const lines = /nodelist \{.*\}/s.exec(said(text))[0];
  const filled = lines.replaceAll(/ADDRESS_ON_RING_(\d)/g, (_, n) => `10.0.${n}.${++host}`);
  expect(read(text)).toBeUndefined();
  expect(read(text + filled).nodes[1].links.slice(0, 2)).toEqual(["10.0.0.3", "10.0.1.4"]);
});

test("a reload changes the cipher of udp, but encryption begins only with a restart", () => {
  const [off, on, other] = ["secauth: off", "secauth: on", "crypto_cipher: aes128"].map((line) =>
    read(totem(line, ring(0))),
  );
  expect(planReload(on, other, 1).config.totem.encryption.cipher).toBe("aes128");
  const { config, waiting } = planReload(off, other, 1);
  expect(config.totem.encryption.cipher).toBe("none");
  expect(isWaiting("totem.crypto_cipher", waiting)).toBe(true);
});

test.each([
  ["expected_votes: 2", [1, 2], true],
  ["expected_votes: 1", [1, 2], true],
  ["expected_votes: 3", [1, 2], false],
  ["", [1, 2, 3], false],
  ["expected_votes: 1", [1, 2, 3], false],
])("with %p and the nodes %j, two_node counts: %p", (votes, hosts, counts) => {
  const text =
    totem(UDPU, ring(0, ...hosts)) + QUORUM.replace("expected_votes: 2", `${votes}\ntwo_node: 1`);
  expect([read(text).quorum.two_node, said(text).includes("two_node has no effect")]).toEqual([
    counts,
    !counts,
  ]);
});

test("a quorum section without a provider still counts votes", () => {
  expect(read(`${totem(ring(0))}quorum {\n# provider: corosync_votequorum\n}\n`).form).toBe(
    "legacy",
  );
  expect(read(`${totem(ring(0))}quorum {\nexpected_votes: 3\n}\n`).quorum.expected_votes).toBe(3);
});
