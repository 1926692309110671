import type { EntryPayload, LogEntry, LogId, LogIndex, LogReadOutcome, LogState, LogStore, Term } from "@aspenjs/ports";
import type { TermRun } from "@aspenjs/runtime";
import { assert, TermRuns } from "@aspenjs/runtime/internal";

/** The part of the log store through which the core reads back entries that it has handed to the store. */
export type LogReader = Pick<LogStore, "read">;

/**
 * The core's view of the log: ids are in memory, entries in the store. Entries that were appended in the current step
 * stay here until the step's effects hand them to the store.
 */
export class RaftLog {
  readonly #reader: LogReader;
  #terms: TermRuns;
  /** Entries that the store does not have yet, contiguous up to `last`. */
  #fresh: LogEntry[] = [];
  purged: LogId;
  last: LogId;

  constructor(reader: LogReader, state: LogState, runs: readonly TermRun[]) {
    this.#reader = reader;
    this.#terms = new TermRuns(state.purged.index, runs, state.last.index);
    this.purged = state.purged;
    this.last = state.last;
  }

  /**
   * Returns the term of the entry at this index, or `undefined` before the purge point and beyond the end of the log.
   */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.last.index) return this.last.term;
    if (index === this.purged.index) return this.purged.term;
    if (index < this.purged.index || index > this.last.index) return undefined;
    return this.#terms.termAt(index);
  }

  logIdAt(index: LogIndex): LogId {
    const term = this.termAt(index);
    assert(term !== undefined, "the log knows this index");
    return { term, index };
  }

  has(logId: LogId): boolean {
    return this.termAt(logId.index) === logId.term;
  }

  append(term: Term, payload: EntryPayload): LogId {
    return this.appendEntry({ term, index: this.last.index + 1, payload });
  }

  appendEntry(entry: LogEntry): LogId {
    assert(entry.index === this.last.index + 1, "entries are contiguous");
    assert(entry.term >= this.last.term, "terms in a log never decrease");
    this.#terms.push(entry.term, entry.index);
    this.#fresh.push(entry);
    this.last = { term: entry.term, index: entry.index };
    return this.last;
  }

  truncate(from: LogIndex): void {
    assert(from > this.purged.index, "what is purged cannot be truncated");
    assert(from <= this.last.index, "only what is there can be truncated");
    this.last = this.logIdAt(from - 1);
    this.#terms.truncateFrom(from);
    this.#fresh = this.#fresh.filter((entry) => entry.index < from);
  }

  purge(through: LogIndex): LogId {
    const logId = this.logIdAt(through);
    assert(this.#fresh.length === 0 || (this.#fresh[0]?.index ?? 0) > through, "only what the store holds is purged");
    this.#terms.purgeThrough(through);
    this.purged = logId;
    return logId;
  }

  /** Empties the log, because a snapshot that ends at `to` has replaced it. */
  reset(to: LogId): void {
    this.#terms = new TermRuns(to.index);
    this.#fresh = [];
    this.purged = to;
    this.last = to;
  }

  /** Returns the entries that were appended since the last call, which the caller hands to the log store. */
  takeFresh(): readonly LogEntry[] {
    const fresh = this.#fresh;
    this.#fresh = [];
    return fresh;
  }

  /**
   * Entries after `previousIndex`, bounded by count and bytes, but at least one when there are any. They come from the
   * store or from the current step, never from both: a caller that needs more asks again.
   */
  entriesBehind(previousIndex: LogIndex, entriesMax: number, bytesMax: number): LogReadOutcome {
    const from = previousIndex + 1;
    const to = Math.min(this.last.index, previousIndex + entriesMax) + 1;
    if (from >= to) return { kind: "entries", entries: [] };
    const freshStart = this.#fresh[0]?.index ?? this.last.index + 1;
    if (from >= freshStart) {
      return { kind: "entries", entries: boundedByBytes(this.#fresh, from - freshStart, to - freshStart, bytesMax) };
    }
    return this.#reader.read(from, Math.min(to, freshStart), bytesMax);
  }

  /**
   * The last entry at or below `logId.index` whose term is at most `logId.term`. After a refused append, both leader
   * and follower use it to skip entries that cannot match (section 5.3 of the Raft paper, the optimisation of its last
   * paragraph).
   */
  lastPossibleMatch(logId: LogId): LogId {
    let index = Math.min(logId.index, this.last.index);
    while (index > this.purged.index) {
      const term = this.#terms.termAt(index);
      if (term !== undefined && term <= logId.term) return { term, index };
      index -= 1;
    }
    return this.purged;
  }
}

/** Returns the approximate size of an entry in a message. */
export function entryByteLength(entry: LogEntry): number {
  switch (entry.payload.kind) {
    case "command":
      return entry.payload.command.byteLength + 16;
    case "membership":
      return 64 + entry.payload.membership.nodes.length * 256;
    case "blank":
      return 16;
  }
}

function boundedByBytes(entries: readonly LogEntry[], from: number, to: number, bytesMax: number): readonly LogEntry[] {
  let byteLength = 0;
  for (let position = from; position < to; position += 1) {
    const entry = entries[position];
    assert(entry !== undefined, "the range lies within the entries");
    byteLength += entryByteLength(entry);
    if (byteLength > bytesMax && position > from) return entries.slice(from, position);
  }
  return entries.slice(from, to);
}
