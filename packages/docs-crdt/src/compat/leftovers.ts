import { headBytes, headOf, shortName } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { FingerprintIndex } from "../fingerprints/fingerprint-index.ts";
import { MemoryRows } from "../memory/memory-rows.ts";
import { Table } from "../rows/table.ts";

/** This many entries take about 10 MB. The peer sends any further ones again in every reconciliation. */
const LEFTOVERS_MAX = 20_000;

/**
 * Remembers the entries that a peer still has although a Yjs snapshot has replaced them here. Releases up to 0.3.0 keep
 * such entries for ever. Reconciliations with that peer count them as present, so that it finds the replicas equal (DX8
 * of SPEC.md).
 */
export class Leftovers {
  readonly #store = new MemoryRows();
  readonly #heads = new Table(this.#store, "e");
  readonly fingerprints = new FingerprintIndex(this.#heads, new Table(this.#store, "b"));
  count = 0;

  add(id: Uint8Array, hash: Uint8Array): void {
    this.#remove(id);
    if (this.count >= LEFTOVERS_MAX) return;
    this.#heads.put(id, headBytes({ hash, timeUs: 0, position: 0 }));
    this.fingerprints.add(id, hash);
    this.count += 1;
  }

  /** Forgets the entries in the range for which `isKept` is false, and returns the shortened hashes of the others. */
  keep(range: IdRange, isKept: (name: string) => boolean): readonly string[] {
    const kept: string[] = [];
    for (const { key, value } of this.#heads.rows(range)) {
      const name = shortName(headOf(value).hash);
      if (isKept(name)) kept.push(name);
      else this.#remove(key);
    }
    return kept;
  }

  #remove(id: Uint8Array): void {
    const value = this.#heads.get(id);
    if (value === undefined) return;
    this.#heads.delete(id);
    this.fingerprints.remove(id, headOf(value).hash);
    this.count -= 1;
  }
}
