/** The failures of agents that change where a resource belongs. One counts until the same action succeeds there, or the host boots. */
export class FailedActions {
  /** By host, as `ACTION RESOURCE`. */
  private readonly failed = new Map<number, Set<string>>();

  acted(nodeId: number, resource: string, action: string, isDone: boolean, isAborted: boolean) {
    const own = this.failed.get(nodeId) ?? new Set<string>();
    this.failed.set(nodeId, own);
    if (isDone) own.delete(`${action} ${resource}`);
    else if (!isAborted) own.add(`${action} ${resource}`);
  }

  crashed(nodeId: number): void {
    this.failed.delete(nodeId);
  }

  /** Returns whether a failed start keeps a resource from a host. The members of a group are placed together. */
  bans(nodeId: number, resource: string): boolean {
    const fatal = new RegExp(`^start ${resource.replace(/^g\d$/, "g\\d")}$`);
    return [...(this.failed.get(nodeId) ?? [])].some((one) => fatal.test(one));
  }

  get hasFailedPromotion(): boolean {
    return this.failed.values().some((own) => own.has("promote p1"));
  }
}
