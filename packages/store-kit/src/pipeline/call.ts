/** What views and primitives tell a pipeline about a call, beyond its public options. */
import type { CallOptions, ReadOptions, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import type { Access } from "../order/range-locks.ts";
import type { KeySet } from "../order/key-set.ts";
import type { QueuePlace } from "../order/queue-place.ts";

/** A call that may need several requests, its parts. It has one turn for all of them. */
export interface Call extends KeySet, ReadOptions {
  readonly access: Access;
  /** The id of the lease to which this call attaches the keys that it writes. */
  readonly leaseId?: number | undefined;
  /** Whether the call reads its key's time to live, and so must keep its order with renewals of the key's lease. */
  readonly readsTimeLeft?: boolean;
  /** The call's deadline and signal, and its parent if another call has made it. */
  readonly options: CallOptions | undefined;
  /** Waiting calls share a turn if they have the same keys and this same text, which names their other arguments. */
  readonly sharedBy?: string;
  /**
   * Returns the steps of a transaction that makes this read, if it can be one at the moment. A read between two writes is
   * sent in that form, so that all three share a round trip.
   */
  readonly logReadSteps?: (() => readonly TransactionOperation[] | undefined) | undefined;
}

/**
 * Makes the requests of a call.
 * @param subOptions the options for each request. Without them it would wait for the end of its own call
 * @param logResult the result of the call's transaction, if it was sent as one. Later writes may have taken effect then
 */
export type CallBody<Result> = (subOptions: CallOptions | undefined, logResult?: TransactionResult) => Promise<Result>;

/** The call that a request is a part of. The client has accepted it, and so refuses none of its parts. */
export interface Parent {
  /** The turn of all parts. Without it, each takes its own. */
  readonly place?: QueuePlace;
  /** How long the call has waited for its turn. That time counts towards the deadline of each part. */
  readonly waitedMs?: number | undefined;
  /** Whether the call has given up waiting for its turn, and settles for stale data. */
  readonly isLate?: boolean;
}

export interface CallDetails {
  readonly parent?: Parent;
  /** The access of a read, by default `readEntries`. With `none`, a read or the renewal of a lease takes no turn. */
  readonly access?: "readValues" | "none";
  /** Whether the values that a read returns may be views of one shared buffer. */
  readonly borrowsValues?: boolean;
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
