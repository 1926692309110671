// For the other packages of Aspen. Any release may change or remove these names.
export { argumentChecks } from "./arguments/argument-checks.ts";
export { amount, date, deletion, flag, valueShapes } from "./arguments/command-shapes.ts";
export { request } from "./arguments/request-shape.ts";
export { invalid } from "./arguments/invalid.ts";
export { assertKnownOptions, COMMON_OPTIONS } from "./arguments/known-options.ts";
export { CALL_FIELDS, options, signature, wrongCall, type Signature } from "./arguments/signature.ts";
export {
  LARGE_VALUE_METHODS,
  READ_FIELDS,
  requestSignature,
  SCAN_FIELDS,
  STORE_METHODS,
} from "./arguments/store-methods.ts";
export { assertNoSurplus, refusalOfOptions, type ParameterCount } from "./arguments/surplus.ts";
export { BLOB_SHARE_PREFIX, encodeValueBlob, VALUE_BLOB_START, withValueBlob } from "./blobs/blob-reference.ts";
export { blobReaderOf, withWholeValues, type ReadBlob } from "./blobs/whole-values.ts";
export { ASK_NEAREST } from "./call-options.ts";
export { contactOfFailure } from "./cluster/peer-contact.ts";
export type { NodeSummary } from "./cluster/state-check.ts";
export {
  assertDocumentName,
  DOCUMENT_NAME_BYTES_MAX,
  documentNameProblem,
  documentScopeKey,
} from "./documents/document-name.ts";
export { integerOf } from "./entries/integer-value.ts";
export { assertKeyRange, isKeyInRange, prefixEnd } from "./entries/key-range.ts";
export { assertUserKey } from "./entries/key.ts";
export { assertLeaseBinding, assertLeaseId, assertLeaseTtl, computedLifetime } from "./leases/lease-validation.ts";
export { assertLogSubscription } from "./log/log-subscription-validation.ts";
export { decodeContinuation, encodeContinuation, type Continuation } from "./reads/continuation.ts";
export {
  assertLeasePosition,
  assertReadEntries,
  assertReadKeys,
  assertReadOptions,
  assertScanLimit,
  scanQuery,
} from "./reads/read-validation.ts";
export { assertSqlDeadline, assertSqlQuery, SqlResultBudget } from "./sql/sql-validation.ts";
export {
  isProgressRequest,
  progressRequest,
  wantsImmediateProgress,
  watchWithProgress,
} from "./watches/immediate-progress.ts";
export { assertWatchFilter, assertWatchRequest, isWatched } from "./watches/watch-validation.ts";
export { changedKey } from "./watches/watch.ts";
export {
  addsData,
  assertWriteCommand,
  filterCommand,
  mapCommand,
  mapCommandValues,
  mapResult,
  namesKeys,
  keySetOfWrite,
  visitCommandValues,
} from "./writes/any-command.ts";
export { arePrefixesNested } from "./writes/coordination-definitions.ts";
export { durationUntil, epochMsOf, hasDates, ttlUntil, withDurations } from "./writes/dates.ts";
export { changesKeyTwice, entryOf, isWrite, transactionByteLength, type ByTag } from "./writes/definitions.ts";
export { describeCommand } from "./writes/describe-command.ts";
export type { FieldMap, ValueUse } from "./writes/field-scope.ts";
export { BEHIND_STAMPS, formatStamp, STAMP_LENGTH, stampOf, type Stamp } from "./writes/stamp.ts";
export { transactionShape } from "./writes/transaction-shape.ts";
export {
  WRITE_LEVEL_KEY,
  WRITE_LEVEL_MAX,
  WRITE_LEVELS,
  writeLevelFeatures,
  writeLevelIn,
  writeLevelOfFeatures,
} from "./writes/write-level.ts";
export { writeRefusalError } from "./writes/write-refusal.ts";
export * as is from "./arguments/shapes.ts";
export { DOCUMENT_ACCESSES } from "./documents/cluster-document.ts";
export { COMPARE_OPERATORS } from "./writes/transaction.ts";
export { READ_CONSISTENCIES } from "./reads/read.ts";
export { READ_FALLBACKS } from "./reads/read.ts";
export { NUMBER_TARGETS } from "./writes/transaction.ts";
export { SYSTEM_KEY_PREFIX } from "./entries/key.ts";
export { CLOCK_STANDINGS } from "./cluster/node-observation.ts";
export { PEER_CONTACTS } from "./cluster/peer-contact.ts";
export { BLOB_STATES } from "./blobs/stored-blob.ts";
export { WRITE_REFUSALS } from "./writes/write-refusal.ts";
export { REGISTERED_STATUSES } from "./cluster/registered-node.ts";
