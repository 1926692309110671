/**
 * Views of any `KeyValueStore`: the keys with one prefix, values as an application's own types, a scan over all its
 * pages. Also leases that renew themselves, and maps that stay current. They need neither a cluster nor a client.
 * @packageDocumentation
 */
export type { AsJson, JsonInput, JsonValue } from "./codecs/as-json.ts";
export { bytes, type Codec } from "./codecs/codec.ts";
export { json } from "./codecs/json-codec.ts";
export type { StandardSchema, StandardSchemaOutput } from "./codecs/standard-schema.ts";
export { text } from "./codecs/text-codec.ts";
export type { Lease, LeaseOptions } from "./leases/lease.ts";
export { openLease } from "./leases/open-lease.ts";
export type { Mirror, MirrorChange, MirrorOptions } from "./mirrors/mirror.ts";
export { openMirror } from "./mirrors/open-mirror.ts";
export type { Namespace } from "./namespaces/namespace.ts";
export { listNamespaces, type ListNamespacesRequest, type NamespaceSummary } from "./namespaces/namespace-list.ts";
export { namespacePrefix } from "./namespaces/namespace-name.ts";
export { scanAll, scanPages } from "./views/scan-pages.ts";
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
} from "./convenience/short-forms.ts";
export type { MapSnapshot, Subscribable } from "./subscriptions/subscribable.ts";
export type { TextStore, TextView } from "./views/text-store.ts";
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
  ScanAllRequest,
  TypedScanRequest,
  TypedScanResult,
  TypedWatch,
  TypedWatchBatch,
} from "./views/typed-requests.ts";
export type { TypedStore } from "./views/typed-store.ts";
export { createNamespace, withCodec } from "./views/view.ts";
export type { WatchView } from "./views/watch-view.ts";
export { withStreams } from "./views/with-streams.ts";
export type { RateLimitOptions } from "./primitives/buckets.ts";
export type { CoordinationOptions } from "./primitives/context.ts";
export type { WaitOptions } from "./primitives/signals.ts";
