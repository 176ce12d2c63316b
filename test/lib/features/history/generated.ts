/** Generates the history of a busy year: changes, plans and their results, in files as a manager writes them. */
import { mapElements, withAttr } from "../../../../lib/base/xml/node.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { type CibDoc, cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import type { HistoryEntry } from "../../../../lib/pacemaker/history/record.ts";
import { recordedVersion } from "../../../../lib/pacemaker/history/versions.ts";

const MINUTE = 60_000;

/** A cluster of two nodes with this many web servers. */
function clusterOf(count: number): CibDoc {
  const web = (i: number) =>
    `<primitive id="web${i}" class="ocf" provider="heartbeat" type="apache">
      <instance_attributes id="web${i}-params"><nvpair id="web${i}-params-port" name="port" value="80"/></instance_attributes>
      <operations><op id="web${i}-monitor-10s" name="monitor" interval="10s" timeout="20s"/></operations></primitive>`;
  return cibDoc(
    parseXml(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"/></crm_config>
    <nodes><node id="1" uname="server6"/><node id="2" uname="server7"/></nodes>
    <resources>${Array.from({ length: count }, (_, i) => web(i)).join("")}</resources>
    <constraints/></configuration><status/></cib>`),
  );
}

/** Returns the next version, in which a server has another port. */
function withPort(doc: CibDoc, id: string, port: number): CibDoc {
  const root = mapElements(doc.root, (el) =>
    el.attrs.get("id") === `${id}-params-port` ? withAttr(el, "value", String(port)) : el,
  );
  return cibDoc(withAttr(root, "epoch", String(doc.version.epoch + 1)));
}

/** Returns the texts of the files, oldest first. @param end the time of the last entry */
export function generateHistory(
  entries: number,
  end: number,
  fileBytes = 4 * 1024 * 1024,
): readonly string[] {
  const files: string[] = [];
  let [lines, bytes] = [[] as string[], 0];
  let last: { readonly doc: CibDoc; readonly entry: HistoryEntry } | undefined;
  const write = (entry: HistoryEntry) => {
    const line = JSON.stringify(entry);
    lines.push(line);
    bytes += line.length + 1;
  };
  let doc = clusterOf(30);
  for (let i = 0; i < entries; i++) {
    if (bytes >= fileBytes) {
      files.push(`${lines.join("\n")}\n`);
      [lines, bytes] = [[], 0];
      if (last) write({ ...last.entry, ...recordedVersion(last.doc, undefined) } as HistoryEntry);
    }
    const common = { id: `1.8/1#${i}`, at: end - (entries - i) * MINUTE };
    const web = `web${i % 30}`;
    const number = Math.floor(i / 10);
    if (i % 10 === 0) {
      const next = i === 0 ? doc : withPort(doc, web, 1000 + i);
      const who = { version: "", user: "root", client: "cibadmin", node: "server6" };
      const entry: HistoryEntry = { kind: "configuration", ...who, ...common };
      write({ ...entry, ...recordedVersion(next, last?.doc) });
      last = { entry, doc: next };
      doc = next;
    } else if (i % 10 === 1) {
      const steps = [`Restart    ${web}     ( server7 )  due to resource definition change`];
      const plan = { node: "server6", number, cause: "Configuration change", steps };
      write({ kind: "plan", ...plan, input: `pe-input-${number % 4000}.bz2`, ...common });
    } else if (i % 10 === 9) {
      const ended = { node: "server6", number, isComplete: true, durationMs: 1200 };
      write({ kind: "plan-end", ...ended, ...common });
    } else {
      const operation = i % 2 === 0 ? "stop" : "start";
      const where = { node: "server7", resource: web, operation, intervalMs: 0 };
      const result = { rc: 0, expectedRc: 0, status: 0, execMs: 120 };
      write({ kind: "operation", ...where, ...result, ...common });
    }
  }
  return [...files, `${lines.join("\n")}\n`];
}
