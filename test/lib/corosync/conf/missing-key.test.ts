import { expect, test } from "bun:test";
import { keyNeedOf, missingKeyText } from "../../../../lib/corosync/conf/missing-key.ts";

const advice = (nodes, files) =>
  missingKeyText(
    "/key",
    keyNeedOf({ nodes, system: { state_dir: "/state" } }, () => files),
  );

test("a host that has been in a ring with others is never told to make a key", () => {
  expect(advice([{}, {}], ["ringid_2"])).not.toContain("corosync-keygen");
  expect(advice([{}, {}], [])).toMatch(/copy it from another node.* if none has a key yet/);
  expect(advice([{}], ["ringid_1"])).toEndWith("create it with corosync-keygen");
});
