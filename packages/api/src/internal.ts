// For the other packages of Aspen. Any release may change or remove these names.
export { ASK_NEAREST } from "./call-options.ts";
export { argumentChecks } from "./arguments/argument-checks.ts";
export * as is from "./arguments/shapes.ts";
export { STORE_SIGNATURES } from "./arguments/store-signatures.ts";
export { BLOB_SHARE_PREFIX, encodeValueBlob, VALUE_BLOB_START, withValueBlob } from "./blobs/blob-reference.ts";
export { blobReaderOf, withWholeValues } from "./blobs/whole-values.ts";
export { contactOfFailure } from "./cluster/peer-contact.ts";
export {
  assertDocumentName,
  DOCUMENT_NAME_BYTES_MAX,
  documentNameProblem,
  documentScopeKey,
} from "./documents/document-name.ts";
export { integerOf } from "./entries/integer-value.ts";
export { assertKeyRange, isKeyInRange, prefixEnd } from "./entries/key-range.ts";
export { assertUserKey, utf8ByteLength } from "./entries/key.ts";
export { assertLeaseBinding, assertLeaseId, assertLeaseTtl, computedLifetime } from "./leases/lease-validation.ts";
export { assertLogSubscription } from "./log/log-subscription-validation.ts";
export {
  requireMember,
  requireVoter,
  withLearner,
  withoutNode,
  withPromoted,
  withVoters,
} from "./membership/membership-change.ts";
export { assertMembership, membershipProblem } from "./membership/membership.ts";
export { isWebSocketAddress, selectAddresses, selectAddressesOfNodes } from "./membership/node-addresses.ts";
export { addressOfUrl, webSocketPathOf } from "./membership/web-socket-urls.ts";
export { dialInTurn } from "./membership/dial-in-turn.ts";
export { irohAddressOf, irohRelaysOf, isIrohAddress, relayNodeOf } from "./membership/relay-addresses.ts";
export { assertNodeRecord, compareNodeIds, isNodeId } from "./membership/node-record.ts";
export { leasePagesOf } from "./ports/snapshot-leases.ts";
export { encodeContinuation } from "./reads/continuation.ts";
export {
  assertLeasePosition,
  assertReadEntries,
  assertReadKeys,
  assertReadOptions,
  assertScanLimit,
  scanQuery,
} from "./reads/read-validation.ts";
export { assertSqlDeadline, assertSqlQuery, SqlResultBudget } from "./sql/sql-validation.ts";
export { ClientEnvironment } from "./views/environment/client-environment.ts";
export {
  askingWrite,
  tellEnvironment,
  plainEnvironment,
  type StoreEnvironment,
} from "./views/environment/environment.ts";
export { CallOrder } from "./order/call-order.ts";
export type { Access } from "./order/claims.ts";
export { reachOfRange, standInKey, type Reach } from "./order/reach.ts";
export type { Turn } from "./order/turn.ts";
export { detailsOf, valuesOnly, withDetails, type Call, type CallBody } from "./views/pipeline/call.ts";
export type { JobTrace, TraceCarrier, TracedCall, Tracer } from "./views/environment/tracer.ts";
export { environmentOf, Keyspace, keyspaceOf, setEnvironment } from "./views/pipeline/keyspace.ts";
export { LazyState } from "./views/pipeline/lazy-state.ts";
export { LocalOrder } from "./views/pipeline/local-order.ts";
export type { LifetimeChange, OpenTurn, Pipeline } from "./views/pipeline/pipeline.ts";
export { deleteInSteps } from "./views/short-forms/delete-prefix.ts";
export { TextCalls } from "./views/view.ts";
export { isProgressRequest, wantsImmediateProgress } from "./watches/immediate-progress.ts";
export { assertWatchFilter, assertWatchRequest, isWatched } from "./watches/watch-validation.ts";
export { describeCommand } from "./writes/describe-command.ts";
export {
  addsData,
  assertWriteCommand,
  filterCommand,
  mapCommand,
  mapCommandValues,
  mapResult,
  namesKeys,
  reachOfWrite,
  visitCommandValues,
} from "./writes/any-command.ts";
export { arePrefixesNested } from "./writes/coordination-definitions.ts";
export { changesKeyTwice, entryOf, isWrite, transactionByteLength, type ByTag } from "./writes/definitions.ts";
export type { FieldMap, ValueUse } from "./writes/field-scope.ts";
export { BEHIND_STAMPS, formatStamp, STAMP_LENGTH, stampOf, type Stamp } from "./writes/stamp.ts";
export { transactionShape } from "./writes/transaction-shape.ts";
export {
  atFirstLevel,
  COMMAND_LEVEL_MAX,
  releaseOfCommandLevel,
  WRITE_LEVEL_KEY,
  WRITE_LEVEL_MAX,
  WRITE_LEVELS,
  writeLevelFeatures,
  writeLevelIn,
  writeLevelOfFeatures,
  writeLevelOf,
} from "./writes/write-level.ts";
export { writeRefusalError } from "./writes/write-refusal.ts";
export { invalid } from "./arguments/invalid.ts";
export { assertKnownOptions, COMMON_OPTIONS } from "./arguments/known-options.ts";
export { CALL_FIELDS, wrongCall } from "./arguments/signature.ts";
export { BACKGROUND_CLOCK, PLATFORM_CLOCK, PLATFORM_RANDOM, warn } from "./views/environment/platform.ts";
export { frozenMap } from "./views/subscriptions/frozen-map.ts";
export { Notifier } from "./views/subscriptions/notifier.ts";
export { durationUntil, epochMsOf, hasDates, withDurations } from "./writes/dates.ts";
export { assertNoSurplus, limitArguments, type Invoker, STORE_ARGUMENTS } from "./arguments/surplus.ts";
export { withoutSorting } from "./views/codecs/json-codec.ts";
export { elapsedMs, now, type Moment } from "./views/leases/renewed-lease.ts";
export { isBorrowing } from "./views/codecs/borrowed-values.ts";
export { isClusterReplaced, isOutage, isUnreachable, notApplied, pauseMs } from "./views/environment/retries.ts";
export { changedKey } from "./watches/watch.ts";
export { assertDestinationName, chunksUntilAborted, isDestinationName, raceSignal } from "./ports/destination-calls.ts";
