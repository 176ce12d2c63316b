/** The alert agent that sends a mail for each event, through this host's `sendmail`. */
import { CrmError } from "../../lib/base/error.ts";
import { selfCommand } from "../../lib/runtime/command-line.ts";
import { nodeOs, nodePath } from "../../lib/runtime/engine/builtin.ts";
import type { ProgramCall } from "../program.ts";
import {
  type Alert,
  checkDelivery,
  DEADLINE_MS,
  defineAlert,
  oneLine,
  sentence,
  variableLines,
} from "./alert.ts";

/** A mail about trouble must not wait for the cluster that has it. */
const NAME_MS = 3000;
/** The bytes in a line of a mail (RFC 5322). Exim bounces a mail with more. */
const LONGEST_LINE = 998;
/** The subject fits into one line. The body has the whole text. */
const LONGEST_SUBJECT = 900;

async function clusterName({ run }: ProgramCall): Promise<string> {
  const query = [...selfCommand(), "crm_attribute", "--query", "-n", "cluster-name", "-q"];
  const { exit, stdout } = await run(query, { timeoutMs: NAME_MS });
  return exit === 0 ? stdout.trim() : "";
}

/** The original words one kind differently here than in files. */
function topic(alert: Alert): string {
  const { kind, node = "", attribute_name = "", attribute_value = "" } = alert;
  if (kind !== "attribute") return sentence(alert);
  return `The '${attribute_name}' attribute of the '${node}' node was updated in '${attribute_value}'`;
}

/** Returns text as the value of a header, which can only have ASCII (RFC 2047). */
function headerText(text: string): string {
  const line = oneLine(text).slice(0, LONGEST_SUBJECT);
  if (/^[ -~]*$/.test(line) && !line.includes("=?")) return line;
  const pieces = line.match(/.{1,11}/gsu) ?? [];
  return pieces.map((piece) => `=?UTF-8?B?${Buffer.from(piece).toString("base64")}?=`).join("\n ");
}

/** Returns a line as quoted-printable (RFC 2045), in pieces that the mail reader joins again. */
function quotedPrintable(line: string): string {
  // A final dot could get a line of its own, which ends the mail for sendmail.
  const quoted = line.replace(/[^ -<>-~]|[ .]$/gu, (one) =>
    Buffer.from(one).toString("hex").toUpperCase().replace(/../g, "=$&"),
  );
  return (quoted.match(/.{1,75}(?<!=.?)/g) ?? []).join("=\n");
}

/** A body is encoded only if it has to be, because users' filters read it as it is. */
function encodedBody(text: string): { readonly encoding: string; readonly body: string } {
  const lines = text.split("\n");
  return lines.every((line) => Buffer.byteLength(line) <= LONGEST_LINE)
    ? { encoding: "8bit", body: text }
    : { encoding: "quoted-printable", body: lines.map(quotedPrintable).join("\n") };
}

function address(what: string, text: string): string {
  if (!/\p{Cc}/u.test(text)) return text;
  throw new CrmError(`${what} "${text}" is not a mail address`);
}

export default defineAlert("a mail address", async (to, alert, call) => {
  const client = call.env["email_client"] || "sendmail";
  if (nodePath().basename(client) !== "sendmail") {
    throw new CrmError(`email_client="${client}" is not supported: use sendmail, or its path`);
  }
  const sender = address(
    "email_sender",
    call.env["email_sender"] || `hacluster@${nodeOs().hostname()}`,
  );
  const { encoding, body } = encodedBody(variableLines(alert));
  const headers = [
    `From: ${sender}`,
    `To: ${address("the recipient", to)}`,
    `Return-Path: ${sender}`,
    `Subject: ${headerText(`${alert["timestamp"] ?? ""} ${await clusterName(call)}: ${topic(alert)}`)}`,
    "MIME-Version: 1.0",
    "Content-Type: text/plain; charset=UTF-8",
    `Content-Transfer-Encoding: ${encoding}`,
  ];
  const stdin = `${headers.join("\n")}\n\n${body}`;
  const done = await call.run([client, "-t", "-f", sender], { stdin, timeoutMs: DEADLINE_MS });
  checkDelivery(client, "a mail server such as postfix", done);
});
