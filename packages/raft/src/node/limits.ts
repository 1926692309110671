import { assert } from "@aspenjs/runtime/internal";

/** The bounds of `RaftNode`, which runs the core. `RaftConfig` has those of the core itself. */
export const limits = {
  /** The default for how many proposals may wait for their commit. Further callers get `resource_exhausted`. */
  proposalsMax: 8_192,
  proposalBytesMax: 64 * 1024 * 1024,
  /**
   * New commands wait for the previous write of the log, so that they share the next one, but at most this long after
   * its start. On a slow disk, the duration of a sync is added.
   */
  holdMsMax: 10,
  /** After a write was applied, new commands on a fast disk wait this long for the next commands of its callers. */
  gatherMsMax: 1,
  /**
   * Once the waiting commands have this many bytes, they are proposed without waiting for the previous write. On a slow
   * disk, as many are added for each millisecond of a sync.
   */
  heldBytesMax: 128 * 1024,
  /**
   * A disk counts as slow if each of the latest `syncSamples` writes took at least this long. One write says little,
   * because its duration includes the time for which this thread was busy.
   */
  slowSyncMsMin: 2,
  syncSamples: 8,
  /** Waits grow with the duration of a sync up to this one, so that they are short again after a stall of the disk. */
  slowSyncMsMax: 50,
  /** The default for how many reads may wait in total. */
  readsMax: 65_536,
  /** Up to this many reads of one turn of the event loop are answered together. More are answered in two halves. */
  groupReadsMax: 32,
  /**
   * A node that is the only voter answers this many reads immediately, and then makes reads wait for a turn of the
   * event loop.
   */
  loneReadsMax: 256,
  /**
   * The most entries in one call of `apply`. The first call has one entry, and later ones adapt to how long entries
   * take.
   */
  applyEntriesMax: 1_024,
  applyBytesMax: 1024 * 1024,
  /** How long one apply call should block the event loop. */
  applySliceMs: 4,
  /**
   * By default, a node with few writes retains this many bytes of log for each entry of `retainedEntriesMin`. The size
   * is bounded because an entry may hold many writes, and each start verifies all of them.
   */
  quietEntryBytes: 1_024,
  snapshotChunkBytes: 256 * 1024,
  snapshotOpenMs: 10_000,
  /** A snapshot transfer without progress for this long fails. */
  snapshotStallMs: 30_000,
  /** The pause between a failed snapshot transfer and the next attempt. */
  snapshotRetryMs: 1_000,
  /**
   * The deadline for replacing a damaged state by another member's snapshot. A transfer that stalls fails much earlier.
   */
  repairMsMax: 86_400_000,
  repairPollMs: 50,
  latencySamplesMax: 1_024,
} as const;

assert(limits.snapshotRetryMs < limits.snapshotStallMs, "a retry comes before a stall is noticed");
