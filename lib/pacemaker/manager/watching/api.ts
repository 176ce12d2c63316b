/** What the manager has its host watch between two monitors, and what it hears back (BEHAVIOUR.md "Early monitors"). */

/** Something whose change is a reason to monitor a resource. */
export type Subject =
  /** The systemd unit behind this agent, if there is one. */
  | { readonly kind: "unit"; readonly standard: string; readonly agent: string }
  | { readonly kind: "process"; readonly pid: number }
  /** The address that is `offset` after `ip`, and the carrier of its interface. */
  | { readonly kind: "address"; readonly ip: string; readonly offset: number }
  /** Without a name: every interface that has an address. */
  | { readonly kind: "carrier"; readonly nic: string | undefined };

/** Replaces what is watched for a resource; no subjects end the watch. What has already happened to a subject is reported too. */
export interface WatchEffect {
  readonly kind: "watch";
  readonly resource: string;
  readonly subjects: readonly Subject[];
}

/** A subject has changed. This proves nothing about the resource. */
export interface NoticedEvent {
  readonly kind: "noticed";
  readonly resource: string;
  /** For the log, such as "process 412 has ended". */
  readonly what: string;
  /** Somebody has stopped it, and may start it again. */
  readonly isOnRequest: boolean;
}
