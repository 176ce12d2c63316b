/** lib/crm/SHELL.md "Checks before a commit": each finding, beside the nearest case that is right. */
import { expect, test } from "bun:test";
import { fencingGaps } from "../../../../lib/crm/checks/fencing-gaps.ts";
import { statusAt } from "../../../../lib/pacemaker/status/status.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { typed } from "./typed.ts";

const doc = cluster(`nodes a b
  attr a rack=1
  primitive db Dummy
  primitive web Dummy
  primitive power stonith:fence_x
  group site web
  tag t db
  rsc_template full IPaddr params ip=1`);
const IP = "primitive x IPaddr params ip=1";

test.each([
  "primitive x @full",
  "rsc_template x IPaddr",
  "primitive x IPaddr params $id-ref=full-instance_attributes",
  "primitive x lsb:httpd params any=1",
  `${IP} trace_ra=1`,
  `${IP} op start interval=0s timeout=20`,
  `${IP} meta stateless=true op stop timeout=1s on-fail=ignore`,
  "primitive x Dummy op any interval=0",
  "primitive x Dummy meta priority=#default",
  "location x t 1: A",
  "location x db rule 1: rack eq c",
  "rsc_ticket x T: db loss-policy=stop",
  "group x db meta ordered=true",
  "clone x site meta promotable=true promoted-max=1 clone-max=2",
  "rsc_defaults clone-max=1",
  "op_defaults timeout=5s",
  "fencing_topology A: power attr:rack=1 power pattern:^B power",
])("%s is right", async (line) => {
  expect(await typed(doc, `configure ${line}`)).toEqual({ changes: [expect.any(String)] });
});

test.each([
  [`${IP} priority=1`, "ERROR: x: parameter priority does not exist"],
  [`${IP} pcmk_x=1`, "ERROR: x: parameter pcmk_x does not exist"],
  ["rsc_template x IPaddr params other=1", "ERROR: x: parameter other does not exist"],
  [
    `${IP} op start timeout=19s`,
    "WARNING: x: specified timeout 19s for start is smaller than the advised 20s",
  ],
  [`${IP} op start interval=5`, "WARNING: x: Specified interval for start is 5, it must be 0"],
  [`${IP} op stop interval=5`, "WARNING: x: Specified interval for stop is 5, it must be 0"],
  [
    `${IP} op monitor interval=5 role=Promoted`,
    "WARNING: x: action monitor_Promoted not advertised in meta-data, it may not be supported by the RA",
  ],
  ["colocation x inf: db typo", "ERROR: x: resource typo does not exist"],
  ["order x Mandatory: typo db", "ERROR: x: resource typo does not exist"],
  ["order x Mandatory: db site typo", "ERROR: x: resource typo does not exist"],
  ["order x Mandatory: db web", "WARNING: x: web is in the group site; use the group instead"],
  ["location x db 1: c", "WARNING: x: referenced node c does not exist"],
  ["location x db rule 1: #uname eq c", "WARNING: x: referenced node c does not exist"],
  [
    "location x db rule 1: date lt 2023-02-30",
    "WARNING: x: 2023-02-30 is not a valid date, so this condition is never met",
  ],
  [
    "location x db rule 1: date gt 2023-02-30",
    "WARNING: x: 2023-02-30 is not a valid date, so this condition is never met",
  ],
  [
    "rsc_ticket x T: db loss-policy=fence",
    "ERROR: x: loss-policy=fence needs fencing, which is disabled (stonith-enabled)",
  ],
  ["group x db meta clone-max=1", "WARNING: x: clone-max has no effect on this kind of object"],
  [
    "primitive x Dummy meta promotable=true",
    "WARNING: x: promotable has no effect on this kind of object",
  ],
  [
    "clone x db meta priority=high",
    "WARNING: x: priority cannot be high; expected a number or INFINITY",
  ],
  [
    "rsc_defaults $id=x priority=high",
    "WARNING: x: priority cannot be high; expected a number or INFINITY",
  ],
  [
    "op_defaults $id=x interval=long",
    "WARNING: x: interval cannot be long; expected a time such as 20s or 5min",
  ],
  [
    "fencing_topology attr:rack=2 power",
    "WARNING: fencing_topology: no node has the attribute rack=2",
  ],
  [
    "fencing_topology a: power,db b: db",
    "WARNING: fencing_topology: resource db not a stonith resource",
  ],
])("%s is reported", async (line, finding) => {
  const { err, changes } = await typed(doc, `configure ${line}`);
  expect([err?.replace(/\n.*nothing was committed.*/, ""), changes === undefined]).toEqual([
    finding,
    finding.startsWith("ERROR"),
  ]);
});

test.each([
  ["op_defaults $id=x timeout=long", "x: timeout cannot be long"],
  ["op_defaults $id=x timeout=PT2M", "x: timeout cannot be PT2M"],
  ["primitive x Dummy op start timeout=long", "x: start: timeout cannot be long"],
  ["primitive x Dummy op start op_meta timeout=long", "x: start: timeout cannot be long"],
  ["primitive x Dummy meta remote-connect-timeout=1d", "x: remote-connect-timeout cannot be 1d"],
  ["primitive x Dummy meta stop-wait=PT5S", "x: stop-wait cannot be PT5S"],
  ["alert x /bin/true meta timeout=long", "x: timeout cannot be long"],
  ["property $id=x stonith-watchdog-timeout=on", "x: stonith-watchdog-timeout cannot be on"],
])("%s is committed with a warning", async (line, text) => {
  expect(await typed(doc, `configure ${line}`)).toEqual({
    err: `WARNING: ${text}; expected a time such as 20s or 5min`,
    changes: expect.anything(),
  });
});

test.each([
  "op_defaults timeout=90",
  "op_defaults timeout=2min",
  "property stonith-watchdog-timeout=-1",
])("%s is a valid timeout", async (line) =>
  expect((await typed(doc, `configure ${line}`)).err).toBeUndefined(),
);

const DEVICE = "primitive p stonith:fence_x";

test.each([
  [`${DEVICE} params pcmk_host_list=A,b pcmk_host_map=c:1`, ""],
  [`${DEVICE} params pcmk_host_map=a:1;c:2`, "uncovered B"],
  [`${DEVICE} params pcmk_host_list=a pcmk_host_check=none`, ""],
  ["rsc_template t stonith:fence_x params pcmk_host_list=a,b\nprimitive p @t", "uncovered c"],
  [`${DEVICE}\nlocation l p -inf: B\nlocation m p -inf: c`, "banned a"],
  [`${DEVICE}\nlocation l p -inf: B\nlocation m p -5: c`, "banned a"],
  [`${DEVICE}\nprimitive q stonith:fence_x\nlocation l p -inf: B\nlocation m p -inf: c`, ""],
  [`${DEVICE}\nlocation l p rule -inf: #uname ne a`, "banned a"],
  [`${DEVICE} params pcmk_reboot_action=status`, "unusable a,unusable B,unusable c"],
  [
    `${DEVICE}\nprimitive q stonith:fence_x params pcmk_host_list=c\nfencing_topology a: p,q`,
    "unusable a",
  ],
  [
    `${DEVICE}\nprimitive q stonith:fence_x\nfencing_topology a: p,q\nlocation l q rule -inf: #uname ne a`,
    "banned a",
  ],
  [`${DEVICE}\nlocation l p rule -inf: not_defined pingd\ntransient a pingd=1`, "banned a"],
  [
    `${DEVICE}\nlocation l p rule -inf: not_defined pingd\ntransient a pingd=1\nstate c offline`,
    "",
  ],
  ["primitive db Dummy\nset stonith-watchdog-timeout=-1", ""],
  ["primitive db Dummy\nset stonith-watchdog-timeout=0s", "no-device"],
])("%j leaves the gaps %j", (lines, gaps) => {
  const { root } = cluster(`nodes a B c\nset stonith-enabled=true\n${lines}`);
  expect(
    fencingGaps(statusAt(root, 1_800_000_000))
      .map((gap) => ("node" in gap ? `${gap.kind} ${gap.node}` : gap.kind))
      .join(),
  ).toBe(gaps);
});
