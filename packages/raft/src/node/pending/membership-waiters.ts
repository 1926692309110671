import { isJoint, type LogIndex, type Membership, type StoredMembership } from "@aspenjs/ports";

interface Waiter {
  readonly from: LogIndex;
  readonly resolve: (membership: Membership) => void;
  readonly reject: (error: Error) => void;
}

/**
 * The callers that wait for a membership change. Each waits until a membership that is not joint is committed at or
 * after the first entry of its change.
 */
export class MembershipWaiters {
  #waiters: Waiter[] = [];

  wait(from: LogIndex): Promise<Membership> {
    return new Promise((resolve, reject) => this.#waiters.push({ from, resolve, reject }));
  }

  noteCommitted({ logId, membership }: StoredMembership): void {
    if (isJoint(membership)) return;
    const done = this.#waiters.filter((waiter) => waiter.from <= logId.index);
    this.#waiters = this.#waiters.filter((waiter) => waiter.from > logId.index);
    for (const waiter of done) waiter.resolve(membership);
  }

  rejectAll(error: Error): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter.reject(error);
  }
}
