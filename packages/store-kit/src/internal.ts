// For the other packages of Aspen. Any release may change or remove these names.
export { isBorrowing } from "./codecs/borrowed-values.ts";
export { withoutSorting } from "./codecs/json-codec.ts";
export { ClientEnvironment } from "./environment/client-environment.ts";
export { plainEnvironment, tellEnvironment, type StoreEnvironment } from "./environment/environment.ts";
export { BACKGROUND_CLOCK, PLATFORM_CLOCK, PLATFORM_RANDOM, warn } from "./environment/platform.ts";
export { isClusterReplaced, isOutage, isUnreachable, notApplied } from "./environment/retries.ts";
export type { JobTrace, TraceCarrier, TracedCall, Tracer } from "./environment/tracer.ts";
export { elapsedMs, now, type Moment } from "./leases/renewed-lease.ts";
export { openMirrorAcrossEpochs } from "./mirrors/open-mirror.ts";
export { CallOrder } from "./order/call-order.ts";
export type { Access } from "./order/range-locks.ts";
export { keySetOfRange, standInKey, type KeySet } from "./order/key-set.ts";
export type { QueuePlace } from "./order/queue-place.ts";
export { detailsOf, valuesOnly, withDetails, type Call, type CallBody } from "./pipeline/call.ts";
export { environmentOf, Keyspace, keyspaceOf, setEnvironment, withoutLargeContent } from "./pipeline/keyspace.ts";
export { LocalOrder } from "./pipeline/local-order.ts";
export type { LifetimeChange, ReservedPlace, Pipeline } from "./pipeline/pipeline.ts";
export { readLifetime, remainingMsOf, restartLifetime } from "./convenience/lifetimes.ts";
export { withSpreadExpiry } from "./convenience/spread-entry.ts";
export { deleteInSteps } from "./convenience/delete-prefix.ts";
export { frozenMap } from "./subscriptions/frozen-map.ts";
export { Notifier } from "./subscriptions/notifier.ts";
export { wholeResults } from "./views/whole-results.ts";
export { TextCalls } from "./views/view.ts";
export {
  publicClass,
  publicObject,
  sync,
  timed,
  passThrough,
  type Method,
  type MethodTable,
} from "./methods/method-table.ts";
