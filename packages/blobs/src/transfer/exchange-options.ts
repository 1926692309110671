import type { PeerAddress, Transport } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { RequestedRange } from "../hash/byte-ranges.ts";
import type { AddOptions, BlobStatus, BlobStore, SharedContent } from "../store/blob-store.ts";
import type { BlobGate } from "./blob-server.ts";
import type { FetchProgress } from "./fetch-report.ts";

/** The store and transport of a {@link BlobExchange}, and who may read from it. */
export interface BlobExchangeDeps {
  readonly store: BlobStore;
  /** The source of the blobs that peers read. Default: `store`, into which this exchange fetches. */
  readonly served?: {
    readonly status: (hash: BlobHash) => BlobStatus | Promise<BlobStatus>;
    readonly openShared: (hash: BlobHash) => Promise<SharedContent>;
  };
  /** The transport must not be started yet, because the exchange registers its protocol on it. */
  readonly transport: Transport;
  readonly clock: Clock;
  /** Which peers may read a blob. Default: all that the transport admits. */
  readonly mayRead?: BlobGate;
  /** Which peers may make this node fetch a blob from them. Default: none. */
  readonly mayPush?: BlobGate;
  /** Is called when a peer reports that this node sent it wrong content. `store.verify` finds out what is damaged. */
  readonly onDoubt?: (hash: BlobHash) => void;
}

/** From which peers to fetch a blob, and how to keep it afterwards. */
export interface FetchOptions extends Omit<AddOptions, "onProgress" | "format"> {
  /** Peers that may have the blob, best ones first. Those that are connected need no addresses. */
  readonly providers: readonly PeerAddress[];
  /** Finds further peers, for example by a search in the network. They are used if `providers` lack some content. */
  readonly findProviders?: () => AsyncIterable<PeerAddress>;
  /** Fetches only these byte ranges, which can then be read although the blob is partial. */
  readonly ranges?: readonly RequestedRange[];
  /** Fetches of higher priority begin first. Default: 0. */
  readonly priority?: number;
  readonly onProgress?: (progress: FetchProgress) => void;
}
