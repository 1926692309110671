import { ageOf, compareAge, type EntryAge } from "../entries/entry-head.ts";
import { authorOfId, entryId, keyRange, prefixRange } from "../entries/entry-id.ts";
import { storedEntry, type Entry, type SignedEntry } from "../entries/entry.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { Table } from "../rows/table.ts";

/**
 * Remembers each author's last deletion of a key after a newer entry has replaced it (DE9 of SPEC.md).
 *
 * Suppose that Bob deletes Ada's value and then sets the key again. His new entry replaces his deletion, so a peer that
 * still has Ada's value would keep it, and send it back. The remembered deletion refuses that value, and is sent to the
 * peer. It is no part of the fingerprints, so replicas need not agree on what they remember.
 */
export class FormerDeletions {
  /** The encoded deletions, by id. */
  readonly #rows: Table;
  readonly #isKept: (entry: Entry) => boolean;

  /** @param isKept whether an entry survives the revocations */
  constructor(store: SortedStore, isKept: (entry: Entry) => boolean) {
    this.#rows = new Table(store, "t");
    this.#isKept = isKept;
  }

  add(deletion: SignedEntry): void {
    const id = entryId(deletion.entry);
    const stored = this.#rows.get(id);
    const known = stored && storedEntry(stored);
    if (known && this.#isKept(known.entry) && compareAge(ageOf(known), ageOf(deletion)) >= 0) return;
    this.#rows.put(id, deletion.bytes);
  }

  /** Returns the newest remembered deletion of this key, by any author. */
  newest(key: string): SignedEntry | undefined {
    return [...this.#valid(this.#rows.rows(keyRange(key)))]
      .sort((left, right) => compareAge(ageOf(left), ageOf(right)))
      .at(-1);
  }

  all(): Iterable<SignedEntry> {
    return this.#valid(this.#rows.rows());
  }

  delete(id: Uint8Array): void {
    this.#rows.delete(id);
  }

  /** Forgets the deletions that their own author has covered with this newer deletion of a prefix. */
  deleteCovered({ author, key }: Entry, age: EntryAge): void {
    for (const { key: id, value } of this.#rows.rows(prefixRange(key))) {
      if (authorOfId(id) === author && compareAge(ageOf(storedEntry(value)), age) < 0) this.#rows.delete(id);
    }
  }

  *#valid(rows: Iterable<{ readonly value: Uint8Array }>): Generator<SignedEntry> {
    for (const { value } of rows) {
      const signed = storedEntry(value);
      if (this.#isKept(signed.entry)) yield signed;
    }
  }
}
