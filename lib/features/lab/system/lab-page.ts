/** `quorate lab web`: one host of a lab serves the page of its cluster, and this machine shows it. */
import { readFileSync } from "node:fs";
import { CrmError } from "../../../base/error.ts";
import { Exit, type ExitCode } from "../../../base/exit.ts";
import { onSignals } from "../../../runtime/signals.ts";
import { hostNamed } from "../spec.ts";
import { type Lab, runningPid, startServer } from "./lab.ts";
import { isAnswering, openWebDoor } from "./web-door.ts";

const LOOK_MS = 50;

/** Returns whether corosync runs on a host: its socket for tools exists. */
function hasCluster(lab: Lab, host: string): boolean {
  const pid = runningPid(lab, host);
  return pid !== undefined && readFileSync(`/proc/${pid}/net/unix`, "latin1").includes("@cmap");
}

/** Returns the host that serves the page: one whose cluster runs, if there is any. @throws CrmError if all are off */
function chooseHost(lab: Lab, wanted: string | undefined): string {
  const hosts = wanted === undefined ? lab.spec.hosts : [hostNamed(lab.spec, wanted)];
  const names = hosts.map(({ name }) => name);
  const running = names.filter((name) => runningPid(lab, name) !== undefined);
  const host = running.find((name) => hasCluster(lab, name)) ?? running[0];
  if (host !== undefined) return host;
  throw new CrmError(`${names.join(", ")}: no power`, Exit.noHost);
}

const notStarted = ({ spec }: Lab) =>
  "The cluster is not started yet. The web UI shows it as soon as it is:\n" +
  spec.hosts
    .map(({ name }) => `  quorate lab --name ${spec.name} exec ${name} service corosync start`)
    .join("\n");

export interface LabPage {
  readonly port: number;
  /** The host that serves the page. Without one, another host takes over if the first loses its power. */
  readonly host: string | undefined;
  /** Prints a line. */
  readonly say: (line: string) => void;
}

/** Serves the page until a signal ends this process. The server on the host ends with it, however it ends. */
export async function serveLabPage(lab: Lab, page: LabPage): Promise<ExitCode> {
  const { port, say } = page;
  let host = chooseHost(lab, page.host);
  // Several can serve pages of one lab, each at its own port.
  const socket = `/tmp/quorate-web-${port}.socket`;
  const path = () => `/proc/${runningPid(lab, host)}/root${socket}`;
  const close = await openWebDoor(port, path);
  let end: (() => void) | undefined;
  let isEnding = false;
  const stop = () => {
    isEnding = true;
    end?.();
  };
  const forget = onSignals({ SIGINT: stop, SIGTERM: stop, SIGHUP: stop });
  try {
    for (;;) {
      const argv = ["quorate", "web", "--everyone-is", "root", "--socket", socket];
      const server = startServer(lab, host, argv);
      end = server.end;
      while (server.isRunning() && !(await isAnswering(path()))) await Bun.sleep(LOOK_MS);
      if (server.isRunning() && !isEnding) {
        say(`The cluster's page, as ${host} sees it: http://127.0.0.1:${port}/`);
        if (!hasCluster(lab, host)) say(notStarted(lab));
      }
      const exit = await server.exited;
      if (isEnding) return Exit.ok;
      if (runningPid(lab, host) !== undefined) return exit;
      say(`${host} has lost its power.`);
      host = chooseHost(lab, page.host);
    }
  } finally {
    forget();
    close();
  }
}
