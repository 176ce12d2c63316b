/** What all forms have in common: they show the commands that they stand for, and plan them. */
import { type ConfigurationForm, commandOf } from "../../change/forms.ts";
import { Command } from "../parts/command.tsx";
import { isBusy, plan } from "./change-state.ts";

/** The command of a form, and the button that plans it. */
function Outcome({ forms }: { readonly forms: readonly ConfigurationForm[] }) {
  const commands = forms.map(commandOf);
  return (
    <>
      {commands.map((command) => (
        <Command key={command} text={command} />
      ))}
      <button type="submit" class="go" disabled={commands.length === 0 || isBusy.value}>
        See what happens
      </button>
    </>
  );
}

interface EditFormProps {
  readonly forms: readonly ConfigurationForm[];
  readonly children: preact.ComponentChildren;
}

export function EditForm({ forms, children }: EditFormProps) {
  const submit = (event: Event) => {
    event.preventDefault();
    void plan(...forms.map(commandOf));
  };
  return (
    <form onSubmit={submit}>
      {children}
      <Outcome forms={forms} />
    </form>
  );
}
