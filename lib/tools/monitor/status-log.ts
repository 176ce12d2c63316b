/** Prints messages about a status to stderr, in the form of the original's log, if -V or PCMK_stderr asks for them. */
import { isTrue } from "../../base/truth.ts";
import type { Session } from "../../cli/tool.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { textForm } from "../../pacemaker/view/form.ts";
import { messagesInForm } from "../../pacemaker/view/status-messages.ts";

/** Prints the messages that came up while `status` was read, if the user asked for them. */
export function logStatus(verbosity: number, session: Session, status: ClusterStatus): void {
  if (verbosity === 0 && !isTrue(session.env["PCMK_stderr"])) return;
  const form = textForm(status.options.texts.get("cluster-infrastructure"));
  for (const { level, source, text } of messagesInForm(status.messages, form)) {
    const head =
      form === "classic" ? `${level.padStart(8)}: ${source}: \t` : `${source} \t${level}: `;
    session.warn(`${head}${text}\n`);
  }
}
