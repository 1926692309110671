/** A link of the log. The last link is empty until the next removal fills it. */
export interface RemovalLink {
  removal?: { readonly id: Uint8Array; readonly hash: Uint8Array; readonly lossCount: number };
  next?: RemovalLink;
}

/**
 * Tells running reconciliations which entries snapshots and deletions remove meanwhile (DX8 of SPEC.md). The log refers
 * only to its end, so a removal stays in memory only until every reader has passed it.
 */
export class RemovalLog {
  /**
   * Counts the times that a snapshot or a deletion may have been lost, for example to a revocation. The entries that it
   * had removed are then accepted again.
   */
  lossCount = 0;
  /** A reader keeps this link, and later passes it to `since`. */
  end: RemovalLink = {};

  add(id: Uint8Array, hash: Uint8Array): void {
    this.end.removal = { id, hash, lossCount: this.lossCount };
    this.end = this.end.next = {};
  }

  noteLoss(): void {
    this.lossCount += 1;
  }

  /** Yields the entries that were removed from this link on, except those that a loss may have made valid again. */
  *since(start: RemovalLink | undefined): Generator<{ readonly id: Uint8Array; readonly hash: Uint8Array }> {
    for (let link = start; link?.removal !== undefined; link = link.next) {
      if (link.removal.lossCount === this.lossCount) yield link.removal;
    }
  }
}
