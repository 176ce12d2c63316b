/** Every screen stays readable with 16 nodes, 300 resources and names of 40 characters. `SCREENSHOTS=DIRECTORY` keeps a picture of each. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import type { Browser, Page } from "playwright-core";
import { faultsOf, noBrowser, openBrowser } from "../e2e/browser.ts";
import { GROUPS, MACHINES, membersOf, NODES, serveLargeCluster } from "./web-large-cluster.ts";

if (noBrowser !== undefined) console.log(`the large web UI skipped: ${noBrowser}`);
setDefaultTimeout(240_000);

const [NODE = "", GROUP = "", MACHINE = ""] = [NODES[0], GROUPS[1], MACHINES[0]];

/** Returns the elements whose text is cut off, runs into a neighbour, or can only be read by scrolling sideways. */
const UNREADABLE = `[document.documentElement, ...document.querySelectorAll("main *")]
  .filter((el) => el.clientWidth > 1 && el.scrollWidth > el.clientWidth + 1)
  .filter((el) => el === document.documentElement || /\\S{30}/.test(el.innerText ?? "") && !el.querySelector("table, section, div, li"))
  .filter((el) => !el.matches("select, .editor textarea") && !el.closest(".unseen, .c"))
  .slice(0, 5)
  .map((el) => el.tagName + "." + el.className + " is " + el.scrollWidth + " wide in " + el.clientWidth + ": " + el.innerText.slice(0, 50))`;

interface Screen {
  readonly name: string;
  readonly path: string;
  /** A text that appears last. */
  readonly last: string | RegExp;
  /** A button to press before that. */
  readonly button?: string;
}

const screens: readonly Screen[] = [
  { name: "now", path: "/", last: MACHINE },
  { name: "why-list", path: "/why", last: MACHINE },
  { name: "why", path: `/why/${MACHINE}`, last: "How it is configured" },
  { name: "stop", path: `/why/${GROUPS[0]}`, button: "Stop …", last: "Cancel" },
  { name: "change", path: "/change", button: "Set fencing levels", last: "Node to fence" },
  {
    name: "plan",
    path: `/change?do=${encodeURIComponent(`crm configure location away ${GROUPS[0]} -inf: ${NODE}`)}`,
    last: /resources stay as they are$/,
  },
  { name: "history", path: "/history", last: "Node names" },
  { name: "what-if", path: `/what-if?dead=${NODES[2]}`, last: "What the cluster would do" },
  { name: "nodes", path: `/nodes/${NODE}`, button: "Fence …", last: "Cancel" },
  { name: "cluster", path: "/cluster", last: "This site has it" },
  { name: "log", path: "/log", last: /^Result of start/ },
];

describe.skipIf(noBrowser !== undefined)("the web UI of a large cluster", () => {
  let server: ReturnType<typeof serveLargeCluster>;
  let browser: Browser;
  let page: Page;

  const press = (name: string) => page.getByRole("button", { name }).click();
  const names = () => page.locator("table.board tbody th a").allInnerTexts();

  /** Returns what is wrong with the screen at this width. */
  async function faultsAt(name: string, width: number): Promise<readonly string[]> {
    await page.setViewportSize({ width, height: 900 });
    // Tables are laid out again after they have measured their room.
    await page.evaluate(
      "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
    );
    const directory = process.env["SCREENSHOTS"];
    if (directory !== undefined) {
      const clip = { x: 0, y: 0, width, height: width > 1000 ? 1500 : 2400 };
      await page.screenshot({ path: `${directory}/${name}-${width}.png`, fullPage: true, clip });
    }
    return (await page.evaluate<string[]>(UNREADABLE)).map((fault) => `${width}: ${fault}`);
  }

  beforeAll(async () => {
    server = serveLargeCluster();
    browser = await openBrowser();
    page = await browser.newPage({ baseURL: server.url.href });
    page.setDefaultTimeout(120_000);
  });
  afterAll(async () => {
    await browser?.close();
    await server?.stop(true);
  });

  test.each([...screens])(
    "$name has whole names at any width, and no serious fault",
    async (screen) => {
      await page.setViewportSize({ width: 1440, height: 900 });
      await page.goto(screen.path);
      if (screen.button !== undefined) await press(screen.button);
      await page.getByText(screen.last).first().waitFor();
      const faults: string[] = [];
      for (const width of [1440, 1024, 768, 390])
        faults.push(...(await faultsAt(screen.name, width)));
      expect([...faults, ...(await faultsOf(page))]).toEqual([]);
    },
  );

  test("the board has a filter, and a folded group still shows its failure", async () => {
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.goto("/");
    await page.getByRole("link", { name: MACHINE }).waitFor();
    expect(await page.getByRole("columnheader").count()).toBe(NODES.length + 2);
    expect((await names()).length).toBe(300 + GROUPS.length);
    await press("Collapse groups");
    const row = page.getByRole("row", { name: new RegExp(`^${GROUP}`) });
    await row.getByText("Failed").waitFor({ state: "attached" });
    expect((await names()).length).toBe(300 - 2 * GROUPS.length);
    expect(await faultsAt("now-folded", 1440)).toEqual([]);
    await press(`Members of ${GROUP}`);
    expect(await names()).toEqual(expect.arrayContaining([...membersOf(GROUP)]));
    await page.getByRole("searchbox", { name: "Filter" }).fill("VOLUMES 00002");
    await page.getByRole("link", { name: MACHINE }).waitFor({ state: "detached" });
    expect(await names()).toEqual([GROUP, membersOf(GROUP)[1] ?? ""]);
  });

  test("the history has a filter", async () => {
    await page.goto("/history");
    await page.getByRole("searchbox", { name: "Filter" }).fill(MACHINE);
    await page.getByRole("button", { name: GROUP }).waitFor({ state: "detached" });
    expect(await page.locator(".lanes h2 button").allInnerTexts()).toEqual([MACHINE]);
  });

  test("a phone shows a column for each of three nodes", async () => {
    const small = serveLargeCluster(["server6", "server7", "server8"]);
    await page.goto(small.url.href);
    await page.getByRole("link", { name: MACHINE }).waitFor();
    const faults = [...(await faultsAt("now-three", 1440)), ...(await faultsAt("now-three", 390))];
    const heads = await page.locator("table.board thead a").allInnerTexts();
    await small.stop(true);
    expect([faults, heads]).toEqual([[], ["server6", "server7", "server8"]]);
  });
});
