/**
 * A table keeps an expired key until it is deleted, and this module hides it.
 *
 * Invariants
 * AX1  From write level 7 on, a key whose deadline is not after the log time is absent for every read and every command.
 *      No other time decides that.
 * AX2  The history has the deletion of an expired key once, in a revision before any later write of that key.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import type { KeyBounds } from "../keys/key-bounds.ts";
import type { EntryOrder, KeyValueTable } from "../keys/key-value-table.ts";

/** A log time by which no key has expired. */
export const NEVER = -1;

/** Returns the time by which keys count as expired: the log time, or `NEVER` below write level 7. */
export function expiredByMsOf(table: Pick<KeyValueTable, "get">, logTimeMs: number): number {
  return writeLevelIn(table) >= WRITE_LEVELS.deadlines ? logTimeMs : NEVER;
}

export function deadlineOf(entry: KeyValueEntry | undefined): number {
  return entry?.expiry?.deadlineMs ?? Infinity;
}

/** Returns a stored entry as clients see it, or `undefined` if it has expired. */
export function entryAt(entry: KeyValueEntry | undefined, expiredByMs: number): KeyValueEntry | undefined {
  if (entry?.expiry === undefined || expiredByMs === NEVER) return entry;
  return entry.expiry.deadlineMs <= expiredByMs ? undefined : withoutOwnLease(entry);
}

/** A key that got its time to live below write level 7 may still name the lease that it had for that. */
export function withoutOwnLease(entry: KeyValueEntry): KeyValueEntry {
  if (entry.expiry === undefined || entry.leaseId === undefined) return entry;
  const { key, value, createRevision, modRevision, version, expiry } = entry;
  return { key, value, createRevision, modRevision, version, expiry };
}

/** Reads the keys of a table that have not expired. Every read of a backend must go through it. */
export class LiveKeys {
  /** The log time by which keys count as expired. It is negative below write level 7, where none does. */
  readonly expiredByMs: number;
  readonly #table: KeyValueTable;

  /** @param isAtLevel whether the table is known to have write level 7, which saves reading that */
  constructor(table: KeyValueTable, logTimeMs: number, isAtLevel: boolean = false) {
    this.#table = table;
    this.expiredByMs = isAtLevel ? logTimeMs : expiredByMsOf(table, logTimeMs);
  }

  get(key: string): KeyValueEntry | undefined {
    return entryAt(this.#table.get(key), this.expiredByMs);
  }

  count(bounds: KeyBounds): number {
    return this.#table.count(bounds, this.expiredByMs);
  }

  *entriesIn(bounds: KeyBounds, order: EntryOrder, entriesMax: number): Iterable<KeyValueEntry> {
    const { expiredByMs } = this;
    const { reverse, keysOnly, namesOnly = false } = order;
    for (const entry of this.#table.entriesIn(bounds, { reverse, keysOnly, namesOnly, expiredByMs }, entriesMax)) {
      yield expiredByMs === NEVER ? entry : withoutOwnLease(entry);
    }
  }
}
