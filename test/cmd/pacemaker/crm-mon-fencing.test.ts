/** How much of the fencing history crm_mon shows: -m, --include, --exclude, on a cluster in memory. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import crmMon from "../../../cmd/pacemaker/crm_mon.ts";
import { attr } from "../../../lib/base/xml/node.ts";
import { parseOptions, withCommonOptions } from "../../../lib/cli/options.ts";
import { managerService, memoryIpc, memorySession } from "../../lib/client/memory-ipc.ts";
import { memoryFencer } from "../../lib/support/fencer.ts";

const path = join(import.meta.dir, "../../golden/crm_mon/walkthrough.xml");
const cib = readFileSync(path, "utf8").replace("classic openais (with plugin)", "corosync");

const services = {
  pacemakerd: managerService((request) => ({
    response: '<ack status="112"/>',
    events: [
      `<a reference="${attr(request, "reference")}"><crm_xml><ping_response
        crm_subsystem="pacemakerd" pacemakerd_state="running" crm-timestamp="9" result="ok"/></crm_xml></a>`,
    ],
  })),
  cib_ro: managerService((request) => ({
    response: `<cib-reply cib_callid="${attr(request, "cib_callid")}" cib_rc="0"><cib_calldata>${cib}</cib_calldata></cib-reply>`,
  })),
};

/** Returns the titles of the fencing sections with the number of their lines, or the number of events in XML. */
async function shown(...words: readonly string[]): Promise<string> {
  const session = memorySession(memoryIpc({ ...services, "stonith-ng": memoryFencer() }));
  const given = parseOptions(withCommonOptions(crmMon.options), ["-1", ...words]);
  const { exit, out = "" } = await crmMon.run(given, session);
  expect(exit).toBe(0);
  const sections = out.split("\n\n").filter((text) => /^[\w ]*Fencing/.test(text));
  const counts = sections.map(
    (text) => `${text.split(" ")[0]} ${text.trim().split("\n").length - 1}`,
  );
  const events = out.match(/<fence_event /g)?.length;
  return events === undefined ? counts.join(", ") : String(events);
}

test("-m selects how much is shown", async () => {
  expect(await shown()).toBe("Failed 3, Pending 1");
  expect(await shown("-m1")).toBe("Failed 3, Pending 1");
  expect(await shown("-m0")).toBe("");
  expect(await shown("-m0", "--include=fencing")).toBe("");
  for (const level of ["-m", "-m2", "-m3", "--fence-history=3"]) {
    expect(await shown(level)).toBe("Failed 3, Fencing 5");
  }
  await expect(shown("-m4")).rejects.toMatchObject({ exit: 64 });
});

test("--include and --exclude select sections", async () => {
  expect(await shown("--include=fencing")).toBe("Failed 3, Fencing 5");
  expect(await shown("-m3", "--exclude=fencing")).toBe("");
  expect(await shown("--exclude=fencing-failed")).toBe("Pending 1");
  expect(await shown("-m3", "--exclude=fencing-pending")).toBe("Failed 3, Fencing 4");
  expect(await shown("--exclude=all", "--include=fencing-succeeded")).toBe("Fencing 4");
});

test("XML contains the whole history", async () => {
  expect(await shown("--output-as=xml")).toBe("8");
  expect(await shown("--output-as=xml", "-m0")).toBe("");
});
