/** Which requests each level of flow control holds back. libqb's clients and our servers use the same rule. */

/** 0: open; 1: closed; 2: closed for cpg requests that multicast, open for everything else. */
export type FlowLevel = 0 | 1 | 2;

/** Ids of cpg requests that multicast: whole messages, shared buffers and fragments. */
const CPG_MULTICASTS = [2, 11, 12];
/** Ids of cpg requests that only read: members of a group, the local node, iterations over groups. */
const CPG_QUESTIONS = [3, 4, 5, 6, 7];

const idOf = (message: Uint8Array) => message[0] ?? 0;

/** True if this request has to wait. */
export function isHeldBack(level: number, service: string, message: Uint8Array): boolean {
  if (level !== 2) return level === 1;
  return service === "cpg" && CPG_MULTICASTS.includes(idOf(message));
}

/**
 * True if this request may overtake earlier ones of the same client that are waiting. Only requests that
 * neither change nor send anything may.
 */
export function mayOvertake(service: string, message: Uint8Array): boolean {
  return service === "cpg" && CPG_QUESTIONS.includes(idOf(message));
}
