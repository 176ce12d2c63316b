/** The managers read what a lost node leaves alone from a part of the status. That must give the same as the whole. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { leftAloneIn, leftAloneOn } from "../../lib/pacemaker/status/left-alone.ts";
import { statusAt } from "../../lib/pacemaker/status/status.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { areCasesMissing, CASES, caseFile } from "./data.ts";

const NOW = 1_700_000_000;
/** With this, every running resource is in the result. */
const UNMANAGED = `<crm_config><cluster_property_set id="all" score="INFINITY">
  <nvpair id="all-unmanaged" name="maintenance-mode" value="true"/></cluster_property_set>`;

test.skipIf(areCasesMissing("what is left alone"))(
  "probes that have found nothing do not change what is left alone",
  () => {
    let listed = 0;
    for (const name of CASES) {
      const text = readFileSync(caseFile(name), "utf8");
      for (const xml of [text, text.replace("<crm_config>", UNMANAGED)]) {
        const root = parseXml(xml);
        const whole = leftAloneIn(statusAt(root, NOW));
        expect([name, leftAloneOn(cibDoc(root), [], NOW)]).toEqual([name, whole]);
        listed += [...whole.values()].flat().length;
      }
    }
    expect(listed).toBeGreaterThan(CASES.length);
  },
  COMPUTING_LIMIT_MS,
);
