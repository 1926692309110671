import type { LogEntry, LogIndex, LogStore, StorageFault } from "@aspenjs/ports";

/** Entries that are committed and applied on this node, from the requested index on. */
export type CommittedRead =
  | { readonly kind: "entries"; readonly entries: readonly LogEntry[] }
  /** The log begins after the requested index, because it was compacted or a snapshot replaced it. */
  | { readonly kind: "compacted"; readonly firstIndex: LogIndex };

export type CommittedReadOutcome = CommittedRead | { readonly kind: "fault"; readonly fault: StorageFault };

export interface CommittedRange {
  readonly fromIndex: LogIndex;
  /**
   * The commit index as the core knows it. The state machine may be ahead, when it has installed a snapshot that has
   * not replaced the log yet. The log may then still hold uncommitted entries of an old leader, which must not be read.
   */
  readonly committed: LogIndex;
  readonly applied: LogIndex;
}

/**
 * Reads entries that are committed and applied. It is synchronous, so that no compaction can happen during the read.
 */
export function readCommittedEntries(
  logStore: LogStore,
  { fromIndex, committed, applied }: CommittedRange,
  bytesMax: number,
): CommittedReadOutcome {
  const { purged, last } = logStore.state;
  if (fromIndex <= purged.index) return { kind: "compacted", firstIndex: purged.index + 1 };
  const end = Math.min(committed, applied, last.index) + 1;
  if (fromIndex >= end) return { kind: "entries", entries: [] };
  const outcome = logStore.read(fromIndex, end, bytesMax);
  return outcome.kind === "purged" ? { kind: "compacted", firstIndex: outcome.purged.index + 1 } : outcome;
}
