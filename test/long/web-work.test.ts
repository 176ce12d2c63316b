/** A day's work in the web UI, in a browser and with a real cluster. Each journey begins with what the one before has left. */
import {
  afterAll,
  afterEach,
  beforeAll,
  describe,
  expect,
  setDefaultTimeout,
  test,
} from "bun:test";
import type { Browser, Page } from "playwright-core";
import { faultsOf, LabPage, noBrowser, openBrowser } from "../e2e/browser.ts";
import { allOnline, startNodes, status } from "../e2e/cluster.ts";
import { Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";

const skip = noBrowser ?? whyNotAsRoot();
if (skip !== undefined) console.log(`journeys of a day's work skipped: ${skip}`);
setDefaultTimeout(180_000);

const SERVICES = `crm -F configure << 'END'
rsc_defaults resource-stickiness=10
primitive power stonith:fence_lab
primitive spare stonith:fence_lab
primitive db ocf:pacemaker:Dummy description="Orders <b>and</b> invoices" params passwd=hunter-two op monitor interval=1s
primitive geo ocf:pacemaker:Dummy
primitive disk ocf:pacemaker:Dummy
primitive shop ocf:pacemaker:Dummy
primitive ledger ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
location home db 100: server8
rsc_ticket geo-needs east: geo
tag critical db
commit
END
crm node attribute server8 set rack seven
crm node status-attr server8 set warmth 21`;
/** The agent writes this file when it starts. */
const fileOf = (id: string) => `/run/resource-agents/Dummy-${id}.state`;

describe.skipIf(skip !== undefined)("a day's work in the web UI", () => {
  let lab: Lab;
  let served: LabPage;
  let browser: Browser;
  let page: Page;
  let faults: string[] = [];

  const press = (name: string | RegExp) => page.getByRole("button", { name, exact: true }).click();
  const configuration = () => lab.must("server7", "crm configure show");
  const hostsOf = async (id: string) => {
    const found = await Promise.all(lab.hosts.map((host) => lab.sh(host, `test -e ${fileOf(id)}`)));
    return lab.hosts.filter((_, at) => found[at]?.exit === 0);
  };
  const waitFor = (what: string, isTrue: () => Promise<boolean>) =>
    until(
      what,
      60_000,
      async () => (await isTrue()) || undefined,
      () => status(lab, "server6"),
    );
  const runsOn = (id: string, count: number) =>
    waitFor(`${id} runs ${count} times`, async () => (await hostsOf(id)).length === count);
  const statusHas = (text: RegExp, isThere = true) =>
    waitFor(
      `${text} is ${isThere}`,
      async () => text.test(await status(lab, "server6")) === isThere,
    );

  /** Presses a button, reads its plan, and agrees. Until then, nothing changes. */
  async function act(button: string, label: string, ...plan: readonly (string | RegExp)[]) {
    const settings = () => lab.must("server7", "crm configure show; crm_ticket --info");
    const before = await settings();
    await press(`${button} …`);
    const question = page.getByRole("alertdialog", { name: label });
    for (const text of plan) await question.getByText(text).first().waitFor();
    faults.push(...(await faultsOf(page)));
    expect(await settings()).toBe(before);
    await question.getByRole("button", { name: label, exact: true }).click();
    await page.getByRole("status").getByText("Done.").waitFor();
  }

  async function planForm() {
    faults.push(...(await faultsOf(page)));
    await page.locator("form").getByRole("button", { name: "See what happens" }).click();
  }

  /** Plans what the open form says, and commits it. */
  async function commitForm() {
    await planForm();
    await press(/^Commit as/);
    await page.getByText("The configuration is now").waitFor();
  }

  beforeAll(async () => {
    lab = Lab.open(`work${process.pid}`, "3", "--form=nodelist", "--transport=knet", "--secauth");
    await startNodes(lab);
    await allOnline(lab, "server6");
    await lab.must("server6", SERVICES);
    served = await LabPage.open(lab);
    browser = await openBrowser();
    page = await browser.newPage({
      baseURL: served.address,
      viewport: { width: 1440, height: 900 },
    });
    await runsOn("db", 1);
  });
  afterEach(() => {
    const found = faults;
    faults = [];
    expect(found).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    served?.process.kill();
    lab?.down();
  });

  test("a resource shows how it is configured, but not its password", async () => {
    await page.goto("/why/db");
    const details = page.getByRole("region", { name: "How it is configured" });
    await details.getByText("In crm syntax").click();
    const text = await details.textContent();
    for (const part of [
      "Orders <b>and</b> invoices",
      "******",
      "interval=1s",
      "location home",
      "critical",
    ]) {
      expect(text).toContain(part);
    }
    expect(await page.content()).not.toContain("hunter-two");
  });

  test("a resource is stopped, started and restarted", async () => {
    await act("Stop", "Stop db", "db stops on server8.");
    await runsOn("db", 0);
    await act("Start", "Start db", "db starts, and nothing is interrupted.");
    await runsOn("db", 1);
    await lab.must("server8", `echo old > ${fileOf("db")}`);
    await act("Restart", "Restart db", /^db will be down/);
    await runsOn("db", 1);
    expect(await lab.must("server8", `cat ${fileOf("db")}`)).not.toContain("old");
  });

  test("a plan that no longer applies is not carried out", async () => {
    await press("Stop …");
    await page.getByText("db stops on server8.").waitFor();
    await lab.must("server7", "crm --wait configure colocation near inf: shop db");
    await press("Stop db");
    await page.getByText("this is a new plan").waitFor();
    await page.getByRole("alertdialog").getByRole("row", { name: /^shop/ }).waitFor();
    await press("Cancel");
    expect(await hostsOf("db")).toEqual(["server8"]);
    await lab.must("server7", "crm configure delete near");
  });

  test("a resource is left alone and managed again, also by its maintenance", async () => {
    await act("Stop managing", "Stop managing db", "will neither stop, start nor move db");
    await statusHas(/db\s.*unmanaged/);
    await act("Manage", "Manage db", "The cluster checks db again");
    await statusHas(/db\s.*unmanaged/, false);
    await act("Put in maintenance", "Put db in maintenance", "Monitoring ends too.");
    await statusHas(/db\s.*(maintenance|unmanaged)/);
    await act("End maintenance", "End maintenance of db", "The cluster checks db again");
    await statusHas(/db\s.*(maintenance|unmanaged)/, false);
  });

  test("a node shows its attributes, and goes into maintenance and standby", async () => {
    await page.goto("/nodes/server8");
    await page.getByRole("definition").getByText("seven").waitFor();
    await page.getByRole("definition").getByText("21 until the node leaves").waitFor();
    await act("Start maintenance", "Start maintenance of server8", "the resources on server8");
    await statusHas(/server8.*maintenance/);
    await act("End maintenance", "End maintenance of server8", "Nothing will stop");
    await act("Put in standby", "Put server8 in standby", /db.* to server[67]/);
    await statusHas(/db\s.*Started server[67]/);
    await act("End standby", "End standby of server8", /db.* to server8/);
    await statusHas(/db\s.*Started server8/);
  });

  test("the whole cluster goes into maintenance and comes back", async () => {
    await page.goto("/cluster");
    await act("Put the cluster in maintenance", "Put the cluster in maintenance", "any resource");
    await page.getByText("The cluster is in maintenance.").waitFor();
    expect(await configuration()).toMatch(/maintenance-mode="?true/);
    await act("End maintenance of the cluster", "End maintenance of the cluster", "all resources");
    await page.getByText("The cluster is not in maintenance.").waitFor();
  });

  test("a ticket is granted with its danger in sight, put in standby, and revoked", async () => {
    // The page still shows the outcome of the last action.
    await page.reload();
    await page.getByRole("article", { name: "Ticket east" }).getByText("run twice").waitFor();
    await act("Grant to this site", "Grant east to this site", /^geo starts/, "run twice");
    await runsOn("geo", 1);
    await act("Put in standby", "Put east in standby", /^geo stops/);
    await runsOn("geo", 0);
    await act("End standby", "End standby of east", /^geo starts/);
    await runsOn("geo", 1);
    await act("Revoke", "Revoke east", /^geo stops/, "loss policy");
    await runsOn("geo", 0);
  });

  test("advice shows its danger, and a template can only be copied", async () => {
    await page.goto("/why/geo");
    await page.getByText("crm site ticket grant east").first().waitFor();
    await page
      .getByText(/^Danger:/)
      .first()
      .waitFor();
    await lab.must(
      "server7",
      "crm resource param power set pcmk_host_list server6; crm resource param spare set pcmk_host_list server6",
    );
    await page.goto("/nodes");
    const template = page.locator(".template").first();
    await template.waitFor();
    await page.getByText("A template").first().waitFor();
    expect(await template.locator("button, a").allInnerTexts()).toEqual(["Copy"]);
    faults.push(...(await faultsOf(page)));
    await lab.must(
      "server7",
      "crm resource param power delete pcmk_host_list; crm resource param spare delete pcmk_host_list",
    );
  });

  test("the report has all hosts, and no password", async () => {
    await page.goto("/cluster");
    const saving = page.waitForEvent("download", { timeout: 120_000 });
    await press("Download the report");
    const download = await saving;
    expect(download.suggestedFilename()).toMatch(/^crm_report-[\d-]+\.tar\.(bz2|gz)$/);
    const tar = async (option: string) => Bun.$`tar ${option} ${await download.path()}`.text();
    const names = await tar("-tf");
    for (const host of lab.hosts) expect(names).toContain(`/${host}/cib.xml`);
    const contents = await tar("-xOf");
    expect([contents.includes('name="passwd"'), contents.includes("hunter-two")]).toEqual([
      true,
      false,
    ]);
  });

  test("a running resource cannot be renamed in the text, but can be deleted", async () => {
    await page.goto("/change");
    const editor = page.getByRole("textbox", { name: "Configuration" });
    await waitFor("the text is there", async () => (await editor.inputValue()) !== "");
    const text = await editor.inputValue();
    await editor.fill(text.replace("primitive disk ", "primitive volume "));
    await press("See what happens");
    await page.getByText("resource disk is running, can't delete it").first().waitFor();
    expect(await page.getByRole("button", { name: /^Commit as/ }).count()).toBe(0);
    await editor.fill(text.replace(/^primitive disk .*\n/m, ""));
    await press("See what happens");
    await page
      .getByText(/^disk stops/)
      .first()
      .waitFor();
    await press("Discard");
  });

  test("forms make a group and a promotable clone", async () => {
    await page.goto("/change");
    await press(/Make a group$/);
    await page.getByLabel("Name of the group").fill("store");
    for (const id of ["shop", "geo", "disk"])
      await page.getByLabel("Add a member").selectOption(id);
    await press("Remove geo");
    await commitForm();
    expect(await configuration()).toContain("group store shop disk");
    await press("change something else");
    await press(/Make a clone$/);
    await page.getByLabel("Resource to clone").selectOption("ledger");
    await page.getByLabel("How many instances").fill("2");
    await page.getByLabel("One instance is promoted").check();
    await commitForm();
    await statusHas(/ledger-clone[\s\S]*(Promoted|Masters): \[ server\d \]/);
  });

  test("a form sets the fencing levels of one node, and keeps those of the others", async () => {
    await lab.must("server7", "crm configure fencing_topology server7: spare");
    await page.goto("/change");
    await press(/Set fencing levels$/);
    await page.getByLabel("Node to fence").selectOption("server8");
    await page.getByLabel("Add a device to level 1").selectOption("power");
    await page.getByLabel("Add a device to level 2").selectOption("spare");
    await page.getByLabel("Add a device to level 2").selectOption("power");
    await commitForm();
    expect(await configuration()).toMatch(/server7: spare[\s\\]+server8: power spare,power/);
  });

  test("the graph follows the configuration, and leads to a resource", async () => {
    await page.goto("/cluster");
    await page.getByText("There is no order or colocation to draw.").waitFor();
    await lab.must(
      "server7",
      `crm configure << 'END'
order store-late Mandatory: ledger-clone:promote shop:start
colocation store-near inf: store ledger-clone:Promoted
colocation spread -10: geo db store
commit
END`,
    );
    const arrow = "store after the primary of, with the primary of ledger-clone";
    await page.locator("figure g", { hasText: arrow }).waitFor();
    faults.push(...(await faultsOf(page)));
    await page.getByRole("link", { name: "ledger-clone" }).click();
    await page.waitForURL("**/why/ledger-clone");
  });

  test("a form lets a user change one resource, and only that", async () => {
    await lab.must("server7", "useradd -G haclient anna");
    await page.goto("/change");
    await press(/Give a user access$/);
    await page.getByLabel("A user in the group haclient").fill("anna");
    await page.getByLabel("Reads everything, and changes").selectOption("some resources");
    await page.getByLabel("Add a resource").selectOption("geo");
    await commitForm();
    const stop = (id: string) => lab.sh("server7", `runuser -u anna -- crm resource stop ${id}`);
    expect([(await stop("geo")).exit, (await stop("db")).exit]).toEqual([0, 1]);
  });

  test("a healthy node is fenced, and the plan for the next one names the quorum", async () => {
    await page.goto("/nodes/server8");
    await act("Fence", "Fence server8", "server8 is fenced.", "Nothing on it is shut down");
    await statusHas(/db\s.*Started server[67]/);
    expect(lab.verb("log")).toMatch(/reboot server8 .*done/);
    await page.goto("/nodes/server6");
    await press("Fence …");
    await page.getByText("Without server6, the cluster loses its quorum.").waitFor();
    await page.getByText("This page comes from server6.").waitFor();
    await press("Cancel");
  });

  test("just after a node has died, Log shows the lines that it can get, and later all others once", async () => {
    const lines = 600;
    await lab.until("server8", "service corosync start");
    await allOnline(lab, "server6");
    for (const host of lab.hosts) {
      const line = `$(date '+%b %d %T') ${host} pacemakerd [1] notice: marker %g of ${host}`;
      await lab.must(host, `seq -f "${line}" ${lines} >> /var/log/pacemaker/pacemaker.log`);
    }
    await page.goto("/log?text=marker+1+of");
    await page.getByText("The log of all three nodes.").waitFor();
    await lab.power("off", "server7");
    await page.goto("/log?text=marker");
    await page.getByText("server7: it has not answered yet").waitFor();
    const texts = page.locator("[data-line] .text");
    expect(await texts.allTextContents()).toContain(`marker ${lines} of server6`);
    await page
      .getByText("The log of two nodes; server7 is unreachable.")
      .waitFor({ timeout: 60_000 });
    for (const last of [999, 2 * lines - 1]) {
      await press("Earlier lines");
      await texts.nth(last).waitFor();
    }
    const written = ["server6", "server8"].flatMap((host) =>
      Array.from({ length: lines }, (_, at) => `marker ${at + 1} of ${host}`),
    );
    expect((await texts.allTextContents()).sort()).toEqual(written.sort());
  });
});
