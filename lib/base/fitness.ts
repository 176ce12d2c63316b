/** What ocf:quorate:Fitness publishes about a node, for the agent and for all who read it. */

/** The values of its attribute. They are scores, and each step outweighs stickiness and ordinary preferences. */
export const FITNESS = {
  /** Nothing answers, or no interface has a carrier. */
  dead: 0,
  /** Something answers, but not as it should. */
  failing: 10_000,
  /** Better than a node that fails, but no reason to leave one that works. */
  unproven: 20_000,
  fit: 30_000,
} as const;

/** Returns the name of the attribute that says why a node is not fit. */
export const causeAttribute = (attribute: string): string => `${attribute}-cause`;

/** With this attribute of an operation, the manager has a hook repeated: its value changes whenever that is due. */
export const HOOK_OCCASION = "CRM_meta_occasion";

/** How many misses in a row make a node unfit. */
export const DEFAULT_FALL = "3";

/** With this attribute of a monitor, the manager lets a service's addresses be put back in place. */
export const MAY_PUT_BACK = "CRM_meta_may_put_back";

/** A redirection shows that a site is alive. */
export const ALIVE_STATUSES = "200-399";
