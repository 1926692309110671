/** Up to which position others had all of this copy when both were last equal: DX6 of SPEC.md. */
import { bytesToText, textToBytes } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";

export class PeerPositions {
  readonly #rows: Table;
  /** Ordered by the time of the last update, the oldest first. */
  #positions = new Map<string, number>();
  readonly #unsaved = new Set<string>();

  constructor(store: SortedStore) {
    this.#rows = new Table(store, "p");
    this.reload();
  }

  /** Forgets the positions that are not saved. */
  reload(): void {
    this.#unsaved.clear();
    const stored = Array.from(this.#rows.rows(), ({ key, value }) => [bytesToText(key), numberAt(value, 0)] as const);
    this.#positions = new Map(stored.toSorted(([, left], [, right]) => left - right));
  }

  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0;
  }

  /** No peer is known to have the entries after this position. */
  get highest(): number {
    return Math.max(0, ...this.#positions.values());
  }

  /** `undefined`: the two were never equal, or too long ago. */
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

  /** Call it in a transaction. It can wait for the next change: a lost position only costs a longer comparison. */
  save(): void {
    for (const peer of this.#unsaved) {
      const position = this.#positions.get(peer);
      if (position === undefined) this.#rows.delete(textToBytes(peer));
      else this.#rows.put(textToBytes(peer), numberBytes(position));
    }
    this.#unsaved.clear();
  }
}
