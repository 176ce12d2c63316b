/**
 * The files that `quorate web` serves, compressed: the page (lib/features/web/page), bundled, and the description of the API. build.ts runs this
 * module and puts the finished files in its place, so the installed program contains neither a bundler nor what only they need.
 */
import { join } from "node:path";
import { table } from "../../../base/table.ts";
import { openapiDocument } from "../openapi.ts";

export interface PageFile {
  readonly type: string;
  readonly gzip: Blob;
  readonly isNamedByContent: boolean;
}

const PAGE = join(import.meta.dir, "../page/index.html");

const packed = (content: string | ArrayBuffer) => new Blob([Bun.gzipSync(content, { level: 9 })]);

async function bundle(): Promise<Readonly<Record<string, PageFile>>> {
  const { outputs, logs, success } = await Bun.build({
    entrypoints: [PAGE],
    target: "browser",
    minify: true,
    // Each screen is loaded when it is first shown.
    splitting: true,
    publicPath: "/",
  });
  if (!success) throw new AggregateError(logs, "the web UI cannot be bundled");
  const files = await Promise.all(
    outputs.map(async (output) => {
      const name = `/${output.path.replace(/^\.?\//, "")}`;
      const file = {
        type: output.type,
        gzip: packed(await output.arrayBuffer()),
        isNamedByContent: !name.endsWith(".html"),
      };
      return [name, file] as const;
    }),
  );
  return Object.fromEntries(files);
}

const files = {
  ...(await bundle()),
  "/api/openapi.json": {
    type: "application/json; charset=utf-8",
    gzip: packed(JSON.stringify(openapiDocument())),
    isNamedByContent: false,
  },
};

/** By path, and sorted: Bun returns style sheets in any order, but the same sources must give the same program. */
export const pageFiles = table<PageFile>(
  Object.fromEntries(Object.entries(files).sort(([a], [b]) => (a < b ? -1 : 1))),
);
