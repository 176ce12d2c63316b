/** The pages that monitors of ocf:heartbeat:apache fetch. */

import { typedMatches } from "../../../lib/base/pattern.ts";
import { exitText } from "../../../lib/base/program-output.ts";
import { table } from "../../../lib/base/table.ts";
import { nodeFs } from "../../../lib/runtime/engine/builtin.ts";
import type { AgentCall } from "../../agent.ts";
import { ignoreProxy } from "../../http.ts";
import { baseUrl, type Server } from "./apache-server.ts";

const FETCH_MS = 10_000;
const DEEP_LEVEL = 10;
/** With one of these, every monitor connects to the server. */
const ASKING = ["port", "client", "use_ipv6"];

/** The keywords of a test in `testconffile`. Without `match`, any answer of the server will do. */
type PageTest = Partial<
  Record<"url" | "match" | "user" | "password" | "client" | "client_opts", string>
>;

interface Client {
  /** Options to print a page, and to give the credentials in $1 and $2. */
  readonly print: string;
  readonly login: string;
  /** The exit code for an answer with an error status. */
  readonly refused: number;
}

const clients = table<Client>({
  curl: { print: "-fsSkL --noproxy '*'", login: '-u "$1:$2"', refused: 22 },
  wget: {
    print: "-nv -O- --tries=1 --no-proxy --no-check-certificate",
    login: '--http-user="$1" --http-password="$2"',
    refused: 8,
  },
});

/** Patterns are written for `grep -Ei`, which looks at each line. */
function matches(pattern: string, page: string): boolean {
  return typedMatches(pattern, page.split("\n"), { dialect: "grep", ignoresCase: true }).size > 0;
}

/** Returns the test with this name, or the first one. */
function testInFile(path: string, name: string): PageTest | undefined {
  const blocks = nodeFs()
    .readFileSync(path, "utf8")
    .split(/^end\b.*$/m);
  const tests = blocks.map(
    (block): Record<string, string> =>
      Object.fromEntries(
        [...block.matchAll(/^[ \t]*(\w+)[ \t]+(.*\S)/gm)].map(([, key, value]) => [key, value]),
      ),
  );
  return tests.find((test) => "url" in test && (name === "" || test["test"] === name));
}

/** Returns what this monitor has to fetch, if anything; or why that is not known. */
function wantedTest(call: AgentCall): PageTest | string | undefined {
  const isDeep = Number(call.env["OCF_CHECK_LEVEL"] ?? "0") >= DEEP_LEVEL;
  const [file, name] = [call.parameter("testconffile"), call.parameter("testname")];
  if (isDeep && file !== "")
    return testInFile(file, name) ?? `${file} has no test ${name || "with a url"}`;
  const match = call.parameter("testregex");
  if (isDeep && call.isSet("testurl"))
    return { url: call.parameter("testurl"), match: call.parameter("testregex10") || match };
  if (isDeep || call.isSet("statusurl") || call.isSet("testregex")) {
    return { url: call.parameter("statusurl") || "/server-status", match };
  }
  return ASKING.some((one) => call.isSet(one)) ? { url: "/" } : undefined;
}

interface Page {
  /** Why this is not the page that was asked for. */
  readonly refusal: string | undefined;
  readonly text: string;
}

/** @throws Error if the server does not answer */
async function fetchWith(
  call: AgentCall,
  client: string,
  url: string,
  test: PageTest,
): Promise<Page> {
  const known = clients[client];
  const login = test.user === undefined ? "" : (known?.login ?? "");
  const script = `exec ${client} ${known?.print ?? ""} ${login} ${test.client_opts ?? ""} "$0"`;
  const done = await call.run(["sh", "-c", script, url, test.user ?? "", test.password ?? ""]);
  const refusal = done.exit === 0 ? undefined : exitText(client, done.exit, done.stderr.trim());
  if (refusal !== undefined && done.exit !== known?.refused) throw new Error(refusal);
  return { refusal, text: done.stdout };
}

/** @throws Error if the server does not answer */
async function fetchHere(call: AgentCall, url: string, test: PageTest): Promise<Page> {
  const { user, password = "" } = test;
  const login =
    user === undefined
      ? {}
      : { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}` };
  // The certificate is for the server's public name, not for the address under which it is monitored.
  const tls = { rejectUnauthorized: false };
  ignoreProxy();
  const signal = AbortSignal.timeout(FETCH_MS);
  // A server that accepts no new client may still answer on the connection of an earlier monitor.
  const request = fetch(url, { headers: login, tls, signal, keepalive: false });
  call.noteRequest?.(request, signal);
  const answer = await request;
  return { refusal: answer.ok ? undefined : `status ${answer.status}`, text: await answer.text() };
}

/** Returns what is wrong with the page that this monitor has to fetch. */
export async function pageProblem(call: AgentCall, server: Server): Promise<string | undefined> {
  const test = wantedTest(call);
  if (typeof test !== "object") return test;
  const { url: given = "", match } = test;
  const url = /^https?:/.test(given)
    ? given
    : `${await baseUrl(call, server)}/${given.replace(/^\//, "")}`;
  const client = test.client ?? (call.parameter("client") || (test.client_opts && "wget"));
  try {
    const page = await (client ? fetchWith(call, client, url, test) : fetchHere(call, url, test));
    if (match === undefined) return undefined;
    if (page.refusal !== undefined) return `${url}: ${page.refusal}`;
    return matches(match, page.text) ? undefined : `${url} does not match ${match}`;
  } catch (error) {
    return `${url}: ${String(error)}`;
  }
}
