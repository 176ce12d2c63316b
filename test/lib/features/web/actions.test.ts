/** Which commands the page can run on the cluster. */
import { expect, test } from "bun:test";
import { findAction } from "../../../../lib/features/web/change/actions.ts";

test("the page runs commands as people type them, and its buttons name them", () => {
  const labelOf = (command: string) => findAction(command)?.label;
  expect(labelOf("crm resource stop db")).toBe("Stop db");
  expect(labelOf("crm resource move db server7")).toBe("Move db to server7");
  expect(labelOf("crm resource move db PT10M")).toBe("Move db away");
  expect(labelOf("crm resource maintenance db off")).toBe("End maintenance of db");
  expect(labelOf("crm resource cleanup db server8")).toBe("Clean up db");
  expect(labelOf("crm node standby server8 reboot")).toBe("Put server8 in standby");
  expect(findAction(" resource start web  mail")?.words).toEqual([
    ..."resource start web mail".split(" "),
  ]);
});

test("nothing else becomes a command: no options, no other levels, no shell", () => {
  const refused = [
    "crm configure filter 'rm -rf /'",
    "crm resource stop",
    "crm resource stop --force",
    "crm resource stop db; reboot",
    "crm resource stop $(reboot)",
    "crm resource stop db\ncorosync stop",
    "crm -F resource stop db",
    "crm node fence",
    "crm node fence server6 server7",
    "crm resource meta db set target-role 'a b'",
    "crm resource meta db show target-role",
    "crm cluster stop",
    "crm resource secret db show passwd",
    "",
  ];
  expect(refused.filter((command) => findAction(command) !== undefined)).toEqual([]);
});
