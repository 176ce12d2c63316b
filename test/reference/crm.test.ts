/** The reference cases that our crm shell must match, and lists of those that it does not. */
import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { type CrmCase, type CrmData, playCase, readCases, usableCases } from "./crm-runner.ts";
import { DATA } from "./data.ts";

const FOLDER = `${DATA}/crm`;

const BLOCKED = "Differs: a line that fails blocks the commit of its script";

/** Scripts with a wrong line, of which both versions of crmsh commit the rest. */
const BLOCKED_SCRIPTS: Readonly<Record<string, string>> = {
  "commit-bad-arg": BLOCKED,
  "error-then-ok": BLOCKED,
  "group-dup-member": BLOCKED,
  "group-missing-member": "Differs: a script commits no group that lacks a member",
  "location-same-id-twice": `${BLOCKED}; two different objects have one id`,
  "modgroup-bad-sub": BLOCKED,
  "modgroup-not-group": BLOCKED,
  "monitor-cmd-bad-role": BLOCKED,
  "prim-dup-id-across-types": `${BLOCKED}; an object of another kind has the id`,
};

/** Cases of crmsh 1.2.6 that differ, with the reason. Only a deliberate difference may be added. */
const DIFFERING: Readonly<Record<string, string>> = {
  ...BLOCKED_SCRIPTS,
  "acl-delete": `${BLOCKED}; the schema has no acl_target`,
  "acl-target-multi": `${BLOCKED}; the schema has no acl_target`,
  "clone-implicit": `${BLOCKED}; the schema needs the word params`,
  "tag-constraint": `${BLOCKED}; the schema has no tag`,
  "lifetime-move": "an end relative to the time of the run",
  "rsc-move-lifetime": "an end relative to the time of the run",
  "prim-ambiguous-provider": "only our own agents here: one provider has Stateful",
  "prim-params-embedded-dq": "Differs: a value with quotes is not shown as XML",
  "prim-params-unicode": "Differs: words can say letters outside ASCII",
  "order-zero":
    "Differs: a deprecated score does not keep a commit back (the walkthrough's mandatory:)",
  "order-score":
    "Differs: a deprecated score does not keep a commit back (the walkthrough's mandatory:)",
  "argv-order":
    "Differs: a deprecated score does not keep a commit back (the walkthrough's mandatory:)",
  "xml-quoted-loc": "Differs: the quoted form works",
  "abbreviated-level": "as in crmsh 4.4.1: levels can be abbreviated",
};

/** Cases of crmsh 4.4.1 that differ, with the reason. */
const DIFFERING_NEW: Readonly<Record<string, string>> = {
  ...BLOCKED_SCRIPTS,
  "bundle-bad-prim": BLOCKED,
  "tag-missing-ref": "Differs: a script commits no tag that names a missing object",
  "prim-ambiguous-provider": "only our own agents here: one provider has Stateful",
  "acl-user-role": "Differs: old configurations say user; it becomes what the schema has for it",
  "rename-with-refs": "Differs: tags follow a new name too",
  "schema-change": "the schema is changed by upgrade only",
  "graph-dot": "Differs: the graph is written as text, no viewer is needed",
  "argv-opt": "the switch -o comes later",
  "argv-bad-option": "Differs: unknown switches are refused",
  "rsc-failcount-show": "Differs: fail counts are read from a file too",
  "rsc-move-nonode": "Differs: without a node the resource leaves where it is",
  "node-online": "Differs: written to a file too",
  "seed-standby-show": "Differs: written to a file too",
};

/** QUORATE_SHOW=1 prints what differs. */
const SHOW = process.env["QUORATE_SHOW"] !== undefined;

async function failing(
  data: CrmData,
  cases: readonly CrmCase[],
  what: "show" | "exit",
): Promise<readonly string[]> {
  const names: string[] = [];
  for (const c of cases) {
    const found = await playCase(data, c, what);
    if (found !== "") names.push(c.name);
    if (found !== "" && SHOW) console.log(found);
  }
  console.log(`crm: ${cases.length - names.length} of ${cases.length} reference cases`);
  return names;
}

if (!existsSync(`${FOLDER}/batch-golden-1.2.6.json`)) {
  console.log(`skipped: the cases in ${FOLDER}, which are not published`);
  test.skip("the shell matches its reference cases", () => {});
} else {
  test(
    "the CIB and the output of show are those of crmsh 1.2.6",
    async () => {
      const old = readCases(`${FOLDER}/batch-golden-1.2.6.json`);
      const names = await failing(old, usableCases(old), "show");
      expect(names.toSorted()).toEqual(Object.keys(DIFFERING).toSorted());
    },
    COMPUTING_LIMIT_MS,
  );

  test(
    "the CIB and the exit code are those of crmsh 4.4.1",
    async () => {
      const data = readCases(`${FOLDER}/batch-golden.json`);
      const names = await failing(data, usableCases(data), "exit");
      expect(names.toSorted()).toEqual(Object.keys(DIFFERING_NEW).toSorted());
    },
    COMPUTING_LIMIT_MS,
  );
}
