/** `bun run-files.ts WRITER READER`, with an empty /run of its own: one tree leaves its notes there, and the other prints what it reads. */
import { loaderOf } from "./states.ts";

const [writer, reader] = [loaderOf(process.argv[2]), loaderOf(process.argv[3])];
const ALERTS = "lib/host/agents/alert-results";
const MARKS = "lib/runtime/resources-mark";
const alert = { id: "mail", path: "/bin/true" };

const { noteDelivery } = await writer(ALERTS);
noteDelivery({ ...alert, recipientId: "back" }, "has timed out");
noteDelivery({ ...alert, recipientId: "back" }, undefined);
noteDelivery({ ...alert, recipientId: "down" }, "has failed");
const { markResources, unmarkResources } = await writer(MARKS);
unmarkResources(["web", "db"]);
markResources("n1");

const { alertLoss, alertTrouble } = await reader(ALERTS);
const { markedNodeName, unstoppedText } = await reader(MARKS);
const asked = { ...alert, recipientIds: ["back", "down"] };
console.log([alertLoss(asked), alertTrouble(asked), markedNodeName(), unstoppedText()].join("\n"));
