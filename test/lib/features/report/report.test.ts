/** What a report contains, and what it must never reveal. */
import { expect, test } from "bun:test";
import { parseReportTime } from "../../../../lib/base/time/report-time.ts";
import { logSlice } from "../../../../lib/features/report/command/log-slice.ts";
import { masker } from "../../../../lib/features/report/command/mask.ts";

const mask = masker(["pin"]);

test("secrets are masked in all formats of configurations and logs", () => {
  const texts = [
    '<nvpair id="f-instance_attributes-passwd" name="passwd" value="geheim"/>',
    '<nvpair value="geheim" name="ipmi_password" id="x"/>',
    "+ /cib/configuration/resources/primitive/nvpair[@id='f-instance_attributes-passwd']:  @value=geheim",
    `<change operation="modify" path="/cib/nvpair[@id='f-passwd']">
  <change-attr name="value" operation="set" value="geheim"/></change>`,
    "fence_ipmilan --password=geheim --ip=10.0.0.1",
    "fence_ipmilan --password geheim",
    "passwd='geheim' action=off",
    'access_key="geheim"',
    "\tkey: geheim",
    "totem.key (str) = geheim",
    "pin=a,geheim;geheim",
    "error: passwd=geheim",
    'do_token="geheim" apikey=geheim',
    '{"password": "geheim"}',
  ];
  expect(texts.map(mask).filter((text) => text.includes("geheim"))).toEqual([]);
});

test("a value that is known to be secret is masked wherever it occurs", () => {
  const text = "+ nvpair fake geheim$1\nfake=geheim$1 a\n";
  expect(masker([], ["geheim$1", "a"])(text)).toBe("+ nvpair fake ******\nfake=****** a\n");
});

test("everything else stays as it is", () => {
  const text =
    'stats.srp.mtt_rx_token (u32) = 12\n\ttoken: 3000\n<nvpair id=\'a\' name="ip" value="10.0.0.1"/>\nDec 22 13:05:00 n1 crmd: ok\n';
  expect(mask(text)).toBe(text);
});

test("a log is cut to the requested period; lines without a time belong to the one before", () => {
  const from = Date.UTC(2026, 0, 1, 0, 0, 0) / 1000;
  const log = [
    "Dec 31 23:59:59 old year",
    "Jan  1 00:00:01 first",
    "  more of the first",
    "2026-01-01T00:05:00.123+00:00 second",
    "Jan  1 02:00:00 too late",
    "  more of that",
  ].join("\n");
  expect(logSlice(log, { from, to: from + 3600, offset: 0 })).toBe(
    "Jan  1 00:00:01 first\n  more of the first\n2026-01-01T00:05:00.123+00:00 second\n",
  );
  const older = { from: from - 60, to: from + 1, offset: 0 };
  expect(logSlice(log, older)).toContain("old year");
});

test("times can be written in many ways", () => {
  const now = Date.UTC(2026, 11, 22, 16, 0, 0) / 1000;
  const at = (hour: number, minute = 0, day = 22) => Date.UTC(2026, 11, day, hour, minute) / 1000;
  const times: readonly [string, number][] = [
    ["now", now],
    ["13:05", at(13, 5)],
    ["2pm", at(14)],
    ["12am", at(0)],
    ["2026-12-20", at(0, 0, 20)],
    ["2026/12/20 12:30", at(12, 30, 20)],
    ["2026-12-20 7:05:00", at(7, 5, 20)],
    ["Dec 20 12:30", at(12, 30, 20)],
    ["Dec  5 12:30:00", at(12, 30, 5)],
    ["Dec 23 12:30", Date.UTC(2025, 11, 23, 12, 30) / 1000],
    ["3 hours ago", at(13)],
    ["1d", at(16, 0, 21)],
  ];
  for (const [text, epoch] of times)
    expect([text, parseReportTime(text, now, 0)]).toEqual([text, epoch]);
  expect(parseReportTime("13:05", now, 3600)).toBe(at(12, 5));
  for (const text of ["soon", "cts:12", "Foo 5 12:30", "2026-13-01", "25:00", "7"]) {
    expect(() => parseReportTime(text, now, 0)).toThrow("invalid time");
  }
});

test("a masked password leaves the end of its comment", () => {
  expect(mask('<primitive id="p"><!--# passwd=hunter2--></primitive>')).toBe(
    '<primitive id="p"><!--# passwd=******--></primitive>',
  );
});
