import { compareKeys, type KeyDeadline, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import { DeadlineQueue } from "../expiry/deadline-queue.ts";
import { deadlineOf } from "../expiry/live-keys.ts";
import type { KeyBounds } from "./key-bounds.ts";
import type { EntryOrder, KeyValueTable } from "./key-value-table.ts";
import { SortedKeys } from "./sorted-keys.ts";

const EMPTY = new Uint8Array();
const EVERY_KEY: KeyBounds = { lower: "", upper: undefined };

/**
 * A table in memory. Values are copied on the way in and on the way out, so that no caller can change the state. The
 * `held` calls do not copy: their entries must not be changed, and the table replaces entries and never changes one.
 */
export class MemoryTable implements KeyValueTable {
  readonly #entries = new Map<string, KeyValueEntry>();
  readonly #keys = new SortedKeys();
  readonly #keysByLease = new Map<LeaseId, Set<string>>();
  readonly #deadlines = new DeadlineQueue();

  constructor(entries: Iterable<KeyValueEntry> = []) {
    for (const entry of entries) this.put(entry);
  }

  get(key: string): KeyValueEntry | undefined {
    const entry = this.#entries.get(key);
    return entry === undefined ? undefined : copyOf(entry);
  }

  put(entry: KeyValueEntry): void {
    const { key } = entry;
    const deadlineMs = deadlineOf(entry);
    this.#unbind(this.#entries.get(key));
    if (this.#entries.has(key)) this.#keys.setDeadline(key, deadlineMs);
    else this.#keys.add(key, deadlineMs);
    this.#entries.set(key, copyOf(entry));
    this.#bind(entry);
    if (deadlineMs === Infinity) return;
    this.#deadlines.add({ key, deadlineMs });
    if (this.#deadlines.size <= 2 * this.#entries.size) return;
    // Each overwrite leaves an outdated item in the queue. Reading the whole queue removes them, which bounds its memory.
    this.firstDeadlines(Infinity, Infinity);
  }

  delete(key: string): void {
    this.#unbind(this.#entries.get(key));
    if (this.#entries.delete(key)) this.#keys.delete(key);
  }

  count(bounds: KeyBounds, expiredByMs?: number): number {
    return this.#keys.count(bounds, expiredByMs);
  }

  firstDeadlines(countMax: number, byMs: number): readonly KeyDeadline[] {
    const isCurrent = ({ key, deadlineMs }: KeyDeadline): boolean => deadlineOf(this.#entries.get(key)) === deadlineMs;
    return this.#deadlines.first(countMax, byMs, isCurrent);
  }

  *entriesIn(bounds: KeyBounds, order: EntryOrder, entriesMax: number): Generator<KeyValueEntry> {
    const { reverse, keysOnly, expiredByMs } = order;
    let count = 0;
    for (const key of reverse
      ? this.#keys.descending(bounds, expiredByMs)
      : this.#keys.ascending(bounds, expiredByMs)) {
      if (count === entriesMax) return;
      count += 1;
      const entry = this.#entries.get(key);
      if (entry !== undefined) yield copyOf(keysOnly ? { ...entry, value: EMPTY } : entry);
    }
  }

  heldEntry(key: string): KeyValueEntry | undefined {
    return this.#entries.get(key);
  }

  /** Returns every entry in key order, without copying. The caller must not change them. */
  heldEntries(): readonly KeyValueEntry[] {
    const held: KeyValueEntry[] = [];
    for (const key of this.#keys.ascending(EVERY_KEY)) {
      const entry = this.#entries.get(key);
      if (entry !== undefined) held.push(entry);
    }
    return held;
  }

  leaseKeys(leaseId: LeaseId, keysMax: number): readonly string[] {
    if (keysMax === 0) return [];
    return [...(this.#keysByLease.get(leaseId) ?? [])].sort(compareKeys).slice(0, keysMax);
  }

  /** How many keys are bound to each lease that has any. */
  leaseKeyCounts(): Iterable<readonly [LeaseId, number]> {
    return Array.from(this.#keysByLease, ([leaseId, keys]) => [leaseId, keys.size] as const);
  }

  #bind({ key, leaseId }: KeyValueEntry): void {
    if (leaseId === undefined) return;
    const keys = this.#keysByLease.get(leaseId);
    if (keys === undefined) this.#keysByLease.set(leaseId, new Set([key]));
    else keys.add(key);
  }

  #unbind(entry: KeyValueEntry | undefined): void {
    if (entry?.leaseId === undefined) return;
    const keys = this.#keysByLease.get(entry.leaseId);
    keys?.delete(entry.key);
    if (keys?.size === 0) this.#keysByLease.delete(entry.leaseId);
  }
}

/**
 * Copies an entry with its value. It uses the constructor, because `slice` of a Node.js Buffer would share its memory.
 */
export function copyOf(entry: KeyValueEntry): KeyValueEntry {
  return { ...entry, value: new Uint8Array(entry.value), ...(entry.expiry && { expiry: { ...entry.expiry } }) };
}
