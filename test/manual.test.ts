/** The manual holds together: its index names every page, and each link leads to a file and a heading that exist. */
import { expect, test } from "bun:test";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dir, "..");
const textOf = (path: string): string => readFileSync(join(root, path), "utf8");
const pages = readdirSync(join(root, "docs")).filter((name) => name.endsWith(".md"));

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
  expect(pages.filter((name) => name !== "README.md" && !index.includes(`](${name})`))).toEqual([]);
});

test("every link leads somewhere", () => {
  const others = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "test/README.md"];
  expect([...others, ...pages.map((name) => `docs/${name}`)].flatMap(brokenLinks)).toEqual([]);
});
