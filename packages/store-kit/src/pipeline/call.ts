/** What views and primitives tell a pipeline about a call, beyond its public options. */
import type { CallOptions, ReadOptions, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import type { Access } from "../order/range-locks.ts";
import type { KeySet } from "../order/key-set.ts";
import type { QueuePlace } from "../order/queue-place.ts";

/** A call that may need several sub-requests, such as `deletePrefix`. They all share the call's place in the queue. */
export interface Call extends KeySet, ReadOptions {
  readonly access: Access;
  /** The id of the lease to which this call attaches the keys that it writes. */
  readonly leaseId?: number | undefined;
  /** Whether the call reads its key's time to live, and so must keep its order with renewals of the key's lease. */
  readonly readsTimeLeft?: boolean;
  /** The call's deadline and signal, and its parent if another call has made it. */
  readonly options: CallOptions | undefined;
  /** Describes the call's other arguments. Waiting calls with the same keys and the same `sharedBy` share one place. */
  readonly sharedBy?: string;
  /**
   * Returns the steps of a transaction that performs this read, or `undefined` if that is not possible at the moment. A
   * read between two writes goes through the log in that form, so that all three calls share one round trip.
   */
  readonly logReadSteps?: (() => readonly TransactionOperation[] | undefined) | undefined;
}

/**
 * Makes the sub-requests of a call.
 * @param subOptions the options that each sub-request must pass. Without them, it would wait for its own parent for
 * ever
 * @param logResult the result of `logReadSteps`, if the read went through the log. Later writes may have taken effect
 * by then
 */
export type CallBody<Result> = (subOptions: CallOptions | undefined, logResult?: TransactionResult) => Promise<Result>;

/** The call that a sub-request belongs to. The client has accepted that call, and so accepts all its sub-requests. */
export interface Parent {
  /** The place that all sub-requests share. Without it, each sub-request takes its own place. */
  readonly place?: QueuePlace;
  /** How long the call has waited for earlier calls. That time counts towards the deadline of each sub-request. */
  readonly waitedMs?: number | undefined;
  /** Whether the call has stopped waiting for earlier calls, and accepts stale data. */
  readonly isLate?: boolean;
}

export interface CallDetails {
  readonly parent?: Parent;
  /**
   * The access of a read, by default `readEntries`. With `none`, a read or a lease renewal bypasses the order of calls.
   */
  readonly access?: "readValues" | "none";
  /** Whether the values that a read returns may be views of one shared buffer. */
  readonly borrowsValues?: boolean;
  /** Whether the result of a write needs only the references to large values, as a read with `omitLargeValues` does. */
  readonly omitsLargeValues?: boolean;
}

/**
 * The details travel in the options, so that they pass through a user's wrapper around a store. The symbol is registered,
 * because a view may come from another copy of this package than its client.
 */
const DETAILS = Symbol.for("@aspenjs/api/callDetails");
const NO_DETAILS: CallDetails = {};

export function detailsOf(options: CallOptions | undefined): CallDetails {
  return (options as { readonly [DETAILS]?: CallDetails } | undefined)?.[DETAILS] ?? NO_DETAILS;
}

export function withDetails<Options extends CallOptions>(options: Options | undefined, details: CallDetails): Options {
  const known = detailsOf(options);
  return { ...(options as Options), [DETAILS]: known === NO_DETAILS ? details : { ...known, ...details } };
}

const VALUES_ONLY = Object.freeze(withDetails({}, { access: "readValues" }));

/** Returns the options of a read whose caller ignores revisions, lifetimes and the log index. */
export function valuesOnly(options: CallOptions | undefined): CallOptions {
  return options ? withDetails(options, detailsOf(VALUES_ONLY)) : VALUES_ONLY;
}
