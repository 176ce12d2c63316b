/** The change that is being prepared. It stays while the reader looks at other screens. */

import { computed, signal } from "@preact/signals";
import type { PlanRequest } from "../../change/requests.ts";
import type {
  CommitAnswer,
  ConfigurationAnswer,
  FormChoices,
  PlanAnswer,
} from "../../change/schemas.ts";
import { read, reasonOf, send } from "../api.ts";

/** What the forms offer: of the last plan, or of the configuration as it was read. Undefined until then. */
export const choices = signal<FormChoices | undefined>(undefined);
/** What the text was made from. */
const base = signal({ version: "", text: "" });
export const text = signal("");
/** The last plan; undefined while somebody edits. */
export const planned = signal<PlanAnswer | undefined>(undefined);
export const isBusy = signal(false);
/** Why the last request failed. */
export const trouble = signal("");
/** The version that the last commit has made. */
export const committed = signal("");

/** The commands of forms that make up the whole edit; empty if the text was edited too. */
export const typed = signal<readonly string[]>([]);

export const baseVersion = computed(() => base.value.version);
export const isEdited = computed(() => text.value !== base.value.text);

async function attempt(work: () => Promise<void>): Promise<void> {
  isBusy.value = true;
  trouble.value = "";
  try {
    await work();
  } catch (error) {
    trouble.value = reasonOf(error);
  }
  isBusy.value = false;
}

/** Reads the present configuration, and begins with it. @param undo the changes to take back, as `restore` and `until` */
async function open(undo: readonly [string, string][] = []): Promise<void> {
  const query = undo.length === 0 ? "" : `?${new URLSearchParams([...undo])}`;
  const found = await read<ConfigurationAnswer>(`/api/configuration${query}`);
  choices.value = found;
  base.value = found;
  text.value = found.restored ?? found.text;
  typed.value = [];
  planned.value = undefined;
}

async function ask(commands: readonly string[]): Promise<void> {
  const { version, text: baseText } = base.value;
  const isTyped = !isEdited.value || typed.value.length > 0;
  const request: PlanRequest = { text: text.value, baseVersion: version, baseText, commands };
  const answer = await send<PlanAnswer>("/api/plan", request);
  base.value = answer.base;
  text.value = answer.text;
  choices.value = answer.choices ?? choices.value;
  typed.value = isTyped ? [...typed.value, ...commands] : [];
  planned.value = answer;
}

/** Takes what somebody writes in the editor. */
export function write(next: string): void {
  text.value = next;
  typed.value = [];
}

/**
 * Begins as the address says: `restore=VERSION` prepares the return to an earlier version, with `until=VERSION` only for the changes
 * up to that one. `do=COMMAND` plans a command. Otherwise an edit that was begun goes on.
 */
export function start(query: URLSearchParams): Promise<void> {
  const [restore, command] = [query.get("restore"), query.get("do")];
  const isNew = restore !== null || command !== null;
  return attempt(async () => {
    if (!isNew && isEdited.value) return;
    committed.value = "";
    await open([...query].filter(([key]) => key === "restore" || key === "until"));
    if (isNew) await ask(command === null ? [] : [command]);
  });
}

/** Discards the edit. */
export const restart = () => attempt(open);

/** Plans the text, after the commands of forms if there are any. */
export const plan = (...commands: readonly string[]) => attempt(() => ask(commands));

export function commit(): Promise<void> {
  return attempt(async () => {
    const body = { text: text.value, id: planned.value?.plan?.id };
    committed.value = (await send<CommitAnswer>("/api/commit", body)).version;
    forgetDraft();
    await open();
  });
}

/** Goes back from the plan to the text. */
export function edit(): void {
  planned.value = undefined;
  committed.value = "";
}

const DRAFT = "quorate-draft";

/** A change that is kept in this browser. It has no passwords. */
interface Draft {
  readonly version: string;
  readonly baseText: string;
  readonly text: string;
}

function readDraft(): Draft | undefined {
  const stored = localStorage.getItem(DRAFT);
  return stored === null ? undefined : (JSON.parse(stored) as Draft);
}

export const draft = signal(readDraft());

export function keepDraft({ base: { version, text: baseText }, draft: kept }: PlanAnswer): void {
  const made = { version, baseText, text: kept };
  localStorage.setItem(DRAFT, JSON.stringify(made));
  draft.value = made;
}

export function forgetDraft(): void {
  localStorage.removeItem(DRAFT);
  draft.value = undefined;
}

/** Continues with the draft, and plans it on the present configuration. */
export function openDraft({ version, baseText, text: kept }: Draft): Promise<void> {
  base.value = { version, text: baseText };
  text.value = kept;
  return plan();
}
