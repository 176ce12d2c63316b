/** Planted passwords and awkward text appear in no output, and masked text loses nothing when it comes back. */

import { describe, expect, test } from "bun:test";
import crm from "../../../cmd/crm/crm.ts";
import cibadmin from "../../../cmd/pacemaker/cibadmin.ts";
import history from "../../../cmd/quorate/history.ts";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import { maskTree, secretsOfTree } from "../../../lib/base/xml/secrets.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { erase } from "../../../lib/crm/edit.ts";
import { loadEditedText, loadText } from "../../../lib/crm/load.ts";
import { listObjects } from "../../../lib/crm/objects.ts";
import { restoreSecrets, unmasked } from "../../../lib/crm/secrets.ts";
import { reportedHistory } from "../../../lib/features/report/command/history.ts";
import { masker } from "../../../lib/features/report/command/mask.ts";
import { presentText } from "../../../lib/features/web/backend/edited-configuration.ts";
import { type CibDoc, cibDoc } from "../../../lib/pacemaker/cib/document.ts";
import { maskedLines } from "../../../lib/pacemaker/history/masking.ts";
import {
  change,
  entriesFrom,
  operation,
  primitive,
  version,
} from "../pacemaker/history/entries.ts";
import { MemoryHost } from "../support/memory-session.ts";
import { LEAK, PLANTED, planted } from "../support/planted.ts";

const SEEDS = Array.from({ length: 8 }, (_, at) => at + 1);
const FILE = "/var/lib/pacemaker/history/000001.jsonl";

function docOf(epoch: number, seed: number): CibDoc {
  const { resources, attributes, alerts } = planted(seed);
  const text = writeXml(version(epoch, resources, attributes).root);
  return cibDoc(parseXml(text.replace("<constraints/>", () => `<constraints/>${alerts}`)));
}

/** A host whose CIB is a file, and whose history has three versions. */
function hostOf(seed: number): MemoryHost {
  const host = new MemoryHost();
  const [empty, first, second] = [version(1, ""), docOf(2, seed), docOf(3, seed + 100)];
  const reason = `postgres://app:${PLANTED}@db refuses\n03:00:00 \x1b[2J`;
  const facts = [change(empty), change(first, empty), change(second, first)];
  const entries = entriesFrom(host.nowMs - 9000, ...facts, operation({ rc: 1, reason }));
  host.files.set(FILE, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
  host.files.set("/cib.xml", writeXml(second.root));
  host.env["CIB_file"] = "/cib.xml";
  return host;
}

const secretsOf = (host: MemoryHost) => secretsOfTree(parseXml(host.files.get("/cib.xml") ?? ""));

describe.each(SEEDS)("seed %d", (seed) => {
  test("the history shows neither", async () => {
    const host = hostOf(seed);
    const commands = [
      "log",
      "show 0.2",
      "show 0.3 --xml",
      "diff 0.1",
      "diff 0.2 0.3",
      "diff 0.2 -w",
    ];
    for (const command of [...commands, "diff 0.1 0.2 -w", "restore 0.2 --exact"]) {
      const { exit, out, err } = await host.run(history, ...command.split(" "));
      expect([command, exit, LEAK.exec(out + err)?.[0]]).toEqual([command, 0, undefined]);
      expect(out).toContain("******");
    }
    for (const format of ["json", "raw"]) {
      expect((await host.run(history, `--output-as=${format}`)).out).not.toContain(PLANTED);
    }
  });

  test("a report has no password, and its documents can be read", async () => {
    const host = hostOf(seed);
    const [cib = "", lines = ""] = ["/cib.xml", FILE].map((path) => host.files.get(path));
    expect(masker()(cib)).toBe(writeXml(maskTree(parseXml(cib))));
    expect(reportedHistory(lines, masker())).toBe(maskedLines(lines, new Set()));
    const shown = await host.run(history, "show", "0.3", "--xml");
    host.files.set(FILE, maskedLines(lines, new Set()));
    expect(await host.run(history, "show", "0.3", "--xml")).toEqual(shown);
  });

  test("the text of the web UI has no password, and gives each one back to its place", () => {
    const doc = docOf(1, seed);
    const text = presentText(doc);
    expect(text).not.toContain(PLANTED);
    const edited = text.replaceAll("@db/shop", "@replica/shop");
    const { root, messages } = loadEditedText(doc.root, listObjects(doc.root), edited, () => []);
    expect(messages).toEqual([]);
    expect(writeXml(root)).toBe(writeXml(doc.root).replaceAll("@db/shop", "@replica/shop"));
  });

  test("what crm saves or shows, and what the history shows, can be loaded again", async () => {
    const host = hostOf(seed);
    const before = host.files.get("/cib.xml");
    await host.run(crm, "configure", "save", "/saved");
    await host.run(crm, "configure", "save", "obscure:passw*", "/shown");
    expect(host.files.get("/shown")).toContain("******");
    host.files.set("/xml", (await host.run(history, "show", "0.3", "--xml")).out);
    host.files.set("/told", (await host.run(history, "show", "0.3")).out);
    for (const words of ["replace /saved", "update /shown", "push /told", "xml replace /xml"]) {
      const { exit } = await host.run(crm, "configure", "load", ...words.split(" "));
      expect([words, exit, host.files.get("/cib.xml")]).toEqual([words, 0, before]);
    }
    // After "replace", the sets have other ids.
    const root = parseXml(before ?? "");
    const anew = loadText(erase(root, false), host.files.get("/told") ?? "", () => [], true).root;
    expect(secretsOfTree(restoreSecrets(root, anew))).toEqual(secretsOfTree(root));
  });
});

test("masks that stand for nothing are refused, even with force", async () => {
  const host = hostOf(1);
  const secrets = secretsOf(host);
  const masked = writeXml(maskTree(docOf(4, 1).root));
  expect(await host.run(cibadmin, "--replace", "--xml-text", masked)).toMatchObject({
    err: expect.stringContaining("has asterisks in place of a secret"),
  });
  for (const parameter of ["db_pass=******", "url=postgres://app:******@db/x"]) {
    await host.run(
      crm,
      "-F",
      "configure",
      "primitive",
      "other",
      "ocf:test:Chatty",
      "params",
      parameter,
    );
    expect(host.files.get("/cib.xml")).not.toContain("******");
  }
  expect(secretsOf(host)).toEqual(secrets);
});

test("a mask that is stored already blocks no other change", async () => {
  const host = hostOf(1);
  host.files.set("/cib.xml", writeXml(maskTree(docOf(3, 1).root)));
  const text = writeXml(maskTree(docOf(4, 2).root));
  expect((await host.run(cibadmin, "--replace", "--xml-text", text)).exit).toBe(0);
});

test("a masked history reverts no change of a secret, and restores the rest", async () => {
  const host = hostOf(1);
  const secrets = secretsOf(host);
  host.files.set(FILE, maskedLines(host.files.get(FILE) ?? "", new Set()));
  expect((await host.run(history, "revert", "0.3")).err).toContain("has secrets that are masked");
  expect((await host.run(history, "restore", "0.2")).exit).toBe(0);
  expect((await host.run(history, "restore", "0.2", "--exact")).err).toContain("asterisks");
  expect(secretsOf(host)).toEqual(secrets);
});

test("only root gets the secrets, with a flag", async () => {
  const host = hostOf(1);
  for (const words of ["show 0.2", "diff 0.2", "diff 0.2 -w", "--output-as=raw"]) {
    expect((await host.run(history, ...words.split(" "), "--show-secrets")).out).toContain(PLANTED);
  }
  const session = host.session("history");
  host.session = () => ({ ...session, user: { uid: 799, gid: 799, name: "hacluster" } });
  expect(await host.run(history, "show", "0.2", "--show-secrets")).toMatchObject({
    exit: 4,
    out: "",
  });
});

test("a value that was stashed later is secret, whatever its name", async () => {
  const host = new MemoryHost();
  const docs = ["1", PLANTED, "lrm://"].map((value, at) =>
    version(at + 1, primitive("web", 80).replace('value="80"', `value="${value}"`)),
  );
  const entries = entriesFrom(
    host.nowMs - 9000,
    ...docs.map((doc, at) => change(doc, docs[at - 1])),
  );
  host.files.set(FILE, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
  host.files.set("/cib.xml", writeXml(docs[2]!.root));
  host.env["CIB_file"] = "/cib.xml";
  const commands = [
    "log",
    "--output-as=raw",
    "show 0.2",
    "show 0.2 --xml",
    "diff 0.2",
    "diff 0.2 -w",
  ];
  for (const command of [...commands, "restore 0.2 --with secrets"]) {
    const { out } = await host.run(history, ...command.split(" "));
    expect([command, out.includes("port"), out.includes(PLANTED)]).toEqual([command, true, false]);
  }
  expect(host.files.get("/cib.xml")).toContain(PLANTED);
});

test.each([
  ["https://host:8443/sesame", "https://host:8443/%"],
  ["https://anna:pw@10.0.0.1/hooks/sesame", "https://anna:%@10.0.0.1/hooks/%"],
  ["https://anna:pw@host/a@b/sesame", "https://anna:%@b/%"],
  // Release 0.4.0 has exported these.
  ["https://host/v1/spaces/A?key=sesame", "https://host/v1/spaces/A?key=%"],
  ["https://hooks.slack.com/services/T/B/sesame", "https://hooks.slack.com/services/%"],
])("the recipient %s comes back from %s, also with the mask of a version", (url, form) => {
  for (const mask of ["******", "******@0.3"])
    expect(unmasked("recipient", form.replaceAll("%", mask), url, mask)).toBe(url);
});
