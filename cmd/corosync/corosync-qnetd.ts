/** The options and help of corosync-qnetd. */
import { letter } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec } from "../../lib/cli/tool.ts";
import {
  daemonOptions,
  settingsOption,
  settingsText,
} from "../../lib/qdevice/command/plain-daemon.ts";
import { runServer, SERVER_PORT, serverDefaults } from "../../lib/qdevice/command/server.ts";
import { NODE_CERTIFICATES } from "../../lib/qdevice/server/certificate-paths.ts";

const ownOptions: readonly OptionSpec[] = [
  letter("ipv4", "4", "Listen only on IPv4 addresses"),
  letter("ipv6", "6", "Listen only on IPv6 addresses"),
  letter("listen", "l", "Listen only on this address", "ADDRESS"),
  letter("port", "p", `TCP port (default: ${SERVER_PORT})`, "PORT"),
  letter("tls", "s", "Encryption: offered (on, default), never, or required", "on|off|req"),
  letter(
    "client-certificate",
    "c",
    "With encryption: whether nodes need the certificate of their cluster (default: on)",
    "on|off",
  ),
  letter("max-clients", "m", "Maximum number of connected nodes (default: no limit)", "COUNT"),
  {
    key: "certificate",
    long: ["certificate"],
    kind: "value",
    value: "CLUSTER",
    help: "Print a certificate for the nodes of this cluster and exit; the first time, also make the server's",
  },
];

export default defineTool({
  name: "corosync-qnetd",
  summary: "The server of quorum devices: gives its vote to one part of each divided cluster",
  parsing: "getopt",
  misuseOutput: "help",
  usage: "[-f] [-d] [-4|-6] [-l ADDRESS] [-p PORT] [-s on|off|req] [-c on|off] [-m COUNT]",
  description: `Runs on a host outside the clusters that use it. It needs no configuration: nodes connect with corosync-qdevice and bring the settings of their corosync.conf. corosync-qnetd-tool shows who is connected.

To encrypt the connections, give all nodes of a cluster its certificate, and restart corosync-qnetd after the first one:
    corosync-qnetd --certificate=web > web.pem
    scp web.pem node1:${NODE_CERTIFICATES.file}

${settingsText(serverDefaults)}`,
  examples: [
    [
      "corosync-qnetd --certificate=web",
      "Print the certificate for the nodes of the cluster `web`",
    ],
  ],
  files: [
    [
      serverDefaults.state_file,
      "The newest list of nodes of each cluster. A node that is not in it gets no vote.",
    ],
    [
      serverDefaults.certificate_file,
      "The server's certificate (common name: Qnetd Server), its key, and the certificate of the authority.",
    ],
    [
      serverDefaults.nss_db_dir,
      "Without that file: the same in an NSS database, as corosync-qnetd-certutil(8) and the original make it.",
    ],
  ],
  options: [
    ...daemonOptions,
    ...ownOptions,
    settingsOption,
    letter("engine", "v", "Show the version and exit"),
  ],
  run: runServer,
});
