/** Everything that the replaced packages have or need is there under its name, is needed by our package too, or is listed as missing. */
import { expect, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { toolbox } from "../../cmd/applets.ts";
import { installSteps } from "../../lib/features/install/layout.ts";
import { packageSteps } from "../../lib/features/install/package/contents.ts";
import { debianControl } from "../../lib/features/install/package/debian.ts";
import { AGENT_FOLDER, AGENT_STORE } from "../../lib/features/install/package/shared-agents.ts";
import { completionFiles } from "../../lib/manual/completion.ts";
import { missing, missingTable } from "./missing.ts";
import { recordedOriginals, stemOf } from "./originals.ts";

const tools = toolbox.linked;
const common = { tools, binary: "/built", documents: completionFiles(tools) };
const installations = {
  debian: packageSteps({ ...common, format: "debian" }),
  rpm: packageSteps({ ...common, format: "rpm" }),
  archive: installSteps({ ...common, prefix: "/usr/local", root: "", init: "both" }),
};

/** systemd and bash look in the administrator's folders too, and Debian's scripts link the stored agents. */
const asInPackages = (path: string) =>
  path
    .replace(AGENT_STORE, AGENT_FOLDER)
    .replace(/^\/etc\/systemd\//, "/usr/lib/systemd/")
    .replace("/usr/local/share/", "/usr/share/");

const originals = recordedOriginals();
const isPath = (name: string) => name.startsWith("/");

test.each(["debian", "rpm", "archive"] as const)("%s lacks exactly the listed files", (format) => {
  const steps = installations[format];
  const ours = new Set(steps.flatMap((step) => ("path" in step ? asInPackages(step.path) : [])));
  const listed = missing.flatMap(({ names, onlyIn }) =>
    onlyIn?.includes(format) === false ? [] : names.filter(isPath),
  );
  expect(originals.filter((name) => isPath(name) && !ours.has(name))).toEqual(listed.sort());
});

test("the Debian package needs or provides what the originals need, except for what is listed", () => {
  const facts = { version: "1", maintainer: "", time: new Date(0), hostCheck: "" };
  const fields = debianControl(facts, "amd64", 1).matchAll(
    /(?:Depends|Recommends|Provides): (.*)/g,
  );
  const entries = [...fields].flatMap(([, list = ""]) => list.split(", "));
  const ours = new Set(entries.map((entry) => stemOf(entry.split(" ")[0]!)));
  const listed = missing.flatMap(({ names }) => names.filter((name) => !isPath(name)));
  expect(originals.filter((name) => !isPath(name) && !ours.has(name))).toEqual(listed.sort());
});

test("docs/reference/packages.md has the table of what is missing; UPDATE=1 writes it", () => {
  const page = new URL("../../docs/reference/packages.md", import.meta.url);
  const table = /^\| missing \| instead \|\n(\|.*\n)+/m;
  if (process.env["UPDATE"] === "1") {
    writeFileSync(page, readFileSync(page, "utf8").replace(table, missingTable));
  }
  expect(table.exec(readFileSync(page, "utf8"))?.[0]).toBe(missingTable());
});
