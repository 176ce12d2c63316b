/** What a node says when the server refuses it because the newest configuration of the cluster does not list it. */
import { shellQuote } from "../../base/shell-quote.ts";
import { NOT_LISTED } from "../server/words.ts";
import type { QdeviceSettings } from "./api.ts";

/** The key of corosync's configuration map in which the client leaves that text for the tools. It exists only during the refusal. */
export const UNLISTED_KEY = "quorate.qdevice.unlisted";

export function unlistedText({ clusterName, device }: QdeviceSettings): string {
  const forget = `corosync-qnetd-tool --forget -c ${shellQuote(clusterName)}`;
  return (
    `${NOT_LISTED}. If this host was removed from the cluster, run "quorate remove --this-host" here. ` +
    `If the cluster was built anew under its old name, run "${forget}" on ${device.host}.`
  );
}
