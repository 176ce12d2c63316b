/** The exit codes of crm_diff, crm_rule and crm_verify, on which scripts rely. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost } from "../effects.ts";

const doc = cluster(`nodes a
  primitive db Dummy
  location past db rule 1: date lt 2019-01-01
  location now db rule 1: date gt 2019-01-01
  location both db rule 1: date gt 2019-01-01 and date lt 2030-01-01
  location daily db rule 1: date spec hours=9
  location year db rule 1: date spec years=2020
  location plain db rule 1: defined x`);
const EPOCHS = `-O '<cib epoch="1"/>' -N '<cib epoch="2"/>'`;

test.each([
  ["crm_rule -c -r past-rule -r now-rule", 110],
  ["crm_rule -c -r past-rule -r typo", 105],
  ["crm_rule -c -r past", 105],
  ["crm_rule -c -r now-rule -d 2018-01-01", 111],
  ["crm_rule -c -r now-rule -d never", 65],
  ["crm_rule -c -r year-rule", 0],
  ["crm_rule -c -r both-rule", 3],
  ["crm_rule -c -r daily-rule", 3],
  ["crm_rule -c -r plain-rule", 3],
  ["crm_rule -c", 64],
  [`crm_diff ${EPOCHS}`, 1],
  [`crm_diff ${EPOCHS} -u`, 0],
  [`crm_diff ${EPOCHS} -u -c`, 64],
  ["crm_diff -o /cib -n /cib", 0],
  ["crm_diff -o /cib", 64],
  ["crm_diff -O <a/> -N <b/>", 65],
  ["crm_verify -L -S /copy; crm_diff -o /cib -n /copy", 0],
  ["crm_verify -X <a/>", 78],
  ["crm_attribute -n batch-limit -v many; crm_verify -L -q", 78],
])("%s exits with %i", async (line, code) => {
  expect((await new FileHost(doc).type(line)).exit ?? 0).toBe(code);
});

test.each<[string, string[]]>([
  ["", ["<version"]],
  ["-c", ["digest=", "<version"]],
  ["-u", null],
])("crm_diff %s writes a patch that applies, with %j", async (option, parts) => {
  const host = new FileHost(doc);
  host.files.set("/old", host.files.get("/cib"));
  const { out } = await host.type(`crm_standby -N a -v on; crm_diff -o /old -n /cib ${option}`);
  expect<string[]>(out.match(/digest=|<version/g)).toEqual(parts);
  host.files.set("/patch", out);
  host.files.set("/new", (await host.type("crm_diff -o /old -p /patch")).out);
  expect(await host.type("crm_diff -u -o /new -n /cib")).toEqual({});
});
