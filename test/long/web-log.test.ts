/**
 * The web UI's log, logins and times, in a browser that is in another zone than the hosts, over HTTPS. The hosts have systemd, and the
 * last one runs the latest release.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import type { Browser, Page } from "playwright-core";
import { runningPid } from "../../lib/features/lab/system/lab.ts";
import { openWebDoor } from "../../lib/features/lab/system/web-door.ts";
import { faultsOf, freePort, noBrowser, openBrowser } from "../e2e/browser.ts";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";
import { LATEST_RELEASE, releaseProgram, whyNoRelease } from "../releases/build.ts";

const skip =
  noBrowser ?? whyNoPackages(["debootstrap"]) ?? whyNoRelease(LATEST_RELEASE) ?? whyNotAsRoot();
if (skip !== undefined) console.log(`the web UI's log and logins are skipped: ${skip}`);
setDefaultTimeout(240_000);

const COMMAND_MS = 120_000;
const LOG = "/var/log/pacemaker/pacemaker.log";
const DOOR = "/run/door.socket";
/** Writes its parameters into the log, without their names. */
const AGENT = `#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Blab" version="1"><parameters><parameter name="password"/><parameter name="pin"/></parameters><actions/></resource-agent>' ;;
start) echo "$(date '+%b %d %T')  Blab($OCF_RESOURCE_INSTANCE)[$$]:    WARNING: tried $OCF_RESKEY_password and $OCF_RESKEY_pin" >> ${LOG}; touch /run/$OCF_RESOURCE_INSTANCE.state ;;
stop) rm -f /run/$OCF_RESOURCE_INSTANCE.state ;;
monitor) test -e /run/$OCF_RESOURCE_INSTANCE.state || exit 7 ;;
esac`;
const SET_UP = `for user in anna rita lena paul emil gina; do useradd -M -G haclient $user; echo "$user:pass $user" | chpasswd; done
crm -F configure <<END
property stonith-enabled=false enable-acl=true
role all read xpath:/cib
role boss write xpath:/cib
acl_target anna boss
${["rita", "lena", "paul", "emil", "gina"].map((user) => `acl_target ${user} all`).join("\n")}
END
systemctl start quorate-web
systemd-run systemd-socket-activate -l ${DOOR} /lib/systemd/systemd-socket-proxyd 127.0.0.1:7630`;
const BAD_GATEWAY = { status: 502, contentType: "text/html", body: "<h1>Bad Gateway</h1>" };

describe.skipIf(skip !== undefined)("the web UI's log, logins and times", () => {
  let lab: Lab;
  let browser: Browser;
  let page: Page;
  let port: number;
  let closeDoor: () => void;

  const must = (line: string, host = "server6") => lab.must(host, line, COMMAND_MS);
  const list = (on = page) => on.getByRole("region", { name: "Log lines" });
  const rows = (text: string | RegExp, on = page) =>
    list(on).getByRole("row").filter({ hasText: text });
  const note = (host: string, text: string) =>
    must(`echo "$(date '+%b %d %T') ${host} pacemakerd [1] notice: ${text}" >> ${LOG}`, host);
  const shot = async (name: string, on = page) => {
    const folder = process.env["SCREENSHOTS"];
    if (folder !== undefined) await on.screenshot({ path: `${folder}/${name}.png` });
  };

  async function newPage(): Promise<Page> {
    const context = await browser.newContext({
      baseURL: `https://127.0.0.1:${port}`,
      ignoreHTTPSErrors: true,
      timezoneId: "America/New_York",
      viewport: { width: 1280, height: 800 },
    });
    context.setDefaultTimeout(60_000);
    return await context.newPage();
  }

  async function logIn(on: Page, user: string): Promise<void> {
    await on.getByLabel("User").fill(user);
    await on.getByLabel("Password").fill(`pass ${user}`);
    await on.getByRole("button", { name: "Log in" }).click();
  }

  async function pageOf(user: string, path = "/"): Promise<Page> {
    const opened = await newPage();
    await opened.goto(path);
    await logIn(opened, user);
    await opened.getByText("Live from").waitFor();
    return opened;
  }

  beforeAll(async () => {
    const release = releaseProgram(LATEST_RELEASE);
    const binds = [BINARY, release].map((program) => `--bind=${dirname(program)}`);
    lab = Lab.open(`weblog${process.pid}`, "3", "--root", debianSystem(), ...binds);
    for (const host of lab.hosts) {
      await lab.until(host, "systemctl is-active multi-user.target");
      await must(
        `${host === "server8" ? release : BINARY} install --systemd; systemctl daemon-reload
        ln -sf /usr/share/zoneinfo/Asia/Kolkata /etc/localtime
        mkdir -p /usr/lib/ocf/resource.d/test; cd /usr/lib/ocf/resource.d/test
        cat > Blab <<'END'\n${AGENT}\nEND\nchmod +x Blab`,
        host,
      );
    }
    await must("quorate init --name web", "server8");
    for (const host of ["server6", "server7"])
      await must(await must("quorate invite | grep 'quorate join'", "server8"), host);
    await must(SET_UP);
    port = freePort();
    closeDoor = await openWebDoor(port, () => `/proc/${runningPid(lab, "server6")}/root${DOOR}`);
    browser = await openBrowser();
    page = await pageOf("anna");
  });
  afterAll(async () => {
    await browser?.close();
    closeDoor?.();
    lab?.down();
  });

  test("over HTTPS, the login is a cookie that neither scripts nor other sites get", async () => {
    expect(await page.context().cookies()).toMatchObject([
      { name: "__Host-quorate", secure: true, httpOnly: true, sameSite: "Strict" },
    ]);
    await page.reload();
    await page.getByRole("button", { name: "Log out anna" }).waitFor();
  });

  test("no host's log shows a password, be it changed or stashed, and no search finds one", async () => {
    for (const host of lab.hosts) {
      await must(`crm -F configure <<END
        primitive on-${host} ocf:test:Blab params password=planted-first pin=planted-pin
        location at-${host} on-${host} inf: ${host}\nEND`);
      await lab.until(host, `grep planted-first ${LOG}`);
      await must(
        `crm resource param on-${host} set password plantedsecond; cibsecret stash on-${host} pin`,
      );
      await lab.until(host, `grep plantedsecond ${LOG}`);
    }
    await must("cibsecret set on-server6 pin planted-kept; crm resource restart on-server6");
    // The restart does not wait for the start.
    await lab.until("server6", `grep planted-kept ${LOG}`);
    await must("cibsecret set on-server6 pin planted-last");
    const reader = await pageOf("rita", "/log?text=tried");
    for (const host of lab.hosts)
      await rows(new RegExp(`on-${host}.*tried \\*{6} and \\*{6}`), reader)
        .first()
        .waitFor();
    expect(await list(reader).textContent()).not.toContain("planted");
    await reader.getByLabel("Search").fill("plant");
    await reader.getByText("The rest has no line").waitFor();
    await reader.close();
    const report = await page.request.post("/api/report", { data: {}, timeout: COMMAND_MS });
    const unpacked = Bun.spawnSync(["tar", "-xzO", "--wildcards", "*/server*/*"], {
      stdin: await report.body(),
    });
    expect(unpacked.stdout.toString()).toContain("tried ****** and ******");
    expect(unpacked.stdout.toString().match(/.*planted.*/g)).toBeNull();
  });

  test("a search reaches rotated files of other hosts, also of the latest release", async () => {
    const line = (host: string, days: number, text: string) =>
      `echo "$(date -d '-${days} days' '+%b %d %T') ${host} pacemakerd [1] notice: ${text}"`;
    const others = ["server7", "server8"];
    for (const host of others) {
      await must(
        `${line(host, 9, `Requesting fencing of long ago by ${host}`)} | gzip > ${LOG}.2.gz
        yes "$(${line(host, 5, "filler")})" | head -n 200000 > ${LOG}.1`,
        host,
      );
    }
    await page.goto("/log?text=requesting+fencing");
    for (const host of others) await rows(`of long ago by ${host}`).waitFor();
    expect(await page.getByText("could not be searched completely").count()).toBe(0);
    await shot("log-search");
    await page.getByLabel("Search").fill("filler");
    await rows("filler").nth(499).waitFor();
    await page.getByRole("button", { name: "Earlier lines" }).click();
    await rows("filler").nth(999).waitFor();
  });

  test("each line comes once, also after the tab was hidden and the backend has restarted", async () => {
    await page.goto("/log?text=marker");
    for (const host of lab.hosts) await note(host, "marker one");
    await rows("marker one").nth(2).waitFor();
    const show = (state: string) =>
      page.evaluate(`Object.defineProperty(document, "visibilityState", { value: "${state}", configurable: true });
        document.dispatchEvent(new Event("visibilitychange"))`);
    await show("hidden");
    for (const host of lab.hosts) await note(host, "marker two");
    await show("visible");
    await rows("marker two").nth(2).waitFor();
    expect(await rows("marker").count()).toBe(6);
    await must("kill $(pgrep -P $(systemctl show --value -p MainPID quorate-web) -u hacluster)");
    await note("server7", "marker three");
    await rows("marker three").waitFor();
    expect(await rows("marker").count()).toBe(7);
  });

  test("an event has one time on all screens, and leads to its moment in the log", async () => {
    await must("crm resource stop on-server7");
    await page.goto("/history");
    await page.getByRole("list", { name: "Events" }).getByRole("button").last().waitFor();
    const { marks } = await (
      await page.request.get(`/api/history?from=${Date.now() - 60_000}`)
    ).json();
    const { at } = marks.at(-1);
    const time = (await must(`date -d @${Math.floor(at / 1000)} +%T`)).trim();
    await page.getByText("Times in IST (UTC+5:30)").first().waitFor();
    await page.getByRole("list", { name: "Events" }).getByRole("button").last().click();
    const shown = await page.getByText(/\d\d:\d\d:\d\d IST \(UTC\+5:30\)/).textContent();
    expect(shown).toContain(time);
    await shot("history");
    await page.getByRole("link", { name: "The log at this moment" }).click();
    await list()
      .getByText("No earlier line")
      .or(list().getByText("Earlier lines"))
      .or(list().getByText("The rest has"))
      .waitFor();
    expect(await page.getByLabel("Go to").inputValue()).toContain(time.slice(0, 5));
    expect(await list().locator("[aria-current]").isVisible()).toBe(true);
    await rows(/Result of stop operation for on-server7/)
      .last()
      .waitFor();
    expect(await faultsOf(page)).toEqual([]);
    await shot("log-moment");
    await page.getByRole("link", { name: "Now", exact: true }).click();
    await page.getByText(time.slice(0, 5)).first().waitFor();
    await shot("now");
  });

  test("the log forgets the filter of an earlier link, and stays in the bar of a phone with large text", async () => {
    await page.goto("/log?resource=on-server6&node=server6");
    await rows("on-server6").first().waitFor();
    await page.getByRole("link", { name: "Now", exact: true }).click();
    await page.setViewportSize({ width: 360, height: 740 });
    const link = page.getByRole("link", { name: "Log", exact: true });
    await link.click();
    await rows("server7").first().waitFor();
    expect(await page.getByLabel("Resource", { exact: true }).inputValue()).toBe("");
    await shot("log-phone");
    await page.addStyleTag({ content: ":root { --t-2: 22px !important }" });
    const { x, width } = await link.boundingBox();
    expect(x + width).toBeLessThanOrEqual(360);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(360);
    await shot("log-phone-large");
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  test("without files, the log is the journal, and only administrators get the manager's part", async () => {
    await must(`rm ${LOG}* /var/log/corosync/*.log /var/log/cluster/*.log || true`);
    await page.goto("/log?node=server6&severity=debug");
    await rows("Result of start operation for on-server6").first().waitFor();
    await rows(/TOTEM|QUORUM/)
      .first()
      .waitFor();
    const ask = async (query: string) =>
      await (await page.request.get(`/api/log?node=server6&${query}`)).json();
    const texts = ({ lines }) => lines.map(({ at, text }) => `${at} ${text}`);
    const all = await ask("at=0");
    const later = await ask(`at=${all.lines[20].at}`);
    const both = [...texts(await ask(`before=${later.last}`)), ...texts(later)];
    expect(both.slice(0, 40).sort()).toEqual(texts(all).slice(0, 40).sort());
    const reader = await pageOf("rita", "/log?node=server6");
    await reader.getByText("only administrators get the manager's lines").waitFor();
    expect(await rows("Result of start", reader).count()).toBe(0);
    await reader.close();
  });

  test.each([
    ["lena", "passwd -l lena"],
    ["paul", "echo paul:another | chpasswd"],
    ["emil", "chage -E 1 emil"],
    ["gina", "gpasswd -d gina haclient"],
  ])("the login of %s ends after `%s`", async (user, command) => {
    const own = await pageOf(user);
    await must(command);
    await own.getByRole("alert").getByText("Your login has ended").waitFor();
    expect((await own.request.get("/api/state")).status()).toBe(401);
    expect((await page.request.get("/api/state")).status()).toBe(200);
    await own.close();
  });

  test("behind a proxy that answers 502, the start, a login, a screen and a logout each say so", async () => {
    const own = await newPage();
    const failing = async (path: string, act: () => Promise<unknown>, text: string | RegExp) => {
      await own.route(path, (route) => route.fulfill(BAD_GATEWAY));
      await act();
      await own.getByRole("alert").getByText(text).waitFor();
      await shot(`failed-${path.replace(/\W/g, "")}`, own);
      await own.unroute(path);
    };
    const click = (role: "link" | "button", name: string) => () =>
      own.getByRole(role, { name, exact: true }).click();
    await failing("**/api/**", () => own.goto("/"), "A proxy has answered 502");
    await failing("**/api/login", () => logIn(own, "anna"), "A proxy has answered 502");
    await logIn(own, "anna");
    await own.getByText("Live from").waitFor();
    await failing("**/api/log?*", click("link", "Log"), "A proxy has answered 502");
    await failing("**/*.js", click("link", "Cluster"), "could not be loaded");
    await failing("**/api/logout", click("button", "Log out anna"), "you may still be logged in");
    await click("button", "Log out anna")();
    await own.getByLabel("Password").waitFor();
    expect(await own.context().cookies()).toEqual([]);
  });
});
