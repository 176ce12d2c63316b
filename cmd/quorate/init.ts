/** `quorate init`: creates a cluster on this host, to which others can be added with `quorate join`. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { isClusterName } from "../../lib/corosync/conf/new-cluster.ts";
import { ringAddresses, startNewCluster, writeNewCluster } from "../../lib/join/command/init.ts";
import { invite } from "../../lib/join/command/invite.ts";

const DEFAULT_NAME = "cluster";

export default defineTool({
  name: "init",
  command: "quorate init",
  summary: "Create a cluster on this host",
  usage: "[--name NAME] [--address ADDRESS[,ADDRESS ...]]",
  description: `Writes corosync.conf and the key of the ring, starts the cluster, now and at each boot, and prints the command that adds
the next host. The ring is encrypted and uses every network of this host.`,
  examples: [
    ["quorate init --name web", "Create the cluster web"],
    ["quorate init --address 10.0.0.1,10.1.0.1", "Use these two networks only"],
  ],
  options: [
    value("name", "n", "NAME", `Name of the cluster (default: ${DEFAULT_NAME})`),
    value("address", "a", "ADDRESS,...", "Addresses of this host for the ring, one for each link"),
  ],
  run: async (given, session) => {
    if (given.positionals.length > 0) {
      const text = `unexpected argument '${given.positionals[0]}'; the name of the cluster follows --name`;
      throw new CrmError(text, Exit.usage);
    }
    const name = given.value("name") ?? DEFAULT_NAME;
    if (!isClusterName(name)) {
      throw new CrmError(`'${name}' cannot be the name of a cluster`, Exit.usage);
    }
    const used = ringAddresses(given.value("address")?.split(","));
    await writeNewCluster(session, { name, addresses: used });
    await startNewCluster(session, true);
    session.print(`The cluster ${name} runs on ${session.hostName} (${used.join(", ")}).\n\n`);
    session.print(await invite(session));
    return {
      exit: Exit.ok,
      out: `
Services start once the cluster can switch off a host that has failed: "crm ra list stonith" lists the
devices. If no data can be damaged, it can do without: crm configure property stonith-enabled=false

If there will be only two hosts, let a third one outside the cluster vote: quorate qdevice HOST
`,
    };
  },
});
