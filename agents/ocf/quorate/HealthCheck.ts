/** ocf:quorate:HealthCheck: asks a service that another resource runs whether it works, over HTTP, over TCP or with a script. */
import { Exit } from "../../../lib/base/exit.ts";
import { formatOfLines, whyNewer } from "../../../lib/base/formats.ts";
import { parseTimeoutMs } from "../../../lib/base/time/interval.ts";
import { parseBoolean } from "../../../lib/base/truth.ts";
import { monotonicMs } from "../../../lib/runtime/clock.ts";
import { type AgentCall, defineAgent } from "../../agent.ts";
import { deleteAttribute, setAttribute } from "../cluster.ts";
import { patienceMs } from "../process.ts";
import { isFile, readState, removeState, statePath, writeState } from "../state-file.ts";
import { scriptProblem, statusRanges, urlProblem } from "./checks.ts";

const ACTION_S = 20;
const RETRY_MS = 250;
const FOR_HTTP = ["status", "text", "host", "ca_file", "verify_certificate"];

const state = (call: AgentCall) => statePath(call, "HealthCheck");
const checkMs = (call: AgentCall) => parseTimeoutMs(call.parameter("check_timeout")) ?? 0;

function configurationProblem(call: AgentCall): string | undefined {
  if (call.isSet("url") === call.isSet("script")) return "set either url or script";
  const url = URL.parse(call.parameter("url"));
  const isHttp = /^https?:$/.test(url?.protocol ?? "");
  const isTcp = url?.protocol === "tcp:" && Number(url.port) > 0;
  if (call.isSet("url") && !isHttp && !isTcp) {
    return "url must be http://HOST[:PORT]/PATH, the same with https, or tcp://HOST:PORT";
  }
  const needless = FOR_HTTP.find((name) => call.isSet(name));
  if (!isHttp && needless !== undefined) return `${needless} needs an http or https url`;
  const wrong = (name: string, what: string) => `${name}="${call.parameter(name)}" is not ${what}`;
  if (statusRanges(call.parameter("status")) === undefined) {
    return wrong("status", "a list such as 200-299,401");
  }
  if (!/^[\w.:[\]-]*$/.test(call.parameter("host"))) return wrong("host", "the name of a host");
  // A mistyped word must not turn the verification off.
  if (
    !call.flag("verify_certificate") &&
    parseBoolean(call.parameter("verify_certificate")) !== false
  ) {
    return wrong("verify_certificate", "true or false");
  }
  return checkMs(call) > 0 ? undefined : wrong("check_timeout", "a time such as 5s");
}

function validate(call: AgentCall): number {
  const problem = configurationProblem(call);
  if (problem !== undefined) return call.fail(Exit.notConfigured, problem);
  const authority = call.parameter("ca_file");
  if (authority === "" || isFile(authority)) return Exit.ok;
  return call.fail(Exit.notInstalled, `ca_file="${authority}": there is no such file on this node`);
}

function check(call: AgentCall, leftMs: number): Promise<string | undefined> {
  const withinMs = Math.ceil(Math.min(checkMs(call), leftMs));
  const url = URL.parse(call.parameter("url"));
  return url === null ? scriptProblem(call, withinMs) : urlProblem(call, url, withinMs);
}

/** Publishes the result in the node attribute. The first counts at once, a change after a row. */
async function publish(call: AgentCall): Promise<number> {
  const problem = await check(call, patienceMs(call, ACTION_S));
  const result = problem === undefined ? "1" : "0";
  const stored = readState(state(call)) ?? "";
  const newer = whyNewer("healthCheckState", formatOfLines(stored), state(call));
  if (newer !== undefined) call.log(`${newer}. The count begins anew`);
  const [, known = result, row = "0"] = /^([01]) (\d+)$/.exec(stored) ?? [];
  const against = result === known ? 0 : Number(row) + 1;
  const isChanged = against > 0 && against >= call.number(result === "1" ? "rise" : "fall");
  if (isChanged) call.log(problem ?? "the check succeeds again");
  writeState(state(call), isChanged ? `${result} 0` : `${known} ${against}`);
  await setAttribute(call, call.parameter("attribute"), isChanged ? result : known);
  return Exit.ok;
}

/** Waits for the service: many are "started" before they answer. */
async function start(call: AgentCall): Promise<number> {
  const invalid = validate(call);
  if (invalid !== Exit.ok) return invalid;
  if (call.isSet("attribute")) return await publish(call);
  const end = monotonicMs() + patienceMs(call, ACTION_S);
  for (;;) {
    const problem = await check(call, Math.max(RETRY_MS, end - monotonicMs()));
    if (problem === undefined) break;
    // A last check without time would hide the real reason.
    if (end - monotonicMs() < 2 * RETRY_MS) return call.fail(Exit.error, problem);
    await call.sleep(RETRY_MS);
  }
  writeState(state(call), "");
  return Exit.ok;
}

async function monitor(call: AgentCall): Promise<number> {
  if (readState(state(call)) === undefined) return Exit.notRunning;
  // A probe asks where this resource runs. The service may answer from any node, or have a hiccup.
  if (call.isProbe) return Exit.ok;
  const invalid = validate(call);
  if (invalid !== Exit.ok) return invalid;
  if (call.isSet("attribute")) return await publish(call);
  const problem = await check(call, patienceMs(call, ACTION_S));
  return problem === undefined ? Exit.ok : call.fail(Exit.error, problem);
}

async function stop(call: AgentCall): Promise<number> {
  removeState(state(call));
  if (call.isSet("attribute")) await deleteAttribute(call, call.parameter("attribute"));
  return Exit.ok;
}

export default defineAgent({
  provider: "quorate",
  name: "HealthCheck",
  version: "1.0",
  short: "Checks a service over HTTP, over TCP or with a script",
  long:
    "Put it into a group, after the service that it checks. Its start waits until the check succeeds, and each monitor checks once. " +
    "With the meta-attribute miss-threshold, the monitor fails only after several misses in a row.",
  parameters: [
    {
      name: "url",
      type: "string",
      short: "What to connect to",
      long: "An http or https URL, which can have a user and a password, or tcp://HOST:PORT. Redirections are not followed. Set either this or script.",
    },
    {
      name: "script",
      type: "string",
      short: "Check command",
      long: "A shell command, which runs as root. The check succeeds if it exits with 0.",
    },
    {
      name: "status",
      type: "string",
      default: "200-299",
      short: "Good HTTP statuses",
      long: "Statuses and ranges of them, separated by commas.",
    },
    {
      name: "text",
      type: "string",
      short: "Text in the answer",
      long: "The first megabyte of the answer must contain exactly this text.",
    },
    {
      name: "host",
      type: "string",
      short: "Virtual host",
      long: "The name in the header Host and in the certificate, if it is not that of the URL.",
    },
    {
      name: "ca_file",
      type: "string",
      short: "Certificate authority",
      long: "A PEM file with the authority of the server's certificate. Default: the well-known authorities.",
    },
    {
      name: "verify_certificate",
      type: "boolean",
      default: "true",
      short: "Verify the certificate",
      long: "Whether the check fails if the server's certificate is not valid, for example because it has expired.",
    },
    {
      name: "check_timeout",
      type: "time",
      default: "5s",
      short: "Time for one check",
      long: "How long one check can take. It always ends before the timeout of the operation.",
    },
    {
      name: "attribute",
      type: "string",
      short: "Node attribute for the result",
      long: "If this is set, a failed check does not fail the resource. Instead, this node attribute is set to 1 or 0 for location rules to test. Run the resource as a clone.",
    },
    {
      name: "fall",
      type: "integer",
      default: "1",
      short: "Failures in a row",
      long: "How many checks in a row must fail before the attribute becomes 0.",
    },
    {
      name: "rise",
      type: "integer",
      default: "1",
      short: "Successes in a row",
      long: "How many checks in a row must succeed before the attribute becomes 1 again.",
    },
    {
      name: "state",
      type: "string",
      unique: true,
      short: "State file",
      long: "The file that exists while the resource runs. Default: a file in /run/resource-agents.",
    },
  ],
  actions: [
    { name: "start", timeoutS: ACTION_S, run: start },
    { name: "stop", timeoutS: ACTION_S, run: stop },
    { name: "monitor", timeoutS: ACTION_S, intervalS: 10, depth: 0, run: monitor },
    { name: "validate-all", timeoutS: 5, run: validate },
  ],
});
