/** The cluster options that crmsh and pcs get from Pacemaker's daemons. */
import { expect, test } from "bun:test";
import { attr, child, childrenOf } from "../../../lib/base/xml/node.ts";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import { clusterOptions } from "../../../lib/pacemaker/cib/options.ts";
import { daemonMetadata } from "../../../lib/tools/manager/daemon-metadata.ts";

function parameters(name: Parameters<typeof daemonMetadata>[0]) {
  const root = parseXml(daemonMetadata(name, "2.1.5"));
  return new Map(
    child(root, "parameters")!.children.map(
      (p) => [attr(p, "name"), child(p, "content")!] as const,
    ),
  );
}

test("every cluster option belongs to a daemon, by its older name", () => {
  const daemons = ["pacemaker-based", "pacemaker-controld", "pacemaker-schedulerd"] as const;
  const known = new Set(daemons.flatMap((name) => [...parameters(name).keys()]));
  expect(clusterOptions.filter((o) => ![o.name, ...o.aliases].some((n) => known.has(n)))).toEqual(
    [],
  );
  expect([...known]).toEqual(expect.arrayContaining(["stonith-enabled", "transition-delay"]));
});

test("values have types, defaults and choices", () => {
  const fencing = parameters("pacemaker-schedulerd").get("stonith-action")!;
  expect([attr(fencing, "type"), attr(fencing, "default")]).toEqual(["select", "reboot"]);
  expect(childrenOf(fencing, "option").map((o) => attr(o, "value"))).toContain("off");
  expect(attr(parameters("pacemaker-fenced").get("pcmk_reboot_timeout")!, "type")).toBe("time");
});
