/** `quorate status` on real hosts: its watch, users with access rules, and a manager of the latest release. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { isReleaseMissing, LATEST_RELEASE, releaseProgram } from "../releases/build.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`the status on hosts is skipped: ${skip}`);
setDefaultTimeout(240_000);

const WAIT_MS = 60_000;
const as = (user: string): string => `setpriv --reuid ${user} --regid ${user} --init-groups`;

async function startPair(lab: Lab): Promise<void> {
  const token = /join \S+ (\S+)/.exec(await lab.must("server6", "quorate init --name shop"))?.[1];
  await lab.must("server7", `quorate join server6 ${token}`);
  await lab.must(
    "server6",
    "quorate service add www --address 172.25.12.200 --stateless --accept-split",
  );
}

describe.skipIf(skip !== undefined)("quorate status", () => {
  let lab: Lab;
  const run = (line: string): Promise<string> => lab.must("server6", line);
  beforeAll(async () => {
    lab = Lab.open(`status${process.pid}`, "2", "--bare");
    await startPair(lab);
  });
  afterAll(() => lab?.down());

  test("the watch follows a change, and replaces the status while the manager hangs or is stopped", async () => {
    await run("setsid quorate status --watch --output-as=json > /run/watched 2>&1 < /dev/null &");
    const shows = (text: string): Promise<void> =>
      lab.until("server6", `tail -1 /run/watched | grep -q '${text}'`, WAIT_MS);
    await shows('"answer":"yes"');
    await run("crm node standby server7");
    await shows('"state":"standby".*"answer":"no"');
    await run("crm node online server7; kill -STOP $(cat /run/pacemakerd.pid)");
    await shows('"error":".*does not answer');
    await run("kill -CONT $(cat /run/pacemakerd.pid)");
    await shows('"condition":"healthy"');
    await run("crm cluster stop");
    await shows('"error":".*does not run on server6');
    await run("crm cluster start");
    await shows('"condition":"healthy".*"answer":"yes"');
    expect(await run("quorate status")).toMatch(
      /^www +172\.25\.12\.200 +server7 +healthy +yes, on server6$/m,
    );
  });

  test("a user sees what the access rules allow, and nothing that was kept for root", async () => {
    await run("useradd -M -G haclient anna; useradd -M -G haclient ben");
    await run("crm configure role all read xpath:/cib; crm configure role one read ref:www");
    await run("crm configure acl_target anna all; crm configure acl_target ben one");
    await run("crm configure property enable-acl=true; quorate status");
    expect(await run(`${as("anna")} quorate status`)).toMatch(
      /^www .* healthy +unknown$.*not checked: server7/ms,
    );
    expect(await run(`${as("ben")} quorate status`)).toMatch(
      /^Quorum: +unknown$.*^www .* unknown .*not counted/ms,
    );
  });
});

test.skipIf(skip !== undefined || isReleaseMissing("the status beside the latest release"))(
  "a manager of the latest release gives the same status, also from what it has kept",
  async () => {
    const folder = BINARY.replace(/\/[^/]+$/, "");
    const lab = Lab.openWith(
      releaseProgram(LATEST_RELEASE),
      `status-old${process.pid}`,
      "2",
      "--bare",
      "--bind",
      folder,
    );
    try {
      await startPair(lab);
      const twice = await lab.must("server6", `${BINARY} status; ${BINARY} status`);
      expect(twice.match(/^www .* healthy +yes, on server\d$/gm)).toHaveLength(2);
    } finally {
      lab.down();
    }
  },
);
