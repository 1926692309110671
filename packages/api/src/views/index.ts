/**
 * Re-exports the views that have moved to `@aspenjs/store-kit`.
 * @packageDocumentation
 */
export { bytes, type Codec } from "@aspenjs/store-kit";
export { json, type JsonValue } from "@aspenjs/store-kit";
export type { StandardSchema, StandardSchemaOutput } from "@aspenjs/store-kit";
export { text } from "@aspenjs/store-kit";
export type { Lease, LeaseOptions } from "@aspenjs/store-kit";
export { openLease } from "@aspenjs/store-kit";
export type { Mirror, MirrorChange, MirrorOptions } from "@aspenjs/store-kit";
export { openMirror } from "@aspenjs/store-kit";
export type { Namespace } from "@aspenjs/store-kit";
export { listNamespaces, type ListNamespacesRequest, type NamespaceSummary } from "@aspenjs/store-kit";
export { namespacePrefix } from "@aspenjs/store-kit";
export { scanAll, scanPages, type ScanAllRequest } from "@aspenjs/store-kit";
export type {
  Change,
  ChangeWatch,
  DeletePrefixOptions,
  GetOptions,
  IterablePromise,
  PutOptions,
  ScanOptions,
  ShortForms,
  TouchOptions,
  UpdateOptions,
  WatchOptions,
} from "@aspenjs/store-kit";
export type { MapSnapshot, Subscribable } from "@aspenjs/store-kit";
export type { TextStore, TextView } from "@aspenjs/store-kit";
export type {
  TypedCompareAndDeleteRequest,
  TypedCompareAndSwapRequest,
  TypedCompareResult,
  TypedDeleteResult,
  TypedEntry,
  TypedExpected,
  TypedGetMultiResult,
  TypedGetResult,
  TypedKeyChange,
  TypedPair,
  TypedPutRequest,
  TypedPutResult,
  TypedScanAllRequest,
  TypedScanRequest,
  TypedScanResult,
  TypedWatch,
  TypedWatchBatch,
} from "@aspenjs/store-kit";
export type { TypedStore } from "@aspenjs/store-kit";
export { createNamespace, withCodec } from "@aspenjs/store-kit";
export type { WatchView } from "@aspenjs/store-kit";
export { withStreams } from "@aspenjs/store-kit";
