/** A comment in each object changes nothing that is read from the scheduler's inputs. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { toolbox } from "../../cmd/applets.ts";
import {
  COMMENT,
  element,
  mapElements,
  withChildren,
  type XmlElement,
} from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { withObjectComments } from "../../lib/pacemaker/cib/comments.ts";
import { cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { schedule } from "../../lib/pacemaker/scheduler/schedule.ts";
import { NOW, planOf } from "../lib/pacemaker/scheduler/support.ts";
import { MemoryHost } from "../lib/support/memory-session.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { areCasesMissing, CASES, caseFile } from "./data.ts";

const NOTE = element(COMMENT, {}, [], "# a note");
const commented = (root: XmlElement) =>
  withObjectComments(mapElements(root, (el) => withChildren(el, [NOTE, ...el.children])));

async function readingsOf(root: XmlElement, isChecked: boolean): Promise<string> {
  const host = new MemoryHost();
  host.files.set("/cib.xml", writeXml(root));
  host.env.OCF_ROOT = "/nonexistent";
  const check =
    isChecked && (await host.run(await toolbox.load("check"), "--xml-file", "/cib.xml"));
  return JSON.stringify([planOf(schedule(cibDoc(root), NOW)), check]);
}

test.skipIf(areCasesMissing("comments in the reference configurations"))(
  "the plan and the findings are the same",
  async () => {
    const differing = [];
    for (const [at, name] of CASES.entries()) {
      const root = parseXml(readFileSync(caseFile(name), "utf8"), name);
      // A check takes ten times as long as a plan.
      const read = (one: XmlElement) => readingsOf(one, at % 16 === 0);
      if ((await read(root)) !== (await read(commented(root)))) differing.push(name);
    }
    expect(differing).toEqual([]);
  },
  COMPUTING_LIMIT_MS,
);
