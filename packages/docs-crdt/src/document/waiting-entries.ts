import { joinBytes } from "@aspenjs/runtime/internal";
import { shortName } from "../entries/entry-head.ts";
import { storedEntry, type Entry, type SignedEntry } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import type { ChangedRows } from "../ports/store-sharing.ts";
import { NUMBER_BYTES, numberAt, numberBytes, Table } from "../rows/table.ts";

interface Waiting extends Pick<Entry, "author" | "key" | "timeUs"> {
  readonly kind: Entry["content"]["kind"];
  readonly rowKey: Uint8Array;
}

/**
 * Holds valid entries that are dated too far in the future, ordered by time, until their time comes (DE6 of SPEC.md).
 */
export class WaitingEntries {
  readonly #rows: Table;
  /** The waiting entries, by their shortened hash. */
  readonly #names = new Map<string, Waiting>();

  constructor(store: SortedStore) {
    this.#rows = new Table(store, "w");
    this.reload("all");
  }

  /** Reads the entries again after the store's rows were changed from outside, by another tab or by a rollback. */
  reload(changed: ChangedRows): void {
    if (!this.#rows.isAmong(changed)) return;
    this.#names.clear();
    for (const { key, value } of this.#rows.rows()) this.#note(key, storedEntry(value).entry);
  }

  get count(): number {
    return this.#names.size;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  get timesUs(): readonly number[] {
    return Array.from(this.#names.values(), ({ timeUs }) => timeUs);
  }

  /** The large values that the entries name. */
  get blobs(): readonly { readonly hash: string; readonly byteLength: number }[] {
    if (this.count === 0) return [];
    const contents = Array.from(this.#rows.rows(), ({ value }) => storedEntry(value).entry.content);
    return contents.filter((content) => content.kind === "blob");
  }

  timeOf(name: string): number | undefined {
    return this.#names.get(name)?.timeUs;
  }

  /**
   * Drops the waiting entries of the new entry's author that have the same key, or that it deletes by prefix. The
   * author may have signed them again with corrected times (DE7), and the old versions would undo later changes once
   * they are due. A peer that still has them sends them again.
   */
  dropConcerned({ author, key, content }: Entry): void {
    for (const waiting of this.#names.values()) {
      if (waiting.author !== author) continue;
      const isSame = waiting.key === key && waiting.kind !== "deletePrefix";
      if (content.kind === "deletePrefix" ? waiting.key.startsWith(key) : isSame) this.#remove(waiting.rowKey);
    }
  }

  /**
   * Adds an entry to the waiting ones. At the limit, the entry that is dated furthest ahead is dropped.
   * @returns false if the given entry is the one that was dropped
   */
  add({ entry, hash, bytes }: SignedEntry): boolean {
    if (this.has(shortName(hash))) return true;
    if (this.#names.size >= limits.waitingEntriesMax) {
      const [last] = this.#rows.rows(undefined, true);
      if (last === undefined || numberAt(last.key, 0) <= entry.timeUs) return false;
      this.#remove(last.key);
    }
    const rowKey = joinBytes([numberBytes(entry.timeUs), hash]);
    this.#rows.put(rowKey, bytes);
    this.#note(rowKey, entry);
    return true;
  }

  takeUntil(timeUs: number): readonly SignedEntry[] {
    const due: SignedEntry[] = [];
    for (const { key, value } of this.#rows.rows({ from: numberBytes(0), before: numberBytes(timeUs + 1) })) {
      due.push(storedEntry(value));
      this.#remove(key);
    }
    return due;
  }

  #note(rowKey: Uint8Array, { author, key, timeUs, content: { kind } }: Entry): void {
    this.#names.set(shortName(rowKey.subarray(NUMBER_BYTES)), { author, key, timeUs, kind, rowKey });
  }

  #remove(key: Uint8Array): void {
    this.#rows.delete(key);
    this.#names.delete(shortName(key.subarray(NUMBER_BYTES)));
  }
}
