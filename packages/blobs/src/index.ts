/**
 * Content of any size under its BLAKE3 hash: a store, its hash trees, collections, and the exchange with peers.
 * Stores come from `./fs` and `./memory`.
 * @packageDocumentation
 */
export { addDirectoryStream } from "./collections/add-directory-stream.ts";
export { addCollection, readCollection } from "./collections/collections.ts";
export { blobCid, parseBlobCid } from "./hash/blob-hash.ts";
export { limits } from "./limits.ts";
export { BlobStore } from "./store/blob-store.ts";
export { BlobExchange } from "./transfer/blob-exchange.ts";
export { decodeBlobTicket, encodeBlobTicket } from "./transfer/blob-ticket.ts";

export type { CollectionChild } from "./collections/collections.ts";
export type { BlobFormat, BlobHash, BlobReference } from "./hash/blob-hash.ts";
export type { RequestedRange } from "./hash/byte-ranges.ts";
export type { BlobCatalog, BlobRecord, BlobTag } from "./ports/catalog.ts";
export type { ContentFiles } from "./ports/content-files.ts";
export type { BlobReader } from "./store/blob-reader.ts";
export type {
  AddedBlob,
  AddOptions,
  BlobStatus,
  BlobStoreOptions,
  BlobStoreParts,
  ListedBlob,
} from "./store/blob-store.ts";
export type { VerifyOptions } from "./store/damage-search.ts";
export type { GarbageReport } from "./store/garbage-collection.ts";
export type { PageRequest } from "./store/page.ts";
export type { BlobHold } from "./store/protections.ts";
export type { BlobGate } from "./transfer/blob-server.ts";
export type { BlobTicket } from "./transfer/blob-ticket.ts";
export type { BlobExchangeDeps, FetchOptions } from "./transfer/exchange-options.ts";
export type { FetchedBlob, FetchProgress, ProviderOutcome, ProviderReport } from "./transfer/fetch-report.ts";
export type { BlobSource } from "./store/source-pieces.ts";
