/**
 * How long each screen of the web UI takes with 100 services: `npm run bench screens [groups] [mixed]`. On a loaded machine, the processor
 * time is what counts.
 */
import { loadavg } from "node:os";
import type { Browser, Page } from "playwright-core";
import { inTime } from "../../lib/runtime/clock.ts";
import { LabPage, openBrowser } from "../e2e/browser.ts";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { Lab } from "../e2e/hosts.ts";
import { LAB, requirePackages } from "../packages.ts";
import { useOf } from "./pages.ts";

const SERVICES = 100;
const LIMIT_MS = 120_000;

/** The first screen has this before its forecasts. */
const BOARD = /^s99$/;

/** By path, a text from each answer of the server that the screen needs. */
const SCREENS: Readonly<Record<string, readonly RegExp[]>> = {
  "/": [/^Failover$/],
  "/why": [/^s99$/],
  "/why/s1": [/^What would change/],
  "/history": [/As a table/],
  "/what-if?dead=server7": [/^What the cluster would do/],
  "/nodes": [/The standbys have not been checked/],
  "/cluster": [/is not in maintenance/, /^There is no order or colocation|^s99$/],
  "/change": [/See what happens/],
  "/log": [/^The log of all/, /Result of/],
};

const primitive = (id: string, service: string): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=600s meta quorate-service=${service}`;

function group(name: string): readonly string[] {
  const parts = [`${name}-address`, `${name}-unit`];
  return [...parts.map((id) => primitive(id, name)), `group ${name} ${parts.join(" ")}`];
}

/** Of ten services, one is a clone and seven are groups. Two are primitives that depend on the clone, on a group and on each other. */
function mixedService(at: number): readonly string[] {
  const name = `s${at}`;
  const first = at - (at % 10);
  const after = (other: number): string =>
    `order ${name}-after-s${other} Mandatory: s${other} ${name}`;
  const beside = (other: number): string =>
    `colocation ${name}-with-s${other} inf: ${name} s${other}`;
  if (at === first)
    return [primitive(`${name}-unit`, name), `clone ${name} ${name}-unit meta interleave=true`];
  if (at === first + 1) return [...group(name), after(first), beside(first)];
  if (at === first + 2) return [...group(name), `location ${name}-home ${name} 100: server7`];
  if (at < first + 8) return group(name);
  const needed = at === first + 8 ? first + 1 : at - 1;
  return [primitive(name, name), after(needed), beside(needed)];
}

interface Input {
  readonly nodes: number;
  /** Returns the lines of crm for a service. */
  readonly service: (at: number) => readonly string[];
}

export const PARTS: Readonly<Record<string, Input>> = {
  groups: { nodes: 3, service: (at) => group(`s${at}`) },
  mixed: { nodes: 5, service: mixedService },
};

/**
 * Runs in the page, and resolves once it has drawn all these texts. Playwright's own search would add its time to the screen's, since it
 * loads a large script into the page, and runs on the page's thread.
 */
function drawn(sources: readonly string[]): Promise<void> {
  const isShown = (source: string): boolean => {
    const pattern = RegExp(source);
    const texts = document.createTreeWalker(document, NodeFilter.SHOW_TEXT);
    for (let text = texts.nextNode(); text !== null; text = texts.nextNode())
      if (pattern.test(text.nodeValue ?? "") && text.parentElement?.checkVisibility()) return true;
    return false;
  };
  return new Promise((resolve) => {
    const look = (): void => {
      if (!sources.every(isShown)) return;
      changes.disconnect();
      // A timer of a frame's callback fires when that frame has been painted.
      requestAnimationFrame(() => setTimeout(resolve));
    };
    const changes = new MutationObserver(look);
    changes.observe(document, { subtree: true, childList: true, characterData: true });
    look();
  });
}

/** Loads the page anew, and prints how long it takes until the screen is whole. */
async function visit(lab: Lab, page: Page, address: string, path: string): Promise<void> {
  const server = async (): Promise<number> =>
    (await useOf(lab, "server6")).reduce((sum, { seconds }) => sum + seconds, 0);
  const tools = await page.context().newCDPSession(page);
  await tools.send("Performance.enable", { timeDomain: "threadTicks" });
  const [before, begun] = [await server(), performance.now()];
  await page.goto(address + path);
  const timeOf = async (wanted: readonly RegExp[] = []): Promise<string> => {
    const texts = JSON.stringify(wanted.map(({ source }) => source));
    const question = { expression: `(${drawn})(${texts})`, awaitPromise: true };
    const seen = await inTime(tools.send("Runtime.evaluate", question), LIMIT_MS);
    if (seen === undefined || seen.exceptionDetails)
      throw new Error(`${path} does not show ${texts}`);
    return `${(performance.now() - begun).toFixed(0)} ms`;
  };
  const board = path === "/" ? ` (the board: ${await timeOf([BOARD])})` : "";
  const whole = await timeOf(SCREENS[path]);
  const { metrics } = await tools.send("Performance.getMetrics");
  await tools.detach();
  const browser = metrics.find(({ name }) => name === "TaskDuration")?.value ?? Number.NaN;
  const used = `server ${((await server()) - before).toFixed(2)} s, browser ${browser.toFixed(2)} s`;
  console.log(`${path}: ${whole}${board} at load ${loadavg()[0]?.toFixed(1)}; processor: ${used}`);
}

async function measure(lab: Lab, browser: Browser): Promise<void> {
  const served = await LabPage.open(lab);
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(LIMIT_MS);
    for (const round of ["the first visit", "the second visit"]) {
      console.log(round);
      for (const path of Object.keys(SCREENS)) await visit(lab, page, served.address, path);
    }
    await page.close();
  } finally {
    served.process.kill();
  }
}

export async function configure(lab: Lab, { service }: Input): Promise<void> {
  await startNodes(lab);
  await allOnline(lab, "server6");
  const services = Array.from({ length: SERVICES }, (_, at) => service(at)).flat();
  const lines = ["primitive power stonith:fence_lab", ...services, "commit"].join("\n");
  await lab.must(
    "server6",
    `crm -F configure << 'END'\n${lines}\nEND\ncrm_resource --wait`,
    300_000,
  );
}

export async function run(words: readonly string[]): Promise<void> {
  await requirePackages(LAB);
  for (const name of words.length > 0 ? words : Object.keys(PARTS)) {
    const input = PARTS[name];
    if (input === undefined)
      throw new Error(`there is no ${name}; there is ${Object.keys(PARTS).join(", ")}`);
    console.log(`## ${name}, on ${input.nodes} nodes`);
    const ring = ["--form=nodelist", "--transport=knet", "--secauth"];
    const lab = Lab.open(`screens${process.pid}`, String(input.nodes), ...ring);
    const browser = await openBrowser();
    try {
      await configure(lab, input);
      await measure(lab, browser);
    } finally {
      await browser.close();
      lab.down();
    }
  }
}
