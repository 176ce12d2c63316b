/** docs/reference/limits.md states the limits that the code has. */

import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { inputs, limitText } from "../../../lib/base/input-kinds.ts";
import { limits } from "../../../lib/base/limits.ts";
import { INFINITY } from "../../../lib/base/score.ts";
import { LINKS } from "../../../lib/corosync/conf/nodes.ts";
import { MAX_SLOTS, NAME_FIELD_BYTES } from "../../../lib/sbd/disk.ts";
import { CPG_NAME_MAX } from "../../../lib/wire/fields.ts";
import { CMAP_NAME_MAX } from "../../../lib/wire/ipc/services-cmap.ts";
import { MOST_SERVICE_ITEMS } from "../../../lib/wire/service-facts.ts";

const count = (number: number) => number.toLocaleString("en-US");

/** The rows of the tables in their order, each with words from its first column. */
const rows = [
  ["a CIB or other XML", limitText(inputs.xml.maxBytes)],
  ["bzip2", limitText(inputs.packedXml.maxBytes)],
  ["a script", limitText(inputs.text.maxBytes)],
  ["filter", limitText(limits.programOutputBytes)],
  ["corosync.conf", limitText(inputs.corosyncConf.maxBytes)],
  ["settings", limitText(inputs.settings.maxBytes)],
  ["ring, at least", limitText(limits.ringKeyMinimumBytes)],
  ["ring, at most", limitText(inputs.ringKey.maxBytes)],
  ["remote nodes", limitText(limits.remoteKeyBytes)],
  ["a secret", limitText(inputs.value.maxBytes)],
  ["a log", limitText(inputs.other.maxBytes)],
  ["nodes in a ring", count(limits.ringMembers)],
  ["links", count(LINKS.length)],
  ["running cluster", limitText(limits.xmlDocumentBytes)],
  ["instances of a clone", count(limits.cloneInstances)],
  ["for each node", count(limits.cloneInstancesPerNode)],
  ["replicas of a bundle", count(limits.bundleReplicas)],
  ["addresses, units or checks of one service", count(MOST_SERVICE_ITEMS)],
  ["chains of colocations", count(limits.colocationChains)],
  ["levels", count(limits.xmlDepth)],
  ["XPath", limitText(limits.xpathBytes)],
  ["a score", count(INFINITY)],
  ["nodes on a disk", count(MAX_SLOTS)],
  ["name of a node", limitText(NAME_FIELD_BYTES - 1)],
  ["cmap", limitText(CMAP_NAME_MAX)],
  ["CPG", limitText(CPG_NAME_MAX)],
  ["cpg_zcb_alloc", String(limits.cpgBuffers)],
  ["exit reason", `${limits.exitReasonCharacters} characters`],
  ["a message", limitText(limits.ringMessageBytes)],
  ["clients", count(limits.ipcClientsPerService)],
] as const;

test("every limit in the guide is that of the code", () => {
  const page = readFileSync(`${import.meta.dir}/../../../docs/reference/limits.md`, "utf8");
  const tables = page.match(/(?<=\| limit \|\n\|---\|---\|\n)(\|.*\n)+/g) ?? [];
  const stated = [...tables.join("").matchAll(/^\| (.*) \| (.*) \|$/gm)];
  expect(stated.map(([, what, limit]) => [what, limit])).toEqual(
    rows.map(([words, limit]) => [expect.stringContaining(words), limit]),
  );
});
