/**
 * Lets the carrier checks of all services share what `ip` has listed, until the kernel reports a
 * change of a link, an address or a route.
 */
import { monotonicMs } from "../../../lib/runtime/clock.ts";
import { discardMessages, openNetworkEvents } from "../../../lib/runtime/ffi/kernel-events.ts";
import type { AgentCall, ProgramResult } from "../../agent.ts";

/** The kernel leaves a few changes unreported, such as an IPv6 address that is still tentative. */
const KEPT_MS = 60_000;
const LISTING = /^ip (-[46] )?-json (address|route) show\b/;

export class SharedListings {
  private readonly byCommand = new Map<string, ProgramResult>();
  private events: number | undefined;
  private keptUntil = 0;

  /** Returns a `runSync` that repeats a listing only if its result may have changed. */
  around(runSync: AgentCall["runSync"]): AgentCall["runSync"] {
    return (argv, input) => {
      const command = argv.join(" ");
      if (!LISTING.test(command)) return runSync(argv, input);
      const hasChanged = this.mayHaveChanged();
      if (hasChanged || monotonicMs() >= this.keptUntil) {
        this.byCommand.clear();
        this.keptUntil = monotonicMs() + KEPT_MS;
      }
      const done = this.byCommand.get(command) ?? runSync(argv);
      // The kernel reports that a link is down before it silently removes the link's routes.
      if (!hasChanged && done.exit === 0 && done.stderr === "") this.byCommand.set(command, done);
      return done;
    };
  }

  private mayHaveChanged(): boolean {
    try {
      this.events ??= openNetworkEvents({ withRoutes: true });
      return discardMessages(this.events);
    } catch {
      return true;
    }
  }
}
