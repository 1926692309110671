import { compareAge, type EntryHead } from "../entries/entry-head.ts";
import { authorOfId, keyOfId } from "../entries/entry-id.ts";
import type { KeyId } from "../keys/key-id.ts";

/** An in-memory index of prefix deletions, which finds the deletions that cover a given key. */
export class PrefixDeletions {
  readonly #byPrefix = new Map<string, Map<KeyId, EntryHead>>();
  /** Counts the deleted prefixes of each length, so that a look-up tries only the lengths that occur. */
  readonly #lengths = new Map<number, number>();

  add(id: Uint8Array, head: EntryHead): void {
    const prefix = keyOfId(id);
    const authors = this.#byPrefix.get(prefix);
    if (authors !== undefined) {
      authors.set(authorOfId(id), head);
      return;
    }
    this.#byPrefix.set(prefix, new Map([[authorOfId(id), head]]));
    this.#lengths.set(prefix.length, (this.#lengths.get(prefix.length) ?? 0) + 1);
  }

  delete(id: Uint8Array): void {
    const prefix = keyOfId(id);
    const authors = this.#byPrefix.get(prefix);
    if (authors?.delete(authorOfId(id)) !== true || authors.size > 0) return;
    this.#byPrefix.delete(prefix);
    const left = (this.#lengths.get(prefix.length) ?? 1) - 1;
    if (left === 0) this.#lengths.delete(prefix.length);
    else this.#lengths.set(prefix.length, left);
  }

  /** Returns the newest prefix deletion that covers this key, by the given author or else by any author. */
  newest(key: string, author?: KeyId): EntryHead | undefined {
    let newest: EntryHead | undefined;
    for (const length of this.#lengths.keys()) {
      if (length > key.length) continue;
      const authors = this.#byPrefix.get(key.slice(0, length));
      if (authors === undefined) continue;
      const heads = author === undefined ? authors.values() : [authors.get(author)];
      for (const head of heads) {
        if (head !== undefined && (newest === undefined || compareAge(head, newest) > 0)) newest = head;
      }
    }
    return newest;
  }
}
