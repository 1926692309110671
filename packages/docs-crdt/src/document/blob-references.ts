import { bytesToHex, hexToBytes, joinBytes } from "@aspenjs/runtime/internal";
import type { IdRange } from "../entries/entry-id.ts";
import { HASH_BYTES } from "../entries/entry.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { sharingOf, type ChangedRows } from "../ports/store-sharing.ts";
import { LAST } from "../rows/byte-order.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";

/**
 * Indexes the entries whose large values are kept in a blob store, and lists those whose content has not reached this
 * replica yet (DS3 of SPEC.md).
 */
export class BlobReferences {
  /** Maps the id of an entry to the hash of its large value. */
  readonly #hashes: Table;
  /** The reverse index. Each key is the hash of a large value followed by the id of an entry that refers to it. */
  readonly #ids: Table;
  /** The positions (arrival numbers) of the entries whose content has not been fetched yet. */
  readonly #missing: Table;
  readonly #keptHashes: () => Iterable<string>;
  /** The cached number of rows in `#missing`, or `undefined` if they have to be counted again. */
  #missingCount: number | undefined;
  /** How many entries with a large value were removed since the replica was opened. Their content may be garbage. */
  removedCount = 0;

  constructor(store: SortedStore, keptHashes: () => Iterable<string>) {
    this.#keptHashes = keptHashes;
    this.#hashes = new Table(store, "v");
    this.#ids = new Table(store, "h");
    this.#missing = new Table(store, "f");
    if (sharingOf(store) === undefined) this.#missingCount = this.#countMissing();
  }

  get missingCount(): number {
    return (this.#missingCount ??= this.#countMissing());
  }

  /**
   * Drops the cached count after the store's rows were changed from outside, by another tab or by a rollback.
   * @returns whether the list of missing content has changed
   */
  reload(changed: ChangedRows): boolean {
    const isChanged = this.#missing.isAmong(changed);
    if (isChanged) this.#missingCount = undefined;
    return isChanged;
  }

  add(id: Uint8Array, hash: string): void {
    const bytes = hexToBytes(hash);
    this.#hashes.put(id, bytes);
    this.#ids.put(joinBytes([bytes, id]));
  }

  remove(id: Uint8Array, position: number): void {
    const hash = this.#hashes.get(id);
    if (hash === undefined) return;
    this.removedCount += 1;
    this.#hashes.delete(id);
    this.#ids.delete(joinBytes([hash, id]));
    this.setMissing(position, false);
  }

  isMissing(position: number): boolean {
    return this.#missingCount !== 0 && this.#missing.get(numberBytes(position)) !== undefined;
  }

  setMissing(position: number, isMissing: boolean): void {
    if (this.isMissing(position) === isMissing) return;
    if (this.#missingCount !== undefined) this.#missingCount += isMissing ? 1 : -1;
    if (isMissing) this.#missing.put(numberBytes(position));
    else this.#missing.delete(numberBytes(position));
  }

  /** Returns the position of the first entry after `position` whose content is missing. */
  missingAfter(position: number): number | undefined {
    if (this.#missingCount === 0) return undefined;
    const [row] = this.#missing.rows({ from: numberBytes(position + 1), before: LAST });
    return row === undefined ? undefined : numberAt(row.key, 0);
  }

  *missingPositions(): Generator<number> {
    if (this.#missingCount === 0) return;
    for (const { key } of this.#missing.rows()) yield numberAt(key, 0);
  }

  *ids(): Generator<Uint8Array> {
    for (const { key } of this.#hashes.rows()) yield key;
  }

  /**
   * Yields the hash of every large value that is still needed, once. This includes the values of entries that are set
   * aside until a ticket allows them (DG5).
   */
  *hashes(): Generator<string> {
    const kept = new Set(this.#keptHashes());
    yield* kept;
    let last = "";
    for (const { key } of this.#ids.rows()) {
      const hash = bytesToHex(key.subarray(0, HASH_BYTES));
      if (hash !== last && !kept.has(hash)) yield hash;
      last = hash;
    }
  }

  /** Yields the ids of the entries whose large value has this hash. */
  *idsOf(hash: string): Generator<Uint8Array> {
    for (const { key } of this.#ids.rows(idsBehind(hexToBytes(hash)))) yield key.subarray(HASH_BYTES);
  }

  #countMissing(): number {
    let count = 0;
    for (const _ of this.#missing.rows()) count += 1;
    return count;
  }
}

function idsBehind(hash: Uint8Array): IdRange {
  return { from: hash, before: joinBytes([hash, LAST]) };
}
