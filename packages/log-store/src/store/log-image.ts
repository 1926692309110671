/**
 * The log as callers see it: with every batch whose call has returned, durable or not. Each call validates and applies a
 * change in memory, and returns it as data for the disk.
 *
 * Invariants:
 *   LI1  `runs`, `sizes` and `memberships` cover exactly the live indexes of `header` (LH1).
 *   LI2  `recent` ends at the last entry, and holds every entry that is not durable.
 *   LI3  `header.tip` is the chain hash of the last entry, and `header.base` that of `purged`, also after a truncation,
 *        a purge or a restart.
 */
import type { LogEntry, LogId, LogIndex, LogWriteBatch, Term } from "@aspenjs/ports";
import { assert, TermRuns } from "@aspenjs/runtime/internal";
import { assertLogWriteBatch, assertPurge, assertReset } from "./batch-validation.ts";
import { CHAIN_GENESIS, type ChainHasher } from "../rows/chain-hasher.ts";
import type { LogChange } from "../rows/log-change.ts";
import type { LogHeader } from "../rows/log-header.ts";
import type { SpareBuffers } from "../rows/spare-buffers.ts";
import { EntrySizes } from "./entry-sizes.ts";
import { LoggedMemberships } from "./logged-memberships.ts";
import { RecentEntries } from "./recent-entries.ts";
import { entryByteLength, sealRows } from "../rows/stored-row.ts";

export class LogImage {
  readonly #hasher: ChainHasher;
  header: LogHeader;
  runs: TermRuns;
  readonly recent: RecentEntries;
  readonly sizes: EntrySizes;
  readonly memberships = new LoggedMemberships();

  /** Starts before the first entry of the header. `restore` then adds the entries one by one. */
  constructor(hasher: ChainHasher, header: LogHeader) {
    this.#hasher = hasher;
    this.header = header;
    this.runs = new TermRuns(header.state.purged.index);
    this.recent = new RecentEntries(header.state.purged.index + 1);
    this.sizes = new EntrySizes(header.state.purged.index + 1);
  }

  /** Adds an entry that was read from the disk while the log is opened. Entries must come in order. */
  restore(entry: LogEntry, encodedBytes: number): void {
    this.runs.push(entry.term, entry.index);
    this.recent.push(entry, encodedBytes);
    this.recent.evict(entry.index);
    this.sizes.push(encodedBytes);
    this.memberships.push(entry);
  }

  /** Whether the batch changes the log at all. If it does not, no transaction is needed. */
  isChangedBy(batch: LogWriteBatch): boolean {
    const { hardState, committed, last } = this.header.state;
    if (batch.entries.length > 0 || this.anchorOf(batch) < last.index) return true;
    if (batch.committed !== undefined && batch.committed !== committed) return true;
    if (batch.hardState === undefined) return false;
    return batch.hardState.term !== hardState.term || batch.hardState.vote !== hardState.vote;
  }

  /**
   * Returns the last index that the batch leaves in place. The hash chain of the batch's entries continues from that
   * entry.
   */
  anchorOf(batch: LogWriteBatch): LogIndex {
    return Math.min(this.header.state.last.index, (batch.truncateFrom ?? Infinity) - 1);
  }

  append(batch: LogWriteBatch, anchor: Uint8Array, buffers: SpareBuffers | undefined): LogChange {
    const before = this.header;
    const keptThrough = this.anchorOf(batch);
    const { rows, tip } = sealRows(this.#hasher, anchor, batch.entries, buffers);
    const kept = keptThrough === before.state.last.index ? before.state.last : this.#logIdAt(keptThrough);
    let lastTerm = kept.term;
    for (const { term } of batch.entries) {
      assert(term >= lastTerm, "the term of an entry is not older than that of its predecessor");
      lastTerm = term;
    }
    const last = { term: lastTerm, index: kept.index + batch.entries.length };
    // All checks come before this point and all changes after it, so a refused batch has no effect.
    if (keptThrough < before.state.last.index) {
      for (const part of [this.runs, this.sizes, this.memberships, this.recent]) part.truncateFrom(keptThrough + 1);
    }
    let rowBytes = 0;
    for (let position = 0; position < rows.length; position += 1) {
      const entry = batch.entries[position];
      const row = rows[position];
      assert(entry !== undefined && row !== undefined, "every entry has a row");
      const encodedBytes = entryByteLength(row);
      this.runs.push(entry.term, entry.index);
      this.recent.push(entry, encodedBytes);
      this.sizes.push(encodedBytes);
      this.memberships.push(entry);
      rowBytes += row.bytes.byteLength;
    }
    this.header = {
      storeId: before.storeId,
      base: before.base,
      state: {
        hardState: batch.hardState ?? before.state.hardState,
        purged: before.state.purged,
        last,
        committed: batch.committed ?? before.state.committed,
      },
      tip,
    };
    const isShorter = last.index < before.state.last.index;
    return {
      header: this.header,
      rows,
      dead: isShorter ? { first: last.index + 1, last: before.state.last.index } : undefined,
      keptThrough,
      rowBytes,
      isAlone: batch.isAlone === true,
      isBusy: batch.isBusy === true,
    };
  }

  /** Removes the entries up to `through`. `base` is the chain hash of that entry. */
  purge(through: LogId, base: Uint8Array): LogChange {
    const before = this.header;
    this.runs.purgeThrough(through.index);
    this.recent.dropThrough(through.index);
    this.sizes.dropThrough(through.index);
    this.memberships.dropThrough(through.index);
    const committed = Math.max(before.state.committed, through.index);
    this.header = { ...before, state: { ...before.state, purged: through, committed }, base };
    return {
      header: this.header,
      rows: [],
      dead: { first: before.state.purged.index + 1, last: through.index },
      keptThrough: before.state.last.index,
      rowBytes: 0,
    };
  }

  /**
   * Empties the log after a snapshot. The hash chain starts anew, because this node never hashed the entries in the
   * snapshot.
   */
  reset(to: LogId): LogChange {
    const before = this.header;
    assertReset(before.state, to);
    this.runs = new TermRuns(to.index);
    this.recent.clear(to.index + 1);
    this.sizes.clear(to.index + 1);
    this.memberships.clear();
    const state = { hardState: before.state.hardState, purged: to, last: to, committed: to.index };
    this.header = { ...before, state, base: CHAIN_GENESIS, tip: CHAIN_GENESIS };
    return {
      header: this.header,
      rows: [],
      dead: { first: before.state.purged.index + 1, last: before.state.last.index },
      keptThrough: before.state.purged.index,
      rowBytes: 0,
    };
  }

  assertBatch(batch: LogWriteBatch): void {
    assertLogWriteBatch(this.header.state, batch);
  }

  assertPurge(through: LogId): void {
    assertPurge(this.header.state, through, this.#termAt(through.index));
  }

  #termAt(index: LogIndex): Term | undefined {
    const { purged } = this.header.state;
    return index === purged.index ? purged.term : this.runs.termAt(index);
  }

  #logIdAt(index: LogIndex): LogId {
    const term = this.#termAt(index);
    assert(term !== undefined, "the log knows the term of this index");
    return { term, index };
  }
}
