/** One thing to know, with its mark. */
import type { ComponentChildren } from "preact";
import { Mark } from "./marks.tsx";
import "./notice.css";

const marks = {
  good: { name: "started", tone: "run" },
  bad: { name: "failed", tone: "bad" },
  changed: { name: "changed", tone: "hand" },
  plain: { name: "can-run", tone: "idle" },
} as const;

interface NoticeProps {
  readonly kind: keyof typeof marks;
  readonly children: ComponentChildren;
}

export function Notice({ kind, children }: NoticeProps) {
  return (
    <p class="stay">
      <Mark {...marks[kind]} />
      <span>{children}</span>
    </p>
  );
}

/** What can be lost by a command. */
export function Danger({ text }: { readonly text: string }) {
  return (
    <Notice kind="bad">
      <b>Danger:</b> {text}
    </Notice>
  );
}
