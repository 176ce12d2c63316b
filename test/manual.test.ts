/** The manual holds together. */
import { expect, test } from "bun:test";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dir, "..");
const textOf = (path: string): string => readFileSync(join(root, path), "utf8");
const files = readdirSync(join(root, "docs"), { recursive: true }).sort();
const pages = files.filter((name) => /^(reference\/)?[^/]*\.md$/.test(name));

/** Pages that the messages of a release name. */
const PRINTED = ["install.md", "upgrade.md"];

/** Returns the anchors that GitHub gives to the headings of a page. */
function anchorsOf(path: string): readonly string[] {
  return [...textOf(path).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

function brokenLinks(path: string): readonly string[] {
  const links = [...textOf(path).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]*))?\)/g)];
  const broken = links.filter(([, file = "", anchor]) => {
    const target = file === "" ? path : join(dirname(path), file);
    if (!existsSync(join(root, target))) return true;
    return anchor !== undefined && !anchorsOf(target).includes(anchor);
  });
  return broken.map(([link]) => `${path}: ${link}`);
}

test("the index links every page", () => {
  const index = textOf("docs/README.md");
  const unlisted = pages.filter((name) => !index.includes(`](${name})`));
  expect(unlisted.filter((name) => !PRINTED.includes(name))).toEqual(["README.md"]);
  expect(pages).toEqual(expect.arrayContaining(PRINTED));
});

test("every link leads somewhere", () => {
  const others = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "test/README.md"];
  expect([...others, ...pages.map((name) => `docs/${name}`)].flatMap(brokenLinks)).toEqual([]);
});

test("no link leaves what the packages have: the manual and the changelog", () => {
  const targets = ["CHANGELOG.md", ...pages.map((name) => `docs/${name}`)].flatMap((path) =>
    [...textOf(path).matchAll(/\]\((?!https?:)([^)#\s]+)/g)].map(([, file]) =>
      join(dirname(path), file),
    ),
  );
  expect(new Set(targets.filter((path) => !path.startsWith("docs/")))).toEqual(
    new Set(["CHANGELOG.md"]),
  );
});

test("the guide has at most 15 pages", () => {
  expect(pages.filter((name) => !name.includes("/")).length).toBeLessThanOrEqual(15);
});

test("only the page about upgrades names releases, apart from examples of output", () => {
  const prose = (name: string) => textOf(`docs/${name}`).replace(/^```[\s\S]*?^```/gm, "");
  const release = /(?<![\d.])0\.\d\.\d(?!\d|\.\d)/;
  expect(pages.filter((name) => release.test(prose(name)))).toEqual(["upgrade.md"]);
});
