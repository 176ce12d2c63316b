/** What the controller writes into the configuration before a plan. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../../lib/base/xml/parse.ts";
import { cibDoc, withSection } from "../../../../../lib/pacemaker/cib/document.ts";
import { emptyCib } from "../../../../../lib/pacemaker/cib/empty.ts";
import { Lone } from "../lone.ts";

const watchdogSet = (id: string, value: boolean): string =>
  `<cluster_property_set id="${id}"><nvpair id="${id}-have-watchdog" name="have-watchdog" value="${value}"/></cluster_property_set>`;

test("the value that counts is corrected, although an earlier set has the right one", () => {
  const sets = watchdogSet("old", false) + watchdogSet("cib-bootstrap-options", true);
  const root = withSection(emptyCib({ epoch: 1 }).root, "crm_config", () =>
    parseXml(`<crm_config>${sets}</crm_config>`),
  );
  const stored = {
    cib: cibDoc(root),
    quorateSeq: 0,
    quoratePosition: 0,
    withoutQuorum: "",
    promised: 0,
    backupSequence: 0,
  };
  const lone = new Lone({ stored }).join();
  expect(lone.core.replica.context.options.text("have-watchdog")).toBe("false");
});

test("no plan is made until the entries are delivered", () => {
  const lone = new Lone();
  lone.swallows = (kind) => kind === "request";
  lone.join().wait(1000);
  expect(lone.effects.filter(({ kind }) => kind === "compute")).toEqual([]);
});
