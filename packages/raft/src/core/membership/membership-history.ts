import type { LogId, LogIndex, StoredMembership } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";

/**
 * The last committed membership, and those in the log after it. The latest in the log is in force as soon as it is
 * appended, committed or not (section 4.1). Truncation puts the one before it in force again.
 */
export class MembershipHistory {
  #stored: StoredMembership[];

  /** @param stored the memberships in log order, starting with the one in force at the applied index */
  constructor(stored: readonly StoredMembership[]) {
    assert(stored.length > 0, "there is always a membership, at least the empty one");
    this.#stored = [...stored];
  }

  get effective(): StoredMembership {
    const latest = this.#stored.at(-1);
    assert(latest !== undefined, "there is always a membership");
    return latest;
  }

  /**
   * Returns the membership in force at `index`. For an index before the oldest known membership, it returns that one.
   */
  at(index: LogIndex): StoredMembership {
    const found = this.#stored.findLast((stored) => stored.logId.index <= index) ?? this.#stored[0];
    assert(found !== undefined, "there is always a membership");
    return found;
  }

  uncommittedCount(committed: LogIndex): number {
    return this.#stored.filter(({ logId }) => logId.index > committed).length;
  }

  append(stored: StoredMembership): void {
    assert(stored.logId.index > this.effective.logId.index, "memberships are appended in log order");
    this.#stored.push(stored);
  }

  /** Forgets the memberships from index `from` on. Returns whether another membership is in force now. */
  truncate(from: LogIndex): boolean {
    const kept = this.#stored.filter((stored, position) => position === 0 || stored.logId.index < from);
    const hasChanged = kept.length < this.#stored.length;
    this.#stored = kept;
    return hasChanged;
  }

  /** Forgets memberships that no truncation can put in force again. */
  commit(committed: LogIndex): void {
    const position = this.#stored.findLastIndex((stored) => stored.logId.index <= committed);
    if (position > 0) this.#stored.splice(0, position);
  }

  /** A snapshot's membership replaces those up to its index, or all of them when the snapshot replaces the whole log. */
  restore(stored: StoredMembership, snapshot: LogId, isWhole: boolean): void {
    const behind = isWhole ? [] : this.#stored.filter((kept) => kept.logId.index > snapshot.index);
    this.#stored = [stored, ...behind];
  }
}
