/** Which answers of real agents count against the host that has its turn. */
import { afterAll, expect, test } from "bun:test";
import { resolve } from "node:path";
import { complaintsOn } from "../../../../lib/features/maintain/command/complaints.ts";
import { AgentTrials } from "../../../../lib/host/agents/trials.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { docOf, THEN } from "./clusters.ts";

// An agent that is not installed is run by the program itself, which would be this file.
const [, testFile] = process.argv;
process.argv[1] = resolve(import.meta.dir, "../../../../cmd/main.ts");
afterAll(() => {
  process.argv[1] = testFile;
});

async function complaints(lines) {
  const status = readStatus(docOf(lines), THEN);
  const own = status.nodes.find(({ name }) => name === "a");
  return Object.fromEntries(await complaintsOn(new AgentTrials([]), status, own));
}

test("an agent that is missing, or refuses its parameters, is a complaint with its exit code", async () => {
  const found = await complaints(
    "run db b; primitive gone ocf:nobody:Missing; run gone b; primitive gateway ocf:pacemaker:ping; run gateway c",
  );
  expect(found).toEqual({ db: "", gone: "exit code 5", gateway: "exit code 6" });
});

test("the agents of services that run on this host, or nowhere, are not asked", async () => {
  expect(await complaints("run db a; primitive gone ocf:nobody:Missing")).toEqual({});
});
