/** Differences of configurations as people read them. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import {
  configurationDifference,
  lineDifference,
  wordDifference,
} from "../../../lib/crm/difference.ts";

test("as many lines as possible are the same", () => {
  expect(lineDifference("a\nb \\\nc", "b\nx\nc")).toEqual(["-a", " b", "+x", " c"]);
  expect(lineDifference(undefined, "a")).toEqual(["+a"]);
  expect(lineDifference("a", undefined)).toEqual(["-a"]);
});

test("words that differ are in brackets, several in a row together", () => {
  expect(wordDifference([" a", '-port="80" x', '+port="81" x'])).toEqual([
    " a",
    ' port=[-"80"-]{+"81"+} x',
  ]);
  expect(wordDifference(["+ip=1 nic=2", " a", "-b", "-c"])).toEqual([
    " {+ip=1 nic=2+}",
    " a",
    " [-b",
    " c-]",
  ]);
});

test("only objects that differ are shown, each with all its lines", () => {
  const cib = (resources: string) =>
    parseXml(
      `<cib validate-with="pacemaker-3.9"><configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/></configuration></cib>`,
    );
  const dummy = (id: string) => `<primitive id="${id}" class="lsb" type="httpd"/>`;
  const [before, after] = [cib(dummy("a") + dummy("b")), cib(dummy("b") + dummy("c"))];
  expect(configurationDifference(before, after)).toEqual([
    "-primitive a lsb:httpd",
    "+primitive c lsb:httpd",
  ]);
  expect(configurationDifference(before, before)).toEqual([]);
});

test("long texts are compared, but texts that have little in common count as replaced", () => {
  const lines = Array.from({ length: 100_000 }, (_, i) => `line ${i}`);
  const changed = (other: readonly string[]) =>
    lineDifference(lines.join("\n"), other.join("\n")).filter((line) => line[0] !== " ");
  expect(changed(lines.with(70_000, "new"))).toEqual(["-line 70000", "+new"]);
  expect(changed([...lines.slice(0, 50_000), "new"])).toHaveLength(200_000 - 49_999);
});
