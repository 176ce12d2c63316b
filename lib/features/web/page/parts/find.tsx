/** Finds a resource or a node by a part of its name. The key "/" opens it. */
import { signal, useSignal } from "@preact/signals";
import { createRef } from "preact";
import { matches } from "../../find.ts";
import { snapshot } from "../live.ts";
import { go } from "../router.ts";

const isOpen = signal(false);
const dialog = createRef<HTMLDialogElement>();

const isTyping = (target: EventTarget | null) =>
  target instanceof HTMLElement &&
  target.closest("input, textarea, select, [contenteditable]") !== null;

/** Opens the search at once, so that it gets every letter of a fast typist. */
export function openFind(): void {
  dialog.current?.showModal();
  isOpen.value = true;
}

/** Lets the key "/" open the search. */
export function followFindKey(): void {
  addEventListener("keydown", (event) => {
    if (event.key !== "/" || event.ctrlKey || event.metaKey || isTyping(event.target)) return;
    event.preventDefault();
    openFind();
  });
}

/** The search. It is there while it is closed, too. */
export function Find() {
  const text = useSignal("");
  const chosen = useSignal(0);
  const state = isOpen.value ? snapshot.value : undefined;
  const found = state === undefined ? [] : matches(state, text.value);
  const close = () => dialog.current?.close();
  const onClose = () => {
    isOpen.value = false;
    text.value = "";
    chosen.value = 0;
  };
  const visit = (path: string | undefined) => {
    if (path === undefined) return;
    close();
    go(path);
  };
  const onKey = (event: KeyboardEvent) => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (event.key === "Enter") visit(found[chosen.value]?.path);
    if (event.key === "Enter" || step !== 0) event.preventDefault();
    if (found.length > 0) chosen.value = (chosen.value + step + found.length) % found.length;
  };
  return (
    <dialog ref={dialog} class="find" aria-label="Find" onClose={onClose}>
      <input
        type="text"
        aria-label="Name of a resource or node"
        placeholder="Resource or node"
        value={text.value}
        onInput={(event) => {
          text.value = event.currentTarget.value;
          chosen.value = 0;
        }}
        onKeyDown={onKey}
      />
      <ul>
        {found.map(({ name, about, path }, i) => (
          <li key={path}>
            <a href={path} class={i === chosen.value ? "chosen" : undefined} onClick={close}>
              {name} <small>{about}</small>
            </a>
          </li>
        ))}
      </ul>
      {found.length === 0 && <p class="quiet">Nothing has this name.</p>}
    </dialog>
  );
}
