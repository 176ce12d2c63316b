import { expect, test } from "bun:test";
import crmSimulate from "../../../../cmd/pacemaker/crm_simulate.ts";
import { parametersDigest } from "../../../../lib/base/xml/digest.ts";
import { attr, mapElements, withAttr } from "../../../../lib/base/xml/node.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { schedule } from "../../../../lib/pacemaker/scheduler/schedule.ts";
import { MemoryHost } from "../../support/memory-session.ts";
import { cluster } from "./notation.ts";

/** Returns the cluster after db, which was started with the password "old", has got this one. */
function withPassword(value) {
  const { root } = cluster("nodes a\nprimitive db Dummy params passwd=old\nrun db a");
  return cibDoc(
    mapElements(root, (el) => {
      if (attr(el, "name") === "passwd") return withAttr(el, "value", value);
      if (el.name !== "lrm_rsc_op") return el;
      return withAttr(
        withAttr(
          withAttr(el, "op-digest", parametersDigest(new Map([["passwd", "old"]]))),
          "op-secure-params",
          " passwd ",
        ),
        "op-secure-digest",
        parametersDigest(new Map()),
      );
    }),
  );
}

test.each([
  ["old", {}, []],
  ["new", {}, ["Restart"]],
  ["******", {}, []],
  ["****", {}, []],
  ["******@0.12", {}, []],
  ["new", { mayLackSecrets: true }, []],
])("with the password %s and the options %j, the plan is %j", (value, options, verbs) => {
  const { summary } = schedule(withPassword(value), 1_700_000_600, options);
  expect(summary.resources.map(({ verb }) => verb)).toEqual(verbs);
});

test.each([
  ["-L", { CIB_shadow: "copy", CIB_shadow_dir: "/cib" }, true],
  ["-L", { CIB_file: "/cib/shadow.copy" }, false],
  ["--xml-file=/cib/shadow.copy", {}, false],
])("crm_simulate %s with %j applies a new password: %p", async (input, env, restarts) => {
  const host = new MemoryHost();
  Object.assign(host.env, env);
  host.files.set("/cib/shadow.copy", writeXml(withPassword("new").root));
  const { exit, out } = await host.run(crmSimulate, input, "-R");
  expect([exit, out.includes("Restart")]).toEqual([0, restarts]);
});
