/** The commands of the README, and those that its reader types next in a checkout. */
import { afterAll, describe, expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { followText } from "../long/pages.ts";
import { followInCheckout } from "./checkout.ts";
import { examplesOf } from "./examples.ts";
import { Lab, ROOT, until, whyNot } from "./hosts.ts";

const skip = whyNot();
if (skip !== undefined) console.log(`e2e skipped: ${skip}`);

const readme = readFileSync(join(ROOT, "README.md"), "utf8");

/** A page whose first example is on a host needs a cluster, and has its test in long/. */
function beginsInCheckout(page: string): boolean {
  const [first] = examplesOf(readFileSync(join(ROOT, page), "utf8"));
  return first?.host === undefined && first?.command.startsWith("dist/quorate ") === true;
}

const pages = [...new Bun.Glob("docs/**/*.md").scanSync(ROOT)].filter(beginsInCheckout).sort();
const TOKEN = /\b(?:[\dA-Z]{4}-){3}[\dA-Z]{4}\b/;

/** These hosts have no systemd, and so no nginx. long/service.test.ts types the same commands on hosts that have both. */
const FOR_NGINX = / --(unit|check) \S+/g;

async function startByHand(lab: Lab): Promise<void> {
  const key = await lab.must("server6", "base64 -w0 /etc/corosync/authkey");
  const nodes = lab.hosts.map(
    (name, at) => `node {\nname: ${name}\nnodeid: ${at + 1}\nring0_addr: ${name}\n}`,
  );
  const script = `echo ${key.trim()} | base64 -d > /tmp/key && install -m 400 /tmp/key /etc/corosync/authkey
cat > /etc/corosync/corosync.conf <<END
totem {\nversion: 2\ncluster_name: web\nsecauth: on\n}
quorum {\nprovider: corosync_votequorum\n}
nodelist {\n${nodes.join("\n")}\n}
END
crm cluster start`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, script)));
  await lab.until("server6", "crm_mon -1 | grep 'Online.*6.*7.*8'");
}

test("the manual has pages to follow in a checkout", () => {
  expect(pages).toContain("docs/lab.md");
});

describe.skipIf(skip !== undefined)("a reader of the README", () => {
  let lab: Lab | undefined;
  afterAll(() => lab?.down());

  test("sees what it shows of the traditional tools", async () => {
    const section = readme.split("\n## ").find((text) => text.startsWith("The traditional tools"));
    const tools = examplesOf(section).map(({ command }) => command.split(" ")[0]);
    expect(new Set(tools)).toEqual(new Set(["corosync-keygen", "crm", "crm_verify", "crm_mon"]));
    const own = Lab.open(`screen${process.pid}`, "--bare");
    try {
      const events = { "the cluster starts with that key": () => startByHand(own) };
      await followText(section, { lab: own, facts: {} }, { events });
    } finally {
      own.down();
    }
  }, 300_000);

  test("gets three hosts whose address survives a power cut", async () => {
    const own = Lab.open(`readme${process.pid}`, "--bare");
    lab = own;
    const typed = examplesOf(readme.split("## Install it")[1]).filter(({ command }) =>
      command.startsWith("quorate "),
    );
    let token = "";
    for (const { host = "", command } of typed) {
      const printed = await own.must(host, command.replace(TOKEN, token).replace(FOR_NGINX, ""));
      token = TOKEN.exec(printed)?.[0] ?? token;
    }
    const [, address = ""] = /--address (\S+)/.exec(typed.at(-1)?.command ?? "") ?? [];
    const [first = "", ...others] = await own.holders(address);
    expect([own.hosts.includes(first), others]).toEqual([true, []]);
    await own.power("off", first);
    const holders = await until("another host has the address", 60_000, async () => {
      const now = await own.holders(address);
      return now.some((host) => host !== first) ? now : undefined;
    });
    expect(holders).toHaveLength(1);
  }, 300_000);

  test.each(pages)("sees what the examples of %s show", (page) => followInCheckout(page), 600_000);
});
