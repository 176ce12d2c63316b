import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { configurationMessages } from "../../../../lib/pacemaker/view/configuration-checks.ts";

test("a pattern that cannot be used is an error of crm_verify", () => {
  const root = parseXml(`<cib><configuration><constraints>
    <rsc_location id="good" rsc-pattern="!^db.*+" node="a" score="1"/>
    <rsc_location id="bad" rsc-pattern="!db(" node="a" score="1"/></constraints>
    <fencing-topology><fencing-level id="f" target-pattern="(?:n)" index="1" devices="d"/>
    </fencing-topology></configuration></cib>`);
  expect(configurationMessages(root, "current").map((m) => `${m.level}: ${m.text}`)).toEqual([
    "error: Ignoring constraint 'bad' because rsc-pattern has invalid value '!db('",
    "error: Ignoring fencing level 'f' because target-pattern has invalid value '(?:n)'",
  ]);
});
