/** The alert agents. Sentences, subjects and the choice of traps are those of Pacemaker 3.0's samples for the same events. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import file from "../../agents/alerts/file.ts";
import smtp from "../../agents/alerts/smtp.ts";
import snmp from "../../agents/alerts/snmp.ts";
import { MOST_WAITING, webhookAgent } from "../../agents/alerts/webhook.ts";
import { programsFor } from "../../agents/call.ts";
import type { AgentProgram } from "../../agents/program.ts";
import { whyNoPackages } from "../packages.ts";

type Variables = Record<string, string>;

const folder = mkdtempSync(`${tmpdir()}/alerts-`);
afterAll(() => rmSync(folder, { recursive: true }));

const NODE = { kind: "node", desc: "lost" };
const FENCING = { kind: "fencing", desc: "done", task: "st_notify_fence", rc: "0" };
const FAILURE = {
  kind: "resource",
  rsc: "web",
  task: "monitor",
  interval: "10000",
  desc: "bad",
  status: "0",
  rc: "7",
  target_rc: "0",
};
const ATTRIBUTE = { kind: "attribute", attribute_name: "a", attribute_value: "v" };

async function send(
  agent: AgentProgram,
  recipient: string,
  event: Variables,
  settings: Variables = {},
  exit = 0,
) {
  const all = Object.entries({ node: "n1", timestamp: "12:00", recipient, ...event });
  const env = {
    ...Object.fromEntries(all.map(([name, value]) => [`CRM_alert_${name}`, value])),
    ...settings,
  };
  const delivered: { argv: readonly string[]; stdin: string }[] = [];
  const end = await agent({
    args: [],
    env,
    readInput: async () => "",
    run: async (argv, { stdin = "" } = {}) => {
      if (argv.includes("cluster-name")) return { exit: 0, stdout: "alpha\n", stderr: "" };
      delivered.push({ argv, stdin });
      return { exit, stdout: "", stderr: "" };
    },
  });
  return { ...end, delivered };
}

test("the file gets one line for each event", async () => {
  const path = `${folder}/events`;
  const promoted = { ...FAILURE, interval: "0", target_rc: "8" };
  const forged = { ...ATTRIBUTE, attribute_value: "$(x)\n12:00: Fencing" };
  for (const event of [NODE, FENCING, FAILURE, promoted, { ...FAILURE, desc: "Cancelled" }, forged])
    await send(file, path, event);
  expect(readFileSync(path, "utf8")).toBe(`12:00: Node 'n1' is now 'lost'
12:00: Fencing done
12:00: Resource operation 'monitor (10000)' for 'web' on 'n1': bad
12:00: Resource operation 'monitor' for 'web' on 'n1': bad (target: 8)
12:00: Attribute 'a' on node 'n1' was updated to '$(x)\\n12:00: Fencing'
`);
});

test("an alert that is not delivered fails, and says why", async () => {
  Bun.spawnSync(["mkfifo", `${folder}/pipe`]);
  for (const [outcome, why] of [
    [await send(file, "", NODE), "needs a recipient"],
    [await send(file, `${folder}/no/file`, NODE), `${folder}/no/file`],
    [await send(file, `${folder}/pipe`, NODE), `${folder}/pipe`],
    [await send(smtp, "a@b", NODE, {}, 127), "sendmail cannot be run"],
    [await send(smtp, "a@b", NODE, { email_client: "mailx" }), "email_client"],
    [await send(smtp, "a@b\nBcc: c@d", NODE), "not a mail address"],
    [await send(snmp, "host", NODE, {}, 1), "snmptrap has failed"],
  ] as const) {
    expect([outcome.exit, outcome.err]).toEqual([1, expect.stringContaining(why)]);
    expect(outcome.err).not.toContain("internal error");
  }
});

test("a program that hangs is killed at the deadline", async () => {
  const { exit, stderr } = await programsFor({}).run(["sleep", "60"], { timeoutMs: 10 });
  expect([exit === 0, stderr]).toEqual([false, "killed after 0.01 s. "]);
});

test("a mail has the event in its subject, where no text can add a header", async () => {
  const mail = async (event: Variables) =>
    (await send(smtp, "a@b", event, { email_sender: "s@t" })).delivered[0];
  const { argv, stdin } = await mail(NODE);
  expect(argv).toEqual(["sendmail", "-t", "-f", "s@t"]);
  expect(stdin).toStartWith(
    "From: s@t\nTo: a@b\nReturn-Path: s@t\nSubject: 12:00 alpha: Node 'n1' is now 'lost'\n",
  );
  expect(stdin).toContain("\nCRM_alert_kind=node\n");
  const forged = (await mail({ ...ATTRIBUTE, attribute_value: "x\nBcc: c@d\n.\n" })).stdin;
  expect(forged).not.toMatch(/^(Bcc|\.$)/m);
  const pieces = [
    ...(await mail({ ...NODE, node: "köln" })).stdin.matchAll(/=\?UTF-8\?B\?(.*?)\?=/g),
  ];
  expect(pieces.map(([, text]) => Buffer.from(text, "base64").toString()).join("")).toBe(
    "12:00 alpha: Node 'köln' is now 'lost'",
  );
});

test("a mail with a long line is sent in short ones, and loses nothing", async () => {
  const endings = Array.from({ length: 75 }, (_, more) => `${"x".repeat(1000 + more)}.`);
  for (const desc of ["ö".repeat(500), "a=3D… 😀 ".repeat(300), ...endings]) {
    const { stdin } = (await send(smtp, "a@b", { kind: "service", desc })).delivered[0];
    const [head, body] = stdin.split("\n\n");
    expect(head).toEndWith("Content-Transfer-Encoding: quoted-printable");
    expect(head).not.toMatch(/^.{999}/m);
    expect(body).not.toMatch(/^.{77}|^\.$| $|=(?![\dA-F]{2}|$)|[^ -~\n]/m);
    const text = decodeURIComponent(body.replaceAll("=\n", "").replaceAll("=", "%"));
    expect(text).toStartWith(`CRM_alert_desc=${desc}\n`);
  }
});

test("the description in a trap is ASCII", async () => {
  const { delivered } = await send(snmp, "host", { kind: "service", desc: "köln…" });
  expect(delivered[0].argv).toContain("k\\u00f6ln...");
});

test("a trap has all nine objects, and the time", async () => {
  const timestamp_epoch = String(new Date(2023, 10, 14, 22, 13, 20).getTime() / 1000);
  const { delivered } = await send(snmp, "host", {
    ...FAILURE,
    timestamp_epoch,
    timestamp_usec: "599999",
  });
  expect(delivered[0].argv.join(" ").replaceAll(".1.3.6.1.4.1.32723", "")).toBe(
    "snmptrap -v 2c -c public -- host  .2.1 .1.1 s n1 .1.2 s web .1.3 s monitor .1.4 s bad .1.5 i 0 .1.6 i 7 .1.7 i 0 .1.8 s n/a .1.9 s n/a " +
      ".1.3.6.1.2.1.25.1.2 x 07e70b0e160d1405",
  );
  const third = await send(snmp, "host", NODE, { trap_version: "3", trap_options: "-u x" });
  expect(third.delivered[0].argv.slice(0, 7).join(" ")).toBe("snmptrap -v 3 -u x -- host");
});

test.each([
  [NODE, { trap_node_states: "member" }, 0],
  [NODE, { trap_node_states: "lost,member" }, 1],
  [FENCING, { trap_fencing_tasks: "none" }, 0],
  [FAILURE, { trap_resource_tasks: "start,stop" }, 0],
  [FAILURE, { trap_resource_tasks: "start,monitor" }, 1],
  [{ ...FAILURE, rc: "8", target_rc: "8" }, {}, 0],
  [{ ...FAILURE, rc: "0" }, { trap_monitor_success: "true" }, 1],
  [ATTRIBUTE, {}, 1],
  [{ kind: "odd" }, {}, 0],
])("traps are chosen by their settings (%#)", async (event, settings, count) => {
  expect((await send(snmp, "host", event, settings)).delivered.length).toBe(count);
});

test("the webhook posts JSON, follows no redirection, gives up, and keeps its URL secret", async () => {
  const got: unknown[] = [];
  await using server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch: async (request) => {
      if (request.url.endsWith("/moved")) return Response.redirect("/secret");
      if (request.url.endsWith("/slow"))
        await new Promise((done) => request.signal.addEventListener("abort", done));
      else got.push([request.headers.get("authorization"), await request.json()]);
      return new Response();
    },
  });
  const host = `127.0.0.1:${server.port}`;
  const post = (to: string, deadlineMs = 20_000) =>
    send(webhookAgent(deadlineMs), to, { ...NODE, desc: '"\n' });
  expect((await post(`http://u:p%40@${host}/secret`)).exit).toBe(0);
  expect((await post(`http://${host}/moved`)).err).toEndWith(
    `: ${host} has answered with the status 302\n`,
  );
  expect((await post(`http://${host}/slow`, 20)).err).toEndWith(
    `: ${host} has not answered within 0.02 s\n`,
  );
  expect((await post(`file://${folder}`)).err).toContain("not an http or https URL");
  const body = {
    text: `Node 'n1' is now '"\n'`,
    kind: "node",
    desc: '"\n',
    node: "n1",
    timestamp: "12:00",
  };
  expect(got).toEqual([[`Basic ${btoa("u:p@")}`, body]]);
});

test("the webhook is repeated after 429, 5xx or a refused connection, but not after a lost answer", async () => {
  const listen = (port, data) => Bun.listen({ hostname: "127.0.0.1", port, socket: { data } });
  const [answers, got] = [[429, 503, 200, undefined], []];
  const probe = listen(0, () => {});
  const { port } = probe;
  probe.stop(true);
  const post = () => send(webhookAgent(20_000), `http://127.0.0.1:${port}/`, NODE);
  const first = post();
  await Bun.sleep(100);
  using _server = listen(port, (socket, bytes) => {
    if (!bytes.toString().endsWith("}")) return;
    const status = answers[got.length];
    got.push(status);
    socket.end(status ? `HTTP/1.1 ${status} X\r\nContent-Length: 0\r\n\r\n` : "");
  });
  expect((await first).exit).toBe(0);
  expect((await post()).exit).not.toBe(0);
  expect(got).toEqual(answers);
}, 20_000);

const SERVER_TIME = "Sun, 06 Nov 1994 08:49:37 GMT";

test.concurrent.each([
  ["3", SERVER_TIME, 3000],
  ["Sun, 06 Nov 1994 08:49:40 GMT", SERVER_TIME, 3000],
  ["Sun Nov  6 08:49:40 1994", SERVER_TIME, 3000],
  ["Sun, 06 Nov 1994 08:49:00 GMT", SERVER_TIME, 500],
  ["-60", SERVER_TIME, 500],
  ["soon", SERVER_TIME, 500],
  ["Sun, 06 Nov 1994 09:49:37 GMT", SERVER_TIME, undefined],
  ["Fri, 31 Dec 9999 23:59:59 GMT", "unknown", undefined],
])(
  "after Retry-After: %s at %s, the webhook waits at least %p ms",
  async (asked, date, leastMs) => {
    const times: number[] = [];
    await using server = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      fetch() {
        const status = times.push(performance.now()) === 1 ? 429 : 200;
        return new Response("", { status, headers: { "retry-after": asked, date } });
      },
    });
    const { exit } = await send(webhookAgent(20_000), server.url.href, NODE);
    expect([exit === 0, times.length]).toEqual(leastMs === undefined ? [false, 1] : [true, 2]);
    if (leastMs !== undefined) expect(times[1] - times[0]).toBeGreaterThanOrEqual(leastMs);
  },
  20_000,
);

test("in a flood of alerts about resources, only some wait for another attempt", async () => {
  const flood = MOST_WAITING + 8;
  const tried = new Set();
  await using server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch({ url }) {
      const status = tried.has(url) ? 200 : 429;
      tried.add(url);
      return new Response("", { status });
    },
  });
  const post = (alert, at) => send(webhookAgent(20_000), `${server.url}${at}`, alert);
  const resource = { ...NODE, kind: "resource" };
  const results = await Promise.all([...Array(flood).fill(resource), NODE].map(post));
  expect(results.filter(({ exit }) => exit === 0).length).toBe(MOST_WAITING + 1);
  expect(results.at(-1).exit).toBe(0);
}, 20_000);

test("each chat service gets its own body, in which text stays text", async () => {
  let got = "";
  await using server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch: async (request) => {
      got = await request.text();
      return new Response();
    },
  });
  const post = (webhook_format: string, desc: string) =>
    send(webhookAgent(20_000), server.url.href, { kind: "service", desc }, { webhook_format });
  const [plain, text] = ["<!channel> & *a*", "&lt;!channel&gt; &amp; *a*"];
  const card = { sections: [{ widgets: [{ textParagraph: { text } }] }] };
  const content = {
    $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
    type: "AdaptiveCard",
    version: "1.2",
    body: [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text: plain }] }],
  };
  const contentType = "application/vnd.microsoft.card.adaptive";
  for (const [format, body] of Object.entries({
    slack: { text, mrkdwn: false, unfurl_links: false, unfurl_media: false },
    "google-chat": { fallbackText: plain, cardsV2: [{ cardId: "alert", card }] },
    teams: { type: "message", attachments: [{ contentType, contentUrl: null, content }] },
  })) {
    await post(format, plain);
    expect(JSON.parse(got)).toEqual(body);
    await post(format, "😀&".repeat(9000));
    expect(got).toContain("…");
    expect(Buffer.byteLength(got)).toBeLessThan(28_000);
  }
  await post("teams", "{{DATE(2017-02-14T06:00:00Z)}}");
  expect(got).toContain("{{ DATE");
  expect((await post("irc", plain)).err).toContain('webhook_format="irc" is unknown: use one of');
});

const noOpenssl = whyNoPackages(["openssl"]);
if (noOpenssl !== undefined) console.log(`the webhook over https is skipped: ${noOpenssl}`);

test.skipIf(noOpenssl !== undefined)("the webhook trusts the authority in its file", async () => {
  const [key, cert] = [`${folder}/key`, `${folder}/cert`];
  await Bun.$`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hook -addext subjectAltName=IP:127.0.0.1 -keyout ${key} -out ${cert}`.quiet();
  await using server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    tls: { key: Bun.file(key), cert: Bun.file(cert) },
    fetch: () => new Response(),
  });
  const post = (settings: Variables) => send(webhookAgent(20_000), server.url.href, NODE, settings);
  expect((await post({})).exit).not.toBe(0);
  expect((await post({ webhook_ca_file: cert })).exit).toBe(0);
});
