import type { LogIndex } from "@aspenjs/ports";
import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueEntry, Revision } from "../entries/key-value-entry.ts";

/**
 * The consistency levels of a read:
 * - `linearizable`: sees every write that was acknowledged before the call (default)
 * - `lease`: the same, as long as clocks drift less than the configured bound; without leader leases as `linearizable`
 * - `stale`: may miss recent writes of other clients, but sees those of its own client, and never goes back in time
 */
export const READ_CONSISTENCIES = ["linearizable", "lease", "stale"] as const;
/** How current a read must be. `lease` and `stale` cost less than `linearizable`, and promise less. */
export type ReadConsistency = (typeof READ_CONSISTENCIES)[number];

/** What a read may use instead when no node can serve the requested consistency. */
export const READ_FALLBACKS = ["local"] as const;
/** What a read may do instead of failing when it finds no leader. */
export type ReadFallback = (typeof READ_FALLBACKS)[number];

/** The choices between consistency and availability that every read has. */
export interface ReadOptions {
  readonly consistency?: ReadConsistency;
  /**
   * With `local`, a read that finds no leader within half of its deadline returns what one node has applied, labelled
   * `stale`. Other failures are not affected. Default: the read fails.
   */
  readonly fallback?: ReadFallback;
}

/** Says with which consistency a result was read, and at which log index and revision. */
export interface ReadLabel {
  readonly consistency: ReadConsistency;
  /** The node's applied log index when it answered. */
  readonly appliedIndex: LogIndex;
  /** The store's revision when it answered. */
  readonly revision: Revision;
  /** The log time of the read: it has skipped the keys whose deadlines are not after it. `ttl` needs it. */
  readonly logTimeMs?: number;
  /** How far the cluster's clock was ahead of `logTimeMs`, as far as the node knew. Default: 0. */
  readonly lagMs?: number;
}

export interface ValueOptions {
  /**
   * Returns only the `blob` reference of a large value, and leaves its `value` empty. Default: the content is returned.
   */
  readonly omitLargeValues?: boolean;
}

/** Asks for the entry of one key. */
export interface GetRequest extends ReadOptions, ValueOptions {
  readonly key: string;
}

/** The entry of a key, with the consistency and revision at which it was read. */
export interface GetResult extends ReadLabel {
  /** `undefined` when the key does not exist. */
  readonly entry: KeyValueEntry | undefined;
}

/** Asks for several keys, which are all read at the same revision. */
export interface GetMultiRequest extends ReadOptions, ValueOptions {
  /** The keys to read: at least 1 and at most 1,000. */
  readonly keys: readonly string[];
}

/**
 * All entries are read at one revision. Fails with `batch_too_large` when they exceed 4 MiB together, without the content of
 * large values, and with `value_too_large` when these have more than 256 MiB.
 */
export interface GetMultiResult extends ReadLabel {
  /** One item for each key, in the order of the request; `undefined` for a key that does not exist. */
  readonly entries: readonly (KeyValueEntry | undefined)[];
}

/** A scan as a state machine gets it, with defaults filled in and the continuation decoded. */
export interface ScanQuery {
  readonly range: KeyRange;
  /** The most entries to return. With 0, the scan only counts the keys. */
  readonly limit: number;
  readonly reverse: boolean;
  readonly keysOnly: boolean;
  /** The scan continues after this key in its direction. The key itself is excluded and need not exist any more. */
  readonly after: string | undefined;
  /** Skips the keys that have expired by this log time, earlier or later. Default: the log time that is applied. */
  readonly logTimeMs?: number | undefined;
}

/** The entries that one scan returns, in the order of the scan. */
export interface ScanPage {
  readonly entries: readonly KeyValueEntry[];
  /**
   * The number of `entries`. With `limit: 0`, it is the number of keys from the start of this page to the end of the
   * range.
   */
  readonly count: number;
  /** More keys follow: the page reached its limit of entries or bytes. */
  readonly isTruncated: boolean;
}

/** Asks for one page of the entries in a range of keys. */
export interface ScanRequest extends ReadOptions, ValueOptions {
  readonly range: KeyRange;
  /** The most entries to return. Default 1,000, at most 10,000. With 0, the scan only counts the keys. */
  readonly limit?: number;
  readonly reverse?: boolean;
  /** Returns entries with empty values. */
  readonly keysOnly?: boolean;
  /** The `continuation` of the previous page, to get the next one. Its content is opaque. */
  readonly continuation?: string;
  /** Skips only the keys that had expired by this log time of an earlier page, and not those that have since. @internal */
  readonly logTimeMs?: number;
}

/** One page of a scan. Pass its `continuation` to the next request to get the next page. */
export interface ScanResult extends ReadLabel, ScanPage {
  /** The token with which to ask for the next page. It is present only if this page is truncated. */
  readonly continuation?: string | undefined;
}
