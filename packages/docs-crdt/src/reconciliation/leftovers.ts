import { headBytes, headOf, shortName } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { FingerprintIndex } from "../fingerprints/fingerprint-index.ts";
import { MemoryRows } from "../memory/memory-rows.ts";
import { Table } from "../rows/table.ts";

/** This many entries take about 10 MB. The peer sends any further ones again in every reconciliation. */
const LEFTOVERS_MAX = 20_000;

/**
 * Remembers the entries that a peer still has although a Yjs snapshot or a deletion has removed them here. The peer
 * may keep what another author has deleted, or the entry may have been removed during the comparison. Reconciliations
 * with that peer count these entries as present, so that it finds the replicas equal (DX8 of SPEC.md).
 */
export class Leftovers {
  readonly #store = new MemoryRows();
  readonly #heads = new Table(this.#store, "e");
  readonly fingerprints = new FingerprintIndex(this.#heads, new Table(this.#store, "b"));
  /** The ids of the entries that count only until the replicas are next found equal. */
  #passing: Uint8Array[] = [];
  count = 0;

  add(id: Uint8Array, hash: Uint8Array, { isPassing }: { readonly isPassing: boolean }): void {
    this.#remove(id);
    if (this.count >= LEFTOVERS_MAX) return;
    this.#heads.put(id, headBytes({ hash, timeUs: 0, position: 0 }));
    this.fingerprints.add(id, hash);
    this.count += 1;
    if (isPassing) this.#passing.push(id);
  }

  forgetPassing(): void {
    for (const id of this.#passing) this.#remove(id);
    this.#passing = [];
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
