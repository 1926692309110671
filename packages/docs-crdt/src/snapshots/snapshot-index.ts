/**
 * Finds the entries that the snapshot of a Yjs document contains and therefore replaces (DM7 of SPEC.md). It works
 * without Yjs, which nodes do not have. It stores no index rows, because a writer that does not know snapshots would
 * not update them (see `migrations/obsolete-entries.ts`).
 */
import { tryDecode } from "@aspenjs/codec/internal";
import type { EntryHead } from "../entries/entry-head.ts";
import { entryId, keyRange, prefixRange, type IdRange } from "../entries/entry-id.ts";
import type { Entry, SignedEntry } from "../entries/entry.ts";
import { decodeSpans, isSnapshotKey, placeOf, SNAPSHOT_MARK, spanOf, type Span } from "./spans.ts";
import { StoredUpdates } from "./stored-updates.ts";
import { segmentIn, segmentKey } from "./update-segment.ts";

/** The members of `EntrySet` that `SnapshotIndex` uses. */
interface Entries {
  headsIn(range: IdRange): Iterable<{ readonly head: EntryHead }>;
  read(head: EntryHead): SignedEntry;
}

interface Snapshot {
  /** The id of one of the entries in which the snapshot is stored. */
  readonly id: Uint8Array;
  readonly timeUs: number;
  readonly spans: ReadonlyMap<number, readonly Span[]>;
}

const REMEMBERED_MAX = 1_000;

export class SnapshotIndex {
  readonly #entries: Entries;
  readonly #byPrefix = new Map<string, readonly Snapshot[]>();

  constructor(entries: Entries) {
    this.#entries = entries;
  }

  replaces(signed: SignedEntry): boolean {
    const span = spanOf(signed);
    return span !== undefined && this.covers(signed.entry.key, signed.entry.timeUs, span);
  }

  covers(key: string, timeUs: number, { session, from, before }: Span): boolean {
    // Only a strictly newer snapshot replaces another snapshot, so that two cannot replace each other.
    const earliestUs = isSnapshotKey(key) ? timeUs + 1 : timeUs;
    const includes = (span: Span): boolean => span.from <= from && before <= span.before;
    return this.beside(key).some(
      (each) => each.timeUs >= earliestUs && each.spans.get(session)?.some(includes) === true,
    );
  }

  /** Whether this entry, which was just added, was the last missing part of a snapshot. */
  isCompletedBy(entry: Entry): boolean {
    const { key } = entry;
    const segment = isSnapshotKey(key) ? segmentIn(entry) : undefined;
    if (segment === undefined || this.#countAt(key) > 1) return false;
    const sessionPrefix = key.slice(0, key.lastIndexOf("/") + 1);
    for (let part = segment.partCount - 1; part >= 0; part -= 1) {
      if (this.#countAt(segmentKey(sessionPrefix, part)) === 0) return false;
    }
    return true;
  }

  /** Clears the cache after a snapshot's entries have changed. */
  forget(): void {
    this.#byPrefix.clear();
  }

  /** Returns the complete snapshots of the Yjs document to which this key belongs, the newest first. */
  beside(key: string): readonly Snapshot[] {
    const prefix = placeOf(key)?.prefix;
    if (prefix === undefined) return [];
    const snapshots =
      this.#byPrefix.get(prefix) ?? [...this.#read(prefix)].sort((left, right) => right.timeUs - left.timeUs);
    if (this.#byPrefix.size >= REMEMBERED_MAX) this.#byPrefix.clear();
    this.#byPrefix.set(prefix, snapshots);
    return snapshots;
  }

  *#read(prefix: string): Generator<Snapshot> {
    const stored = new StoredUpdates();
    for (const { head } of this.#entries.headsIn(prefixRange(prefix + SNAPSHOT_MARK))) {
      const { entry } = this.#entries.read(head);
      const place = placeOf(entry.key);
      const mayReplace = place?.prefix === prefix && place.isSnapshot && prefix.startsWith(entry.grant?.prefix ?? "");
      const whole = mayReplace ? stored.add(entry) : undefined;
      const spans = whole && tryDecode(decodeSpans, whole.update);
      if (whole === undefined || spans === undefined) continue;
      const timeUs = Math.min(...whole.entries.map((part) => part.timeUs));
      yield { id: entryId(entry), timeUs, spans: Map.groupBy(spans, ({ session }) => session) };
    }
  }

  #countAt(key: string): number {
    return Array.from(this.#entries.headsIn(keyRange(key))).length;
  }
}
