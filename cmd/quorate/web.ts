/** `quorate web`: a web UI with the state of the cluster, and the HTTP API behind it. lib/features/web/system does the work. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { defineCommand, flag, type Subcommands, synopses, value } from "../../lib/cli/command.ts";
import * as web from "../../lib/features/web/system/commands.ts";

const DEFAULT_PORT = "7630";

function misused(): never {
  throw new CrmError(`use \`quorate web ${TOKEN_USAGE}\``, Exit.usage);
}

const subCommands: Subcommands<web.WebArgs> = {
  token: {
    subCommands: {
      add: {
        meta: { usage: "NAME [--change] [--user USER]" },
        run: (args, session) => web.addToken(args._[0] ?? misused(), args, session),
      },
      list: { run: web.listTokens },
      remove: { meta: { usage: "NAME" }, run: (args) => web.removeToken(args._[0] ?? misused()) },
    },
    run: misused,
  },
};
const TOKEN_USAGE: string = synopses(subCommands).join(" | ");

export default defineCommand({
  meta: {
    name: "web",
    description: "Serve a page with the live state of the cluster",
    usage: `[OPTION ...] | ${TOKEN_USAGE}`,
    details:
      "The web UI is at https://HOST:7630/. Members of the group haclient log in with their account of this host, and can see and do there what\n" +
      "the cluster's access rules allow. A certificate is made at the first start. SIGHUP makes the service read its certificate again.\n" +
      "`token` manages secrets for scripts that use the API (docs/reference/api.md).",
  },
  args: {
    address: value("ADDRESS", "Address to listen on (default: all; without TLS: 127.0.0.1)", {
      alias: "a",
    }),
    port: value("PORT", `Port to listen on (default: ${DEFAULT_PORT})`, {
      alias: "p",
      default: DEFAULT_PORT,
    }),
    certificate: value("FILE", "Use this certificate (PEM, with those between it and its root)"),
    key: value("FILE", "The key of this certificate (PEM)"),
    withoutTls: flag("Speak HTTP without encryption, for a proxy on this host"),
    everyoneIs: value(
      "USER",
      "No login: everyone on this host acts as USER. Only with a loopback address, and without TLS",
    ),
    healthAddress: value(
      "ADDRESS[:PORT]",
      `A second address, only for load balancers and Prometheus (default port: ${web.DEFAULT_MONITORING_PORT})`,
    ),
    socket: value(
      "PATH",
      "Listen on this socket in the file system instead, without TLS (for a proxy on this host)",
    ),
    change: flag("token add: it can also change things, not only read"),
    user: value("USER", "token add: whose rights it has (default: hacluster, who has all)"),
    role: value("ROLE", "", { hidden: true }),
  },
  subCommands,
  run: web.serve,
});
