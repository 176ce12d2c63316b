/** The clock, the checks and the cluster's attributes, as ocf:quorate:Fitness uses them. */

import { Exit } from "../../../lib/base/exit.ts";
import { nodeFs } from "../../../lib/runtime/engine/builtin.ts";
import { killProcesses } from "../../../lib/runtime/resource-processes.ts";
import type { AgentCall } from "../../agent.ts";
import { reasonOf } from "../../agent.ts";
import { attributeByNode, deleteAttribute, runTool, setAttribute } from "../cluster.ts";
import type { CheckProblem } from "./checks.ts";
import { checkProblem } from "./checks.ts";
import type { ServiceHost } from "./service-host.ts";
import { THIS_HOST } from "./service-host.ts";
import type { Steps } from "./steps.ts";
import { promised } from "./steps.ts";

export const ADDRESS_PARAMETERS = '//primitive[contains(@type,"addr")]/instance_attributes/nvpair';

export interface FitnessHost extends ServiceHost {
  /** Actions run in different processes, and the time of day can jump. */
  uptimeMs(): number;
  sleep(ms: number): Steps<void>;
  /** Runs the check that the parameters describe. */
  check(leftMs: number): Steps<CheckProblem | undefined>;
  /** Kills what earlier actions of the resource have left running. */
  endProcesses(): Steps<unknown>;
  /** Throws if the cluster has not taken the value. */
  setAttribute(name: string, value: string): Steps<void>;
  deleteAttribute(name: string): Steps<void>;
  /** Sets or deletes an attribute of another node. A failure is ignored. */
  changeAttributeOf(node: string, name: string, value?: string): Steps<unknown>;
  attributeByNode(name: string): Steps<ReadonlyMap<string, string>>;
  /** Returns the id of the primitive that an XPath selects in the CIB. */
  findResource(xpath: string): Steps<string | undefined>;
  /** Returns the words in the parameters of all address resources; undefined if the cluster does not say. */
  addressParameters(): Steps<readonly string[] | undefined>;
  /** Reports that a resource has failed on this node. */
  failResource(id: string): Steps<unknown>;
}

export const fitnessHost = (call: AgentCall): FitnessHost => ({
  ...THIS_HOST,
  uptimeMs: () => 1000 * Number.parseFloat(nodeFs().readFileSync("/proc/uptime", "utf8")),
  sleep: (ms) => promised(call.sleep(ms)),
  check: (leftMs) => promised(checkProblem(call, leftMs)),
  endProcesses: () =>
    promised(killProcesses(call.instance, []).catch((error) => call.log(reasonOf(error)))),
  setAttribute: (name, value) => promised(setAttribute(call, name, value)),
  deleteAttribute: (name) => promised(deleteAttribute(call, name)),
  changeAttributeOf: (node, name, value) => {
    const change = value === undefined ? ["-D"] : ["-U", value];
    return promised(runTool(call, "attrd_updater", "-n", name, "-N", node, ...change));
  },
  attributeByNode: (name) => promised(attributeByNode(call, name)),
  *findResource(xpath) {
    const { stdout } = yield* promised(runTool(call, "cibadmin", "--query", "--xpath", xpath));
    return /<primitive[^>]* id="([^"]+)"/.exec(stdout)?.[1];
  },
  *addressParameters() {
    const done = yield* promised(
      runTool(call, "cibadmin", "--query", "--xpath", ADDRESS_PARAMETERS),
    );
    if (done.exit !== Exit.ok && done.exit !== Exit.noSuch) return undefined;
    return [...done.stdout.matchAll(/ value="([^"]*)"/g)].flatMap(([, value = ""]) =>
      value.split(/[\s/]/),
    );
  },
  *failResource(id) {
    const words = ["--fail", "--resource", id, "--node", call.parameter("CRM_meta_on_node")];
    const { exit, stderr } = yield* promised(runTool(call, "crm_resource", ...words));
    if (exit !== 0) call.log(stderr.trim());
  },
});
