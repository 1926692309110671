import type { PeerAddress } from "@aspenjs/api";

/** From which peers to fetch a large value, and which entry names it. */
export interface ValueFetchOptions {
  /** The ids of the document and of the author whose entry names the value. */
  readonly namedBy?: { readonly document: string; readonly author: string };
  /** Connected peers that have the document. */
  readonly providers: readonly PeerAddress[];
  /** The size that the entry names. A larger blob is not fetched beyond it. */
  readonly ranges: readonly [{ readonly start: 0; readonly end: number }];
  readonly signal: AbortSignal;
}

/** Fetches large values from peers. `BlobExchange` of `@aspenjs/blobs` implements it. */
export interface ValueExchange {
  /** Resolves when the value is durable in the store of this node. */
  fetch(hash: string, options: ValueFetchOptions): Promise<{ readonly byteLength: number }>;
}
