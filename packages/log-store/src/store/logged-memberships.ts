import type { LogEntry, LogIndex, StoredMembership } from "@aspenjs/ports";

/**
 * The membership entries of a log. There are few, so they are kept in memory, and a starting node need not search for
 * them.
 */
export class LoggedMemberships {
  #stored: readonly StoredMembership[] = [];

  after(index: LogIndex): readonly StoredMembership[] {
    return this.#stored.filter(({ logId }) => logId.index > index);
  }

  push({ term, index, payload }: LogEntry): void {
    if (payload.kind !== "membership") return;
    this.#stored = [...this.#stored, { logId: { term, index }, membership: payload.membership }];
  }

  truncateFrom(from: LogIndex): void {
    this.#stored = this.#stored.filter(({ logId }) => logId.index < from);
  }

  dropThrough(through: LogIndex): void {
    this.#stored = this.after(through);
  }

  clear(): void {
    this.#stored = [];
  }
}
