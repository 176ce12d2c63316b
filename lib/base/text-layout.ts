/** The host's choice of the crmsh whose text `show`, `save`, `edit` and `filter` print. It is not a user preference, since scripts run as any user. */

/** The versions of crmsh whose text can be printed (lib/crm/SHELL.md "How objects are shown"). The first is the default. */
export const TEXT_LAYOUTS = ["1.2.6", "4.4.1"] as const;
export type TextLayout = (typeof TEXT_LAYOUTS)[number];

export const LAYOUT_FILE = "/etc/crm/text-layout";

/** What the hosts of those who come from crmsh get. */
export const CRMSH_LAYOUT: TextLayout = "4.4.1";

export const layoutNamed = (word: string): TextLayout | undefined =>
  TEXT_LAYOUTS.find((one) => one === word.trim());
