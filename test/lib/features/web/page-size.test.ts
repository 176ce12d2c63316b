/** The files of the page. It is light: what a browser loads first is small, and screens are loaded when somebody wants to see them. */
import { expect, test } from "bun:test";
import { pageFiles } from "../../../../lib/features/web/system/page-files.ts";

const FIRST_KB = 100;
const bytesOf = async (path: string) => (await pageFiles[path]?.gzip.bytes()) ?? new Uint8Array();

test(`the first content has at most ${FIRST_KB} kB, packed`, async () => {
  const html = Bun.gunzipSync(await bytesOf("/index.html"));
  const links = new TextDecoder().decode(html).matchAll(/(?:href|src)="(\/[^"]+)"/g);
  const files = [...links].map(([, path = ""]) => path);
  // A script can need others at once, which the browser loads too.
  for (const path of files) {
    const code = new TextDecoder().decode(Bun.gunzipSync(await bytesOf(path)));
    const more = code.matchAll(/(?:from|import)"(?:\.\/|\/)([^"]+\.js)"/g);
    for (const [, name] of more) if (!files.includes(`/${name}`)) files.push(`/${name}`);
  }
  expect(files.length).toBeGreaterThan(1);
  const all = await Promise.all([...files, "/index.html"].map(bytesOf));
  const bytes = all.reduce((sum, { length }) => sum + length, 0);
  expect(bytes).toBeGreaterThan(10_000);
  expect(bytes / 1000).toBeLessThanOrEqual(FIRST_KB);
});

test("the files are sorted, so that each build gives the same program", () => {
  const names = Object.keys(pageFiles);
  expect(names).toEqual([...names].sort());
});

test("browsers do not load the schemas", async () => {
  const scripts = Object.keys(pageFiles).filter((path) => path.endsWith(".js"));
  expect(scripts.length).toBeGreaterThan(1);
  for (const path of scripts) {
    const code = new TextDecoder().decode(Bun.gunzipSync(await bytesOf(path)));
    expect({ path, hasValibot: code.includes("valibot") }).toEqual({ path, hasValibot: false });
  }
});
