/** A status file never keeps a state that can no longer be read. */
import { expect, test } from "bun:test";
import type { Session } from "../../../../lib/cli/tool.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost } from "../effects.ts";

class WatchingHost extends FileHost {
  /** Ends the tool at its first wait. */
  override session(program: string): Session {
    return {
      ...super.session(program),
      sleep: (ms) => Promise.reject(new Error(`waits ${ms} ms`)),
    };
  }
}

test.each([
  ["/cib", "--output-to /out", 5000, /Online: \[ a \]/],
  ["/cib", "--output-to /out --output-as=xml -i 2s", 2000, /<node name="a"/],
  [undefined, "--output-to /out", 1000, /^Connection to cluster failed/],
  [undefined, "--as-html /out", 1000, /<html.*Connection to cluster failed/s],
  [undefined, "--output-to /out --output-as=xml", 1000, /<status code="102"/],
])("with the CIB %p, %s looks again after %i ms", async (file, words, ms, content) => {
  const host = new WatchingHost(cluster("nodes a"), { CIB_file: file });
  await expect(host.type(`crm_mon ${words}`)).rejects.toThrow(`waits ${ms} ms`);
  expect(host.files.get("/out")).toMatch(content);
});
