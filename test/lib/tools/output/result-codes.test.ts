/** crm_error explains a number as the kind of code that is asked for. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost, printed, type Row } from "../effects.ts";

test.each<Row>([
  ["-X 105 124", printed("No such object", "Timeout occurred")],
  ["-X -n 105", printed("CRM_EX_NOSUCH - No such object")],
  ["2", printed("No such file or directory")],
  ["-X", { out: expect.stringMatching(/^ {4}0: OK\n/) }],
  ["-l 2", { out: expect.stringMatching(/^ {4}0: OK\n/) }],
  ["2x", { exit: 64, err: "'2x' is not a number" }],
])("%s", async (words, effects) => {
  expect(await new FileHost(cluster("nodes a")).type(`crm_error ${words}`)).toEqual(effects);
});
