import type { PeerAddress, PeerId } from "@aspenjs/ports";

/** Says from which peers to fetch a large value, and which entry refers to it. */
export interface ValueFetchOptions {
  /** The ids of the document and of the author whose entry names the value. */
  readonly namedBy?: { readonly document: string; readonly author: string };
  /** Connected peers that have the document. */
  readonly providers: readonly PeerAddress[];
  /** The byte range to fetch, which ends at the size that the entry declares, even if the blob is larger. */
  readonly ranges: readonly [{ readonly start: 0; readonly end: number }];
  readonly signal: AbortSignal;
}

/** Fetches large values from peers. `BlobExchange` of `@aspenjs/blobs` implements it. */
export interface ValueExchange {
  /** Resolves when the value is durable in the store of this node. */
  fetch(hash: string, options: ValueFetchOptions): Promise<{ readonly byteLength: number }>;
  /**
   * Asks a connected peer about up to 1,000 values. The `kind` of a value that the peer has stored is `complete`. Without
   * this method, `whenSynced` waits for entries alone.
   */
  ask?(peerId: PeerId, hashes: readonly string[]): Promise<readonly { readonly kind: string }[]>;
}
