/** The forms in which iso8601 prints times. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost, printed, type Row } from "../effects.ts";

const host = new FileHost(cluster("nodes a"));
const DATE = "-d '2024-02-28 02:00:00 +02:00'";

test.each<Row>([
  ["--epoch", printed("Current date/time: 1600000000")],
  [DATE, printed("Date: 2024-02-28 00:00:00Z")],
  [`${DATE} --ordinal`, printed("Date: 2024-059 00:00:00Z")],
  [`${DATE} --week`, printed("Date: 2024-W09-3 00:00:00Z")],
  [`${DATE} --epoch --now`, printed("Current date/time: 1600000000", "Date: 1709078400")],
  [`${DATE} --seconds`, printed("Date: 63844675200")],
  [`${DATE} --epoch -E 5`, { exit: 1, out: "Date: 1709078400" }],
  [
    `${DATE} -D P2D -E '2024-03-01 00:00:00Z'`,
    { out: expect.stringMatching(/ 2 days\s+Duration ends at: 2024-03-01 02:00:00 \+02:00$/) },
  ],
  ["-p P1D/2024-03-01T00:00:00Z", printed("Period: 2024-02-29 00:00:00Z to 2024-03-01 00:00:00Z")],
  ["-d 2023-02-29", { exit: 2, err: expect.stringContaining("Invalid date/time specified") }],
])("%s", async (words, effects) => {
  expect(await host.type(`iso8601 ${words}`)).toEqual(effects);
});
