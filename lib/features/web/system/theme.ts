/** The style of the page as text, with its fonts inside, for documents that have to work on their own. */
import { pageFiles } from "./page-files.ts";

/** Returns the style sheet that all screens share. */
export async function pageTheme(): Promise<string> {
  const sheets = Object.values(pageFiles).filter(({ type }) => type.startsWith("text/css"));
  const packed = await Promise.all(sheets.map(({ gzip }) => gzip.bytes()));
  const texts = packed.map((bytes) => new TextDecoder().decode(Bun.gunzipSync(bytes)));
  return texts.find((text) => text.includes("@font-face")) ?? "";
}
