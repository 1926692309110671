import { assert } from "@aspenjs/runtime/internal";

/** Bounds of the shell. `RaftConfig` has those of the core. */
export const limits = {
  /** Proposals that wait for their commit, by default. Beyond it callers get `resource_exhausted`. */
  proposalsMax: 8_192,
  proposalBytesMax: 64 * 1024 * 1024,
  /** Commands wait for the write before them, but not longer than this after its start. */
  holdMsMax: 10,
  /** Then they wait for the next commands of its callers, but not longer than this after it was applied. */
  gatherMsMax: 1,
  /** Commands of this many bytes wait for no other write. */
  heldBytesMax: 128 * 1024,
  /** Reads that wait, over all rounds, by default. */
  readsMax: 65_536,
  /** Up to this many reads of one turn are answered together; more are answered in two halves. */
  groupReadsMax: 32,
  /** The only voter answers this many reads at once, and the next ones after a turn of the event loop. */
  loneReadsMax: 256,
  /** Entries in one apply call. The first one has one entry; later ones adapt to how long the entries take. */
  applyEntriesMax: 1_024,
  applyBytesMax: 1024 * 1024,
  /** How long one apply call should block the event loop. */
  applySliceMs: 4,
  /**
   * What a node with few writes keeps for each retained entry, by default. An entry may hold many writes, and each start
   * verifies all of them.
   */
  quietEntryBytes: 1_024,
  snapshotChunkBytes: 256 * 1024,
  snapshotOpenMs: 10_000,
  /** A snapshot transfer without progress for this long fails. */
  snapshotStallMs: 30_000,
  /** Between a failed transfer and the next one. */
  snapshotRetryMs: 1_000,
  /** For replacing a damaged state. A transfer that stalls fails much earlier. */
  repairMsMax: 86_400_000,
  repairPollMs: 50,
  latencySamplesMax: 1_024,
} as const;

assert(limits.snapshotRetryMs < limits.snapshotStallMs, "a retry comes before a stall is noticed");
