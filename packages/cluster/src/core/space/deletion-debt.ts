/**
 * Counts what the deletion of expired keys may take from a disk before it frees anything. The log entry is small, but
 * each key rewrites pages in the write-ahead log, and its value goes into the history.
 */
import type { LogIndex } from "@aspenjs/ports";

/** Three pages: those of the key's row, of its deadline, and of the count of its block. */
const KEY_BYTES = 3 * 4_096;
/** An entry deletes up to 1 MiB of values. The history stores them in the write-ahead log and in the state file. */
const ENTRY_BYTES = 2 * 1_048_576;

/** How many bytes a member could still write above its floor when it had applied the log up to this index. */
export interface Spare {
  readonly spareBytes: number;
  readonly appliedIndex: LogIndex;
}

export class DeletionDebt {
  /** The deletions that some member had not applied at its last measurement. */
  #charges: { readonly index: LogIndex; readonly bytes: number }[] = [];

  /** @param index the deletions are in the log up to this index */
  charge(index: LogIndex, keyCount: number, entryCount: number): void {
    this.#charges.push({ index, bytes: keyCount * KEY_BYTES + entryCount * ENTRY_BYTES });
  }

  /**
   * Returns how many more keys fit all members, and whether one of them should measure again, because the deletions
   * since its measurement may have taken half of its room.
   */
  roomIn(members: readonly Spare[], keysPerEntry: number): { keyCount: number; isOutdated: boolean } {
    this.#charges = this.#charges.filter(({ index }) => members.some(({ appliedIndex }) => appliedIndex < index));
    let leftBytes = Infinity;
    let isOutdated = false;
    for (const { spareBytes, appliedIndex } of members) {
      const debtBytes = this.#charges.reduce((sum, { index, bytes }) => sum + (appliedIndex < index ? bytes : 0), 0);
      leftBytes = Math.min(leftBytes, spareBytes - debtBytes);
      isOutdated ||= debtBytes > Math.max(0, spareBytes / 2);
    }
    return { keyCount: Math.floor(leftBytes / (KEY_BYTES + ENTRY_BYTES / keysPerEntry)), isOutdated };
  }
}
