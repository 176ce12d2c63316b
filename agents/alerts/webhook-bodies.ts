/**
 * What the webhook posts, for each value of `webhook_format`. An event can quote a log, so each
 * chat service gets it in a form where no text becomes markup or mentions people.
 */
import { CrmError } from "../../lib/base/error.ts";
import { escapeText } from "../../lib/base/xml/write.ts";
import { type Alert, oneLine, sentence } from "./alert.ts";

/** With all characters escaped, a message is still below the 28 KB of Teams and Google's 32 KB. */
const MOST_CHARACTERS = 3000;

function chatText(alert: Alert): string {
  const characters = [...oneLine(sentence(alert))];
  const rest = characters.length > MOST_CHARACTERS ? "…" : "";
  return characters.slice(0, MOST_CHARACTERS).join("") + rest;
}

function slackBody(text: string): object {
  return { text: escapeText(text), mrkdwn: false, unfurl_links: false, unfurl_media: false };
}

/** The member `text` has markup that cannot be escaped, whereas a card's paragraph is HTML. */
function googleChatBody(text: string): object {
  const widgets = [{ textParagraph: { text: escapeText(text) } }];
  return { fallbackText: text, cardsV2: [{ cardId: "alert", card: { sections: [{ widgets }] } }] };
}

/** A TextRun has no Markdown. It does expand {{DATE(…)}} and {{TIME(…)}}, unless a space parts them. */
function teamsBody(text: string): object {
  const run = { type: "TextRun", text: text.replace(/\{\{(?=DATE|TIME)/g, "{{ ") };
  const content = {
    $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
    type: "AdaptiveCard",
    version: "1.2",
    body: [{ type: "RichTextBlock", inlines: [run] }],
  };
  const contentType = "application/vnd.microsoft.card.adaptive";
  return { type: "message", attachments: [{ contentType, contentUrl: null, content }] };
}

const BODIES = new Map<string, (alert: Alert) => object>([
  ["event", ({ recipient: _, ...event }) => ({ text: sentence(event), ...event })],
  ["slack", (alert) => slackBody(chatText(alert))],
  ["google-chat", (alert) => googleChatBody(chatText(alert))],
  ["teams", (alert) => teamsBody(chatText(alert))],
]);

/** @throws CrmError if the format is unknown */
export function webhookBody(format: string, alert: Alert): string {
  const bodyOf = BODIES.get(format);
  if (bodyOf !== undefined) return JSON.stringify(bodyOf(alert));
  const known = [...BODIES.keys()].join(", ");
  throw new CrmError(`webhook_format="${format}" is unknown: use one of ${known}`);
}
