/** A provider's route comes to the only host that has the address, as soon as docs/reference/services.md says. */
import { NotLive } from "../../audits/violation.ts";
import { isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";

const AFTER_MERGE_MS = 20_000;
/** While a node is missing, the hook is repeated after a minute, and then after pauses that double. */
const FIRST_REPEAT_MS = 75_000;

export class Route implements Judge {
  constructor(private readonly trial: Trial) {}

  awaited(): string | undefined {
    const { trial } = this;
    const { world, cluster, services, struckAt } = trial;
    if (!cluster.hasHook) return undefined;
    const [holder, second] = trial.holdersOf(cluster.things[0]);
    if (holder === undefined || second !== undefined || !works(holder)) return undefined;
    if (services.route === holder.name || trial.isLeftAlone(cluster.things[0], holder, holder))
      return undefined;
    const text = `the provider routes to ${services.route}, and ${holder.name} serves`;
    const allowedMs = isWhole(world) ? AFTER_MERGE_MS : struckAt + FIRST_REPEAT_MS;
    if (world.now > struckAt + allowedMs) throw new NotLive(text);
    return text;
  }
}
