/** Splits a stream of UTF-8 into lines. */

/** Returns a function that takes the next bytes, and returns the lines that they complete. */
export function lineSplitter(): (chunk: Uint8Array) => readonly string[] {
  const decoder = new TextDecoder();
  let rest = "";
  return (chunk) => {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    return lines;
  };
}
