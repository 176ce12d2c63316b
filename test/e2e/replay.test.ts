/** The report of `quorate rehearse` in a browser, as the compiled program writes it. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { THREE_NODES } from "../lib/features/rehearse/clusters.ts";
import { noBrowser, openBrowser } from "./browser.ts";
import { BINARY } from "./hosts.ts";

if (noBrowser !== undefined) console.log(`skipped: e2e/replay.test.ts: ${noBrowser}`);
setDefaultTimeout(180_000);

async function reportHtml(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-replay-"));
  const file = join(directory, "cluster.crm");
  writeFileSync(file, `${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=5s\n`);
  const options = ["--faults=power,service", "--minutes=1", "--output-as=html"];
  const html = await Bun.spawn([BINARY, "rehearse", "-x", file, ...options]).stdout.text();
  rmSync(directory, { recursive: true });
  return html;
}

describe.skipIf(noBrowser !== undefined)("the replay of a rehearsal", () => {
  let browser: Browser;
  let page: Page;
  const errors: Error[] = [];
  const count = (selector: string) => page.locator(`#replay ${selector}`).count();

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    page.on("pageerror", (error) => errors.push(error));
    await page.setContent(await reportHtml());
  });
  afterAll(() => browser.close());

  test("begins in the outage, and plays until the service is back", async () => {
    expect(await count("tr.down")).toBe(1);
    expect(await count("td.closed")).toBe(1);
    await page.getByRole("button", { name: "Play", exact: true }).click();
    await page.locator("#told .up.past").waitFor();
    await page.getByRole("button", { name: "Pause", exact: true }).click();
    expect(await count("tr.down")).toBe(0);
    expect(await count('[aria-label="started"]')).toBe(1);
    expect(errors).toEqual([]);
  });

  test("shows the case and the moment that are chosen", async () => {
    await page.locator(".cases button", { hasText: "web dies" }).click();
    expect(await page.locator("#title").textContent()).toContain("web dies");
    expect(await count("td.closed")).toBe(0);
    await page.getByRole("slider").press("End");
    expect(await count(".story li:not(.past)")).toBe(0);
    await page.getByRole("slider").press("Home");
    expect(await page.locator("#clock").textContent()).toBe("0.0 s");
    expect(await count(".story .up.past")).toBe(0);
    expect(errors).toEqual([]);
  });
});
