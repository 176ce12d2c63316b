/** ocf:quorate:HealthCheck, against servers on this machine. */
import { afterAll, beforeEach, describe, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { agentCall } from "../../agents/call.ts";
import agent from "../../agents/ocf/quorate/HealthCheck.ts";
import { whyNoPackages } from "../packages.ts";

const scratch = mkdtempSync(join(tmpdir(), "health-"));
const state = join(scratch, "state");
let refusals = 0;

function answer(request: Request): Response | Promise<Response> {
  const { pathname } = new URL(request.url);
  if (pathname === "/silent") return new Promise(() => {});
  if (pathname === "/moved") return Response.redirect("/", 302);
  if (pathname === "/endless") {
    return new Response(
      new ReadableStream({
        pull: async (out) => out.enqueue(await Bun.sleep(1).then(() => "x".repeat(99_999))),
      }),
    );
  }
  const { host, authorization } = Object.fromEntries(request.headers);
  return new Response(`all is well at ${host} for ${authorization}`, {
    status: refusals-- > 0 ? 503 : 200,
  });
}

const server = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: answer });
const HOST = `127.0.0.1:${server.port}`;
const url = `http://${HOST}/`;

beforeEach(() => {
  refusals = 0;
  writeFileSync(state, "");
});
afterAll(() => {
  void server.stop(true);
  rmSync(scratch, { recursive: true });
});

/** Returns the exit code, and the reason if there is one. */
async function run(action: string, parameters: Record<string, string>): Promise<string> {
  const given = Object.entries({ state, CRM_meta_interval: "10000", ...parameters });
  const env = Object.fromEntries(given.map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
  let said = "";
  const fail = (exit: number, reason: string) => {
    said = ` ${reason}`;
    return exit;
  };
  return `${await agent.perform({ ...agentCall(agent.definition, action, env), fail })}${said}`;
}

test("start waits for the service, and only what was started is running", async () => {
  expect([await run("stop", { url }), await run("monitor", { url })]).toEqual(["0", "7"]);
  refusals = 2;
  expect([await run("start", { url }), await run("monitor", { url })]).toEqual(["0", "0"]);
  refusals = 99;
  expect(await run("monitor", { url })).toBe(`1 ${HOST} has answered with the status 503`);
  expect(await run("monitor", { url, CRM_meta_interval: "0" })).toBe("0");
  expect(await run("stop", { url })).toBe("0");
  expect(await run("start", { url, CRM_meta_timeout: "1500" })).toStartWith(`1 ${HOST} has `);
  expect(await run("monitor", { url })).toBe("7");
});

test.each([
  [{ url, text: "is well" }, "0"],
  [{ url, text: "is.well" }, `1 the answer of ${HOST} does not contain the text`],
  [{ url, host: "www.example.org", text: "at www.example.org" }, "0"],
  [{ url: `http://me:s%40cret@${HOST}/`, text: `Basic ${btoa("me:s@cret")}` }, "0"],
  [
    { url: `http://me:secret@${HOST}/moved?token=secret` },
    `1 ${HOST} has answered with the status 302`,
  ],
  [{ url: `${url}moved`, status: "200, 301-302" }, "0"],
  [{ url: `${url}endless`, text: "y" }, `1 the answer of ${HOST} does not contain the text`],
  [{ url: `${url}silent`, check_timeout: "100ms" }, `1 ${HOST} has not answered within 0.1 s`],
  [{ url: `${url}silent`, CRM_meta_timeout: "200" }, `1 ${HOST} has not answered within 0.1 s`],
  [{ url: `tcp://${HOST}` }, "0"],
  [{ script: "true" }, "0"],
  [
    { script: String.raw`printf '\033[31mno\rway\a\r\nmore'; false` },
    "1 the script has exited with 1: no way\\x07",
  ],
  [{ script: "! grep -q a-daemon /proc/$$/cmdline" }, "0"],
  [
    { script: "echo no login with password=hunter2; exit 7" },
    "1 the script has exited with 7: no login with password=******",
  ],
  [
    { script: "sleep 60", check_timeout: "100ms" },
    "1 the script has exited with 128: killed after 0.1 s.",
  ],
])("monitor with %j", async (parameters, expected) => {
  expect(await run("monitor", parameters)).toBe(expected);
});

test("a port on which nobody listens any more is an error", async () => {
  const gone = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: answer });
  const host = `127.0.0.1:${gone.port}`;
  await gone.stop(true);
  for (const scheme of ["tcp", "http"]) {
    expect(await run("monitor", { url: `${scheme}://${host}` })).toStartWith(
      `1 ${host} cannot be reached (`,
    );
  }
});

test("a proxy in the environment is not used", async () => {
  const proxy = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch: () => new Response("", { status: 502 }),
  });
  const child = Bun.spawn(
    [
      process.execPath,
      "-e",
      `
    import { agentCall } from "./call.ts";
    import agent from "./ocf/quorate/HealthCheck.ts";
    process.exit(await agent.perform(agentCall(agent.definition, "start", process.env)));`,
    ],
    {
      cwd: join(import.meta.dir, "../../agents"),
      env: {
        http_proxy: proxy.url.href,
        OCF_RESKEY_url: url,
        OCF_RESKEY_state: state,
        OCF_RESKEY_CRM_meta_timeout: "6000",
      },
    },
  );
  expect(await child.exited.finally(() => proxy.stop(true))).toBe(0);
});

test.each([
  [{}, "6 set either url or script"],
  [{ url, script: "true" }, "6 set either url or script"],
  [{ url: "ftp://me:secret@localhost" }, "6 url must be"],
  [{ url: "tcp://localhost" }, "6 url must be"],
  [{ url: `tcp://${HOST}`, text: "x" }, "6 text needs an http or https url"],
  [{ url, status: "299-200" }, '6 status="299-200" is not'],
  [{ url, host: "a b" }, '6 host="a b" is not'],
  [{ url, verify_certificate: "ture" }, '6 verify_certificate="ture" is not'],
  [{ url, check_timeout: "soon" }, '6 check_timeout="soon" is not'],
  [{ url, ca_file: scratch }, "5 ca_file="],
])("validate-all and start refuse %j", async (parameters, expected) => {
  expect(await run("validate-all", parameters)).toStartWith(expected);
  expect(await run("start", parameters)).toStartWith(expected);
});

const skip = whyNoPackages(["openssl", "curl"]);
if (skip !== undefined) console.log(`health checks over https skipped: ${skip}`);

describe.skipIf(skip !== undefined)("https", () => {
  test("verifies the certificate and its name, unless it is told not to", async () => {
    const [key, cert] = [join(scratch, "key"), join(scratch, "cert")];
    await Bun.$`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web.test -addext subjectAltName=DNS:web.test -keyout ${key} -out ${cert}`.quiet();
    const tls = { key: Bun.file(key), cert: Bun.file(cert) };
    const secure = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: answer, tls });
    const exits = [];
    for (const more of [
      { host: "web.test" },
      { ca_file: cert },
      { ca_file: cert, host: "other.test" },
      { ca_file: cert, host: "web.test" },
      { verify_certificate: "false" },
    ]) {
      exits.push((await run("monitor", { url: secure.url.href, ...more }))[0]);
    }
    await secure.stop(true);
    expect(exits).toEqual(["1", "1", "1", "0", "0"]);

    // With a folded header, only curl takes this answer. It never ends.
    using odd = Bun.listen({
      hostname: "127.0.0.1",
      port: 0,
      tls,
      socket: { data: (socket) => void socket.write("HTTP/1.1 200 OK\r\nA: b\r\n c\r\n\r\nwell") },
    });
    const endless = { url: `https://127.0.0.1:${odd.port}/`, verify_certificate: "false" };
    for (const text of ["", "well"]) expect(await run("monitor", { ...endless, text })).toBe("0");
  });
});

test("with an attribute, a result is published after a row, and is never a failure", async () => {
  const published: string[] = [];
  const perform = (action: string, script: string) => {
    const given = Object.entries({ state, script, attribute: "up", fall: "2", rise: "3" });
    const env = Object.fromEntries(given.map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
    const call = agentCall(agent.definition, action, env);
    const setAttribute = async (_name: string, value = "-") => void published.push(value);
    return agent.perform({ ...call, setAttribute, isProbe: false, log: () => {} });
  };
  const exits = [await perform("stop", "true"), await perform("start", "false")];
  for (const passes of "1101110100") exits.push(await perform("monitor", `test ${passes} = 1`));
  expect(published.join("")).toBe("-00000011110");
  expect(new Set(exits)).toEqual(new Set([0]));
});

test.each([
  ["a folded header", "HTTP/1.1 200 OK\r\nA: b;\n  c\r\n\r\ncaf\xe9", "café", "0"],
  ["a space in the name of a header", "HTTP/1.1 200 OK\r\nA b: c\r\n\r\n", "", "0"],
  [
    "a 103 before a folded header",
    "HTTP/1.1 103 Hints\r\nLink: a\r\n\r\nHTTP/1.1 200 OK\r\nA: b\r\n c\r\n\r\nwell",
    "well",
    "0",
  ],
  ["a status line alone", "HTTP/1.0 200 OK\r\n", "", "0"],
  ["a page in Latin-1", "HTTP/1.0 200 OK\r\n\r\ncaf\xe9", "café", "0"],
  ["an odd answer with a bad status", "HTTP/1.1 500 No\r\nA b: c\r\n\r\n", "", "1"],
  ["another protocol", "220 mail\r\n", "", "1"],
])("%s counts as it does for curl", async (_, bytes, text, exit) => {
  using odd = Bun.listen({
    hostname: "127.0.0.1",
    port: 0,
    socket: { data: (socket) => void socket.end(Buffer.from(bytes, "latin1")) },
  });
  expect((await run("monitor", { url: `http://127.0.0.1:${odd.port}/`, text }))[0]).toBe(exit);
});
