/** What a host answers to `quorate service add`. The hardware address is made up, since no machine here has InfiniBand. */
import { expect, spyOn, test } from "bun:test";
import { serviceFacts } from "../../../lib/host/service-facts.ts";
import * as files from "../../../lib/runtime/ffi/file.ts";
import { isMissing } from "../../missing.ts";

test.skipIf(isMissing("ip", "the facts of a host's interfaces")).each([
  [20, ["ib0"]],
  [6, undefined],
  [0, undefined],
])("with a hardware address of %i bytes, InfiniBand is %p", async (bytes, infiniBand) => {
  const address = Buffer.from(`${Array(bytes).fill("02").join(":")}\n`);
  using _sysfs = spyOn(files, "readFileBytes").mockImplementation((path) =>
    bytes > 0 && path === "/sys/class/net/ib0/address" ? address : undefined,
  );
  const facts = await serviceFacts({ units: [], addresses: [], nic: "ib0" });
  expect(facts.infiniBand).toEqual(infiniBand);
});
