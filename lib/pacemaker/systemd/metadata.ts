/** The meta-data of a unit, which has none of its own. */
import { element } from "../../base/xml/node.ts";
import { writeXml } from "../../base/xml/write.ts";

/** By default, systemd gives a start or a stop 90 s. */
const timeout = "100";

/** Returns meta-data as an OCF agent would print them. @param fileText the text of the unit's file */
export function unitMetadata(type: string, fileText: string): string {
  const description = /^Description\s*=(.+)$/m.exec(fileText)?.[1]?.trim() ?? type;
  const actions = [
    ...["start", "stop", "status"].map((name) => ({ name, timeout })),
    { name: "monitor", timeout, interval: "60" },
    { name: "meta-data", timeout: "5" },
  ].map((attrs) => element("action", attrs));
  const root = element("resource-agent", { name: type, version: "0.1" }, [
    element("version", {}, [], "1.1"),
    element("longdesc", { lang: "en" }, [], description),
    element("shortdesc", { lang: "en" }, [], `systemd unit file for ${type}`),
    element("parameters"),
    element("actions", {}, actions),
    element("special", { tag: "systemd" }),
  ]);
  return `<?xml version="1.0"?>\n${writeXml(root)}`;
}
