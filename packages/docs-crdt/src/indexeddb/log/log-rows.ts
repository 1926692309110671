/**
 * The rows of a store as one tab sees them. They come from three layers, of which each overrides the one before it: the
 * segments, the log records after them, and the tab's uncommitted changes.
 */
import type { RowRange, SortedRow } from "../../ports/sorted-store.ts";
import type { ChangedRows } from "../../ports/store-sharing.ts";
import { nameOfBytes } from "../../rows/byte-order.ts";
import { damagedError } from "../storage-errors.ts";
import { BlockCache } from "./block-cache.ts";
import { decodeBlock, encodeBlock, type Block, type RowChange } from "./block.ts";
import type { Committed } from "./checkpoint.ts";
import type { LogLimits } from "./log-limits.ts";
import type { LogContents, LogRecord, LogStorage, Span } from "./log-storage.ts";
import { Memtable } from "./memtable.ts";
import { mergeRows } from "./merge-rows.ts";
import { chainOf, isSameSpan } from "./segment-chain.ts";
import { Segment } from "./segment.ts";

interface KnownRecord {
  readonly sequence: number;
  readonly block: Block;
}

/** The state of the storage, with the records that this tab has not read yet. */
export interface Update {
  readonly last: number;
  readonly chain: readonly Segment[];
  readonly spans: readonly Span[];
  /** The new records, which end at `last`. Records that a segment of `chain` covers are left out. */
  readonly records: readonly KnownRecord[];
}

/** A log record that is yet to be appended. It holds the first `changeCount` uncommitted changes. */
export interface Proposal extends LogRecord {
  readonly changeCount: number;
}

export class LogRows {
  readonly #limits: LogLimits;
  readonly #cache: BlockCache;
  #chain: readonly Segment[] = [];
  #spans: readonly Span[] = [];
  #records: KnownRecord[] = [];
  #last = 0;
  #uncommitted: RowChange[] = [];
  /** The changes of the log records and the uncommitted changes, sorted by key. */
  #memtable = new Memtable();

  constructor(limits: LogLimits) {
    this.#limits = limits;
    this.#cache = new BlockCache(limits.cacheBytesMax);
  }

  /** The sequence number of the last record that this tab knows. */
  get last(): number {
    return this.#last;
  }

  get uncommittedCount(): number {
    return this.#uncommitted.length;
  }

  get logBytes(): number {
    return this.#records.reduce((sum, { block }) => sum + block.byteLength, 0);
  }

  get byteLength(): number {
    return this.#chain.reduce((sum, { byteLength }) => sum + byteLength, this.logBytes);
  }

  get committed(): Committed {
    const changes = lastChanges(this.#records.flatMap(({ block }) => block.rows()));
    return { last: this.#last, changes, chain: this.#chain, spans: this.#spans };
  }

  /** Returns a copy of the key's value, so that the caller may keep it for long or change it. */
  get(key: Uint8Array): Uint8Array | undefined {
    let row = this.#memtable.get(key);
    for (const segment of this.#chain) row ??= segment.get(key);
    return row?.value?.slice();
  }

  range({ from, before, limit, isDescending = false }: RowRange): readonly SortedRow[] {
    const rows: SortedRow[] = [];
    if (limit <= 0) return rows;
    const older = this.#chain.map((each) =>
      isDescending ? each.descending(from, before) : each.ascending(from, before),
    );
    for (const { key, value } of mergeRows([this.#memtable.rows(from, before, isDescending), ...older], isDescending)) {
      if (value !== undefined && rows.push({ key: key.slice(), value: value.slice() }) === limit) break;
    }
    return rows;
  }

  async preload(from: Uint8Array, to: Uint8Array): Promise<void> {
    await Promise.all(this.#chain.map((segment) => segment.preload(from, to)));
  }

  change(key: Uint8Array, value: Uint8Array | undefined): void {
    const change = { key: new Uint8Array(key), value: value && new Uint8Array(value) };
    this.#uncommitted.push(change);
    this.#memtable.apply(change);
  }

  /** Rolls back all uncommitted changes except the first `keptCount`, and returns the keys of the dropped ones. */
  undo(keptCount: number): readonly Uint8Array[] {
    const undone = this.#uncommitted.splice(keptCount);
    if (undone.length > 0) this.#rebuildMemtable();
    return undone.map(({ key }) => key);
  }

  propose(): Proposal {
    const sequence = this.#last + 1;
    const bytes = encodeBlock(lastChanges(this.#uncommitted), [sequence]);
    return { sequence, bytes, changeCount: this.#uncommitted.length };
  }

  noteCommitted(proposal: Proposal): void {
    this.#records.push(knownRecord(proposal));
    this.#last = proposal.sequence;
    this.#uncommitted = this.#uncommitted.slice(proposal.changeCount);
  }

  /** Reads what has changed in the storage. The result can be applied only before the next commit or update. */
  async fetchUpdate(storage: LogStorage): Promise<Update> {
    // First read only which segments exist, because their indexes are large and they seldom change.
    const brief = this.#last === 0 ? undefined : await storage.readSpans(this.#last);
    if (brief !== undefined && this.#hasChain(chainOf(brief.segments))) return this.#updateOf(brief, this.#chain);
    const contents = await storage.readSegments(this.#last);
    const opening = chainOf(contents.segments).map(
      async (stored) =>
        this.#chain.find((known) => isSameSpan(known, stored)) ??
        (await Segment.open(stored, this.#cache, this.#limits)),
    );
    return this.#updateOf(contents, await Promise.all(opening));
  }

  /**
   * Applies the result of `fetchUpdate`, and returns the keys that have changed. If the update has new records, this
   * tab must have no uncommitted changes.
   */
  applyUpdate({ last, chain, spans, records }: Update): ChangedRows {
    const isComplete = records.length === last - this.#last;
    const changes = records.flatMap(({ block }) => block.rows());
    const covered = chain[0]?.last ?? 0;
    const isSameChain = this.#hasChain(chain);
    for (const segment of this.#chain) if (!chain.includes(segment)) segment.release();
    this.#records = [...this.#records, ...records].filter(({ sequence }) => sequence > covered);
    this.#last = last;
    this.#chain = chain;
    this.#spans = spans;
    if (isSameChain) for (const change of changes) this.#memtable.apply(change);
    else this.#rebuildMemtable();
    return isComplete ? changes.map(({ key }) => key) : "all";
  }

  /** Drops all rows and cached blocks, to free their memory. */
  clear(): void {
    this.#uncommitted = [];
    for (const segment of this.#chain) segment.release();
    this.#chain = [];
    this.#records = [];
    this.#memtable = new Memtable();
  }

  #hasChain(chain: readonly Span[]): boolean {
    return chain.length === this.#chain.length && chain.every((span, index) => isSameSpan(span, this.#chain[index]));
  }

  #updateOf({ segments, records }: LogContents<Span>, chain: readonly Segment[]): Update {
    const covered = chain[0]?.last ?? 0;
    if (covered < (this.#chain[0]?.last ?? 0)) throw damagedError("a segment is missing");
    const known = Math.max(this.#last, covered);
    const later = records.filter(({ sequence }) => sequence > known);
    if (later.some(({ sequence }, index) => sequence !== known + 1 + index)) throw damagedError("a record is missing");
    const spans = segments.map(({ first, last }) => ({ first, last }));
    return { last: known + later.length, chain, spans, records: later.map(knownRecord) };
  }

  #rebuildMemtable(): void {
    this.#memtable = new Memtable();
    const changes = [...this.#records.flatMap(({ block }) => block.rows()), ...this.#uncommitted];
    for (const change of lastChanges(changes)) this.#memtable.apply(change);
  }
}

function knownRecord({ sequence, bytes }: LogRecord): KnownRecord {
  return { sequence, block: decodeBlock(bytes, [sequence]) };
}

/** Returns the last change of each key, sorted by key. */
function lastChanges(changes: readonly RowChange[]): RowChange[] {
  const byName = new Map(changes.map((change) => [nameOfBytes(change.key), change]));
  return Array.from(byName)
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([, change]) => change);
}
