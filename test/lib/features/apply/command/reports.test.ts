/** What `quorate apply` reads and reports, and what it does about changes of others (docs/reference/configuration.md). */
import { expect, test } from "bun:test";
import { withAttr } from "../../../../../lib/base/xml/node.ts";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import { withMeta } from "../../../../../lib/crm/edit.ts";
import { applyFile } from "../../../../../lib/features/apply/command/apply.ts";
import { cibDoc, sectionOf } from "../../../../../lib/pacemaker/cib/document.ts";
import { MemoryHost } from "../../../support/memory-session.ts";
import { ScriptedHost } from "../../join/scripted-host.ts";

const [DB, WEB] = ["db", "web"].map((id) => `primitive ${id} ocf:pacemaker:Dummy`);
const fileOf = (...lines: string[]) => ["property stonith-enabled=false", ...lines].join("\n");
const xmlOf = ({ doc }: ScriptedHost) => writeXml(sectionOf(doc.root, "configuration"));
const ARGS = { _: ["-"], timeout: "1s", yes: true };

async function report(host: MemoryHost, stdin: string) {
  host.stdin = stdin;
  return JSON.parse((await applyFile({ ...ARGS, outputAs: "json" }, host.session("apply"))).out);
}

test("XML can be a whole CIB or its configuration", async () => {
  const host = new ScriptedHost("a", DB);
  for (const text of [writeXml(host.doc.root), `\n${xmlOf(host)}`]) {
    expect(await report(host, text)).toMatchObject({
      changed: false,
      diff: [],
      status: { code: 0, errors: [] },
    });
  }
});

test("JSON has the errors with their lines, and nothing else is printed", async () => {
  const host = new ScriptedHost("a", DB);
  expect(await report(host, fileOf("primitiv db"))).toMatchObject({
    warnings: [],
    status: {
      code: 2,
      errors: [expect.stringMatching(/^line 2: /), "- has errors; nothing was changed"],
    },
  });
  expect(host.printed).toBe("");
});

test("a cluster that does not answer is not reported as a difference", async () => {
  expect(await report(new MemoryHost(), fileOf(DB))).toMatchObject({
    changed: false,
    status: { code: 102 },
  });
});

test("in a file, a resource leaves without a stop and without quorum", async () => {
  const host = new ScriptedHost("a", `${DB}; ${WEB}; run db a; no-quorum`);
  host.env.CIB_file = "/cib.xml";
  host.files.set("/cib.xml", writeXml(host.doc.root));
  expect(await report(host, fileOf(WEB))).toMatchObject({ changed: true, status: { code: 0 } });
  expect(host.files.get("/cib.xml")).not.toContain('<primitive id="db"');
});

test.each([
  ["the plan is shown", "primitive", "priority", 103],
  ["the stop hangs", "Stopping", "is-managed", 124],
  ["the stop hangs", "Stopping", "maintenance", 124],
])("what somebody sets while %s stays: %s, %s", async (_, word, name, exit) => {
  const host = Object.assign(new ScriptedHost("a", `${DB}; ${WEB}; run db a`), {
    stdin: fileOf(WEB),
  });
  const print = (text: string): void => {
    if (text.includes(word))
      host.doc = cibDoc(
        withAttr(
          withMeta(host.doc.root, ["db"], name, () => "0"),
          "epoch",
          "99",
        ),
      );
  };
  expect(await applyFile(ARGS, { ...host.session(), print })).toEqual({ exit });
  expect(xmlOf(host)).toContain(`name="${name}" value="0"`);
  expect(xmlOf(host)).not.toContain("target-role");
});
