import { expect, test } from "bun:test";
import { readEntry, timeOfEntry } from "../../../../lib/features/web/backend/log-lines.ts";
import { journalText, readJournal } from "../../../../lib/host/evidence/journal.ts";
import { zoneOffset } from "../../../../lib/runtime/zone.ts";

const AT = 1_800_000_000_000;
const entry = (fields: object): string =>
  JSON.stringify({ __REALTIME_TIMESTAMP: `${AT}000`, _HOSTNAME: "server7", ...fields });

test("the text of journal entries is a log from which time, writer and severity can be read", () => {
  const output = [
    entry({ SYSLOG_IDENTIFIER: "pacemakerd", _PID: "200", MESSAGE: "error: no quorum" }),
    entry({ _COMM: "sh", MESSAGE: [...Buffer.from("\x1b[31mred\x1b[0m")] }),
    entry({ _COMM: "sh", MESSAGE: "first\n2027-01-01T00:00:00+0000 server7 corosync: second" }),
    entry({ _COMM: "sh", MESSAGE: null }),
    '{"MESSAGE": "cut o',
  ].join("\n");
  const texts = readJournal(output).map((one) => journalText([one]));
  const second = "first\n    2027-01-01T00:00:00+0000 server7 corosync: second";
  expect(texts.map((text) => readEntry(text, timeOfEntry(text, AT, zoneOffset)))).toEqual([
    { at: AT, severity: "error", source: "pacemakerd", text: "no quorum" },
    { at: AT, severity: "info", source: "sh", text: "red" },
    { at: AT, severity: "info", source: "sh", text: second },
  ]);
});
