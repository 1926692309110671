/**
 * Remembers how the keys that a scan has not reached yet looked at the scan's revision, so that later pages can be
 * restored to that revision.
 *
 * AVS2  The first change of a key after that revision carries the key's previous entry. An entry of a page that has not
 *       changed since that revision is correct as it is. If neither is known, the scan fails.
 * AVS5  A key that had expired by the scan's log time is in no page, even if it is deleted later. A key that expires
 *       later is in its page, unless the scan has `mayOmitExpired` and the watch has omitted the key's value.
 */
import {
  compareKeys,
  type KeyChange,
  type KeyValueEntry,
  type Revision,
  type ScanResult,
  type WatchBatch,
} from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { MinHeap } from "@aspenjs/runtime/internal";
import type { ScanStart } from "./later-page.ts";

const EARLIER_BYTES_MAX = 256 * 1_048_576;
/** The approximate memory of an entry's objects, without its key and value. */
const ENTRY_OVERHEAD_BYTES = 200;
const NO_BYTES = new Uint8Array();

/** The reason why a scan fails when the history has omitted the previous entries of a large write. */
export const PREVIOUS_OMITTED = "one write has replaced more than 1 MiB of entries";

/**
 * A key's entry at the scan's revision. It is `unknown` if the history did not keep the previous entry, and `expired` if
 * the key has expired since and may be left out.
 */
type Earlier = KeyValueEntry | "absent" | "unknown" | "expired";

/** An expired key does not count, because no number of expiries may fail a scan that can leave them out. */
export function heldBytes(key: string, entry: Earlier): number {
  if (entry === "expired") return 0;
  return ENTRY_OVERHEAD_BYTES + key.length + (typeof entry === "string" ? 0 : entry.value.byteLength);
}

export class EarlierEntries {
  /** How many keys `restore` has left out because they have expired during the scan. */
  expiredCount = 0;
  readonly #revision: Revision;
  readonly #logTimeMs: number;
  readonly #direction: number;
  readonly #keysOnly: boolean;
  /** The changed keys that the scan has not reached. */
  readonly #ahead = new Map<string, Earlier>();
  /** With a sorted array, the watch would fall behind the history while many keys expire. */
  readonly #order = new MinHeap<string>((left, right) => this.#compare(left, right) < 0);
  #position: string | undefined;
  #bytes = 0;

  constructor(
    { revision, logTimeMs = -1 }: ScanStart,
    { reverse = false, keysOnly = false }: { reverse?: boolean; keysOnly?: boolean },
  ) {
    this.#revision = revision;
    this.#logTimeMs = logTimeMs;
    this.#direction = reverse ? -1 : 1;
    this.#keysOnly = keysOnly;
  }

  record({ changes }: WatchBatch): void {
    for (const change of changes) {
      const key = changedKey(change);
      if (this.#position !== undefined && this.#compare(key, this.#position) <= 0) continue;
      if (this.#ahead.has(key) || this.#hadExpired(change)) continue;
      const entry = this.#before(change);
      this.#ahead.set(key, entry);
      this.#order.add(key);
      this.#bytes += heldBytes(key, entry);
    }
    if (this.#bytes <= EARLIER_BYTES_MAX) return;
    throw scanOvertaken(
      this.#revision,
      `more than ${EARLIER_BYTES_MAX / 1_048_576} MiB of unread entries have changed`,
    );
  }

  /**
   * Returns the entries of the next page as they were at the scan's revision, by undoing later changes (AVS2). All
   * changes up to the page's revision must have been passed to `record`.
   */
  restore(page: ScanResult): KeyValueEntry[] {
    const entries = page.entries.filter(({ modRevision }) => modRevision <= this.#revision);
    const end = page.continuation === undefined ? undefined : page.entries.at(-1)?.key;
    this.#position = end ?? this.#position;
    const reached = [...this.#order.takeWhile((key) => end === undefined || this.#compare(key, end) <= 0)];
    if (reached.length === 0) return entries;
    const unchanged = new Set(entries.map(({ key }) => key));
    for (const key of reached) {
      const entry = this.#ahead.get(key) as Earlier;
      this.#ahead.delete(key);
      this.#bytes -= heldBytes(key, entry);
      if (entry === "absent" || unchanged.has(key)) continue;
      if (entry === "unknown") throw scanOvertaken(this.#revision, PREVIOUS_OMITTED);
      if (entry === "expired") this.expiredCount += 1;
      else entries.push(entry);
    }
    return entries.sort((left, right) => this.#compare(left.key, right.key));
  }

  /**
   * Whether the change only removes a key that the scan skips (AVS5). It needs no record, because the next change of the key
   * creates it. A put never replaces an expired key, which is deleted first.
   */
  #hadExpired({ kind, previous }: KeyChange): boolean {
    if (kind !== "delete" || previous?.expiry === undefined || previous.leaseId !== undefined) return false;
    return previous.expiry.deadlineMs <= this.#logTimeMs;
  }

  #compare(left: string, right: string): number {
    return this.#direction * compareKeys(left, right);
  }

  #before(change: KeyChange): Earlier {
    if (change.previous === undefined) return looksNew(change) ? "absent" : "unknown";
    const lacksValue = change.kind === "delete" && change.isValueOmitted === true && !this.#keysOnly;
    return lacksValue ? "expired" : this.#kept(change.previous);
  }

  /** Copies the value, which may be a view of a much larger message. */
  #kept(previous: KeyValueEntry): KeyValueEntry {
    if (!this.#keysOnly) return { ...previous, value: Uint8Array.from(previous.value) };
    const { blob: _blob, ...entry } = previous;
    return { ...entry, value: NO_BYTES };
  }
}

function looksNew(change: KeyChange): boolean {
  return change.kind === "put" && change.entry.version === 1;
}

export function scanOvertaken(revision: Revision, reason: string, cause?: unknown): AspenError {
  const message = `the scan cannot stay at revision ${revision}, because ${reason}; start it again`;
  return new AspenError("lagged", message, { details: { revision }, cause });
}
