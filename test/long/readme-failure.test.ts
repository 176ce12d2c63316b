/** The README's failure, typed on the cluster that its commands install, with Debian's nginx. */
import { afterAll, expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { examplesOf } from "../e2e/examples.ts";
import { BINARY, Lab, ROOT, whyNotAsRoot } from "../e2e/hosts.ts";
import { systemWithServices } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";
import { followText } from "./pages.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]);
if (skip !== undefined) console.log(`the README's failure is skipped: ${skip}`);

const TOKEN = /\b(?:[\dA-Z]{4}-){3}[\dA-Z]{4}\b/;
const sections = readFileSync(join(ROOT, "README.md"), "utf8").split("\n## ");
const section = (title: string) => sections.find((text) => text.startsWith(title));

let lab: Lab | undefined;
afterAll(() => lab?.down());

test.skipIf(skip !== undefined)(
  "the check names the line in nginx's configuration, and the service has moved",
  async () => {
    lab = Lab.open(
      `failure${process.pid}`,
      "3",
      "--root",
      systemWithServices(),
      "--bind",
      dirname(BINARY),
    );
    for (const host of lab.hosts) {
      await lab.until(host, "systemctl is-active multi-user.target");
      await lab.must(host, `${BINARY} install --systemd; systemctl disable --now nginx`);
    }
    let token = "";
    for (const { host, command } of examplesOf(section("Install it"))) {
      if (!command.startsWith("quorate ")) continue;
      token =
        TOKEN.exec(await lab.must(host, command.replace(TOKEN, token), 200_000))?.[0] ?? token;
    }
    await followText(section("When something fails"), { lab, facts: {} }, {});
    expect(await lab.holders("172.25.12.200")).toEqual(["server7"]);
  },
  1_200_000,
);
