// For the other packages of Aspen. Any release may change or remove these names.
export { type HandlerGrace, handlerGraceOf } from "../environment/environment.ts";
export { acrossEpochs } from "./across-epochs.ts";
export {
  assertFunction,
  assertInteger,
  assertOneOf,
  assertOptions,
  assertWaitOptions,
  refusalOfOptions,
  wholeMs,
} from "./arguments.ts";
export { bucketsOf, type Buckets } from "./buckets.ts";
export { folderOf, untilChanged } from "./changes.ts";
export { assertCodec, decodeWith, encodeWith, jsonOrNothing } from "./codecs.ts";
export { Context } from "./context.ts";
export { checkedDeadline, startDeadline, withDeadline } from "../methods/deadlines.ts";
export {
  currentHandler,
  HANDLER_SCOPE,
  trackInHandler,
  type HandlerLock,
  type HandlerScope,
  type ResultRequest,
} from "./handler-scope.ts";
export { isChanging, writeInOrder } from "./key-batches.ts";
export { loaderOf, type Loader } from "./loader.ts";
export { escapeName, PREFIX_DEFAULT, unescapeName } from "./names.ts";
export { backOff, mayHaveApplied, retryFailedStarts, retryInOutage, retryLoading, type Timing } from "./retry.ts";
export { TransactionBatch, unbounded } from "./transaction-batch.ts";
export { AnySignal, settledWithin } from "./signals.ts";
export { countFitting, sendTogether, transaction, type BatchedCall } from "./transactions.ts";
export { entriesUnder, whole, wholeEntry } from "./whole-entries.ts";
