/**
 * Remembers for each peer the position (arrival number) up to which it had all entries of this replica when the two
 * were last equal. The next synchronization can then begin by sending what came later (DX6 of SPEC.md).
 */
import { bytesToText, textToBytes } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";

export class PeerPositions {
  readonly #rows: Table;
  /** For each peer, the local position up to which that peer had all entries. The least recently updated comes first. */
  #positions = new Map<string, number>();
  readonly #unsaved = new Set<string>();

  constructor(store: SortedStore) {
    this.#rows = new Table(store, "p");
    this.reload();
  }

  /** Reads the positions from the store again, and forgets those that were not saved. */
  reload(): void {
    this.#unsaved.clear();
    const stored = Array.from(this.#rows.rows(), ({ key, value }) => [bytesToText(key), numberAt(value, 0)] as const);
    this.#positions = new Map(stored.toSorted(([, left], [, right]) => left - right));
  }

  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0;
  }

  /** The highest position of any peer. No peer is known to have the entries after it. */
  get highest(): number {
    return Math.max(0, ...this.#positions.values());
  }

  /** Returns the position of this peer, or `undefined` if the replicas were never equal or the peer was forgotten. */
  of(peer: string): number | undefined {
    return this.#positions.get(peer);
  }

  note(peer: string, position: number): void {
    if ((this.#positions.get(peer) ?? -1) >= position) return;
    this.#positions.delete(peer);
    this.#positions.set(peer, position);
    this.#unsaved.add(peer);
    const [oldest] = this.#positions.keys();
    if (oldest === undefined || this.#positions.size <= limits.rememberedPeersMax) return;
    this.#positions.delete(oldest);
    this.#unsaved.add(oldest);
  }

  /**
   * Writes the changed positions to the store, within a transaction. This can wait for the next change of the document,
   * because a lost position only makes the next synchronization longer.
   */
  save(): void {
    for (const peer of this.#unsaved) {
      const position = this.#positions.get(peer);
      if (position === undefined) this.#rows.delete(textToBytes(peer));
      else this.#rows.put(textToBytes(peer), numberBytes(position));
    }
    this.#unsaved.clear();
  }
}
