/** Helper processes that hang, end or report a problem never block the one that asks them. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { Helper } from "../../../../lib/sbd/system/helper.ts";

const folder = join(import.meta.dir, "../../../../lib/sbd/system/");

/** Returns a helper that answers with the length of a text, and refuses an empty one. */
function counter(): Helper<string, number> {
  const program = `
    import { CrmError } from "${folder}../../base/error.ts";
    import { serveRequests } from "${folder}helper.ts";
    await serveRequests((text) => {
      if (text === "") throw new CrmError("nothing to count");
      return text.length;
    });`;
  return new Helper([process.execPath, "-e", program]);
}

test("requests are answered one after the other", async () => {
  const helper = counter();
  const answers = ["a", "bb", "ccc"].map((text) => helper.ask(text, 10_000));
  expect(await Promise.all(answers)).toEqual([1, 2, 3]);
  await expect(helper.ask("", 10_000)).rejects.toThrow("nothing to count");
  helper.close();
});

test("a helper that hangs is given up after the time limit, and killed", async () => {
  const helper = new Helper<string, number>(["sleep", "1000"]);
  expect(helper.isRunning).toBe(true);
  await expect(helper.ask("a", 200)).rejects.toThrow("no answer within 0.2 s");
  while (helper.isRunning) await Bun.sleep(5);
});

test("a helper that has ended is reported at once", async () => {
  const helper = new Helper<string, number>(["true"]);
  await expect(helper.ask("a", 10_000)).rejects.toThrow("its helper process has ended");
  expect(helper.isRunning).toBe(false);
});
