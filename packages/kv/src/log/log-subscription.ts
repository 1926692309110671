import type { LogIndex } from "@aspenjs/ports";
import type { CallOptions } from "../call-options.ts";
import type { LogRecord } from "./log-record.ts";

/** Where a subscription to the committed log starts, and what it reports. */
export interface LogSubscriptionRequest {
  /** The first entry to report. Default: the one after the last committed entry when the subscription starts. */
  readonly fromIndex?: LogIndex;
  /**
   * From 1 to 16 prefixes. Reports only the parts of commands that concern keys with one of them. Skips entries of which
   * no part remains, and so all that name no keys: sessions, leases, memberships. Default: everything that the client's
   * ticket allows.
   */
  readonly keyPrefixes?: readonly string[];
  /** How often to send a progress notice while there is no entry to report. Default: never. */
  readonly progressEveryMs?: number;
}

/** Whole entries in log order. A batch without records is a progress notice. */
export interface LogBatch {
  readonly records: readonly LogRecord[];
  /** Everything up to this index has been reported. To subscribe again, start at the next one. */
  readonly throughIndex: LogIndex;
  /** The commit index of the reporting node. */
  readonly committedIndex: LogIndex;
}

/**
 * Reports committed entries in order, each once, from `fromIndex` on, even when it moves to another node. Ends when it
 * is closed. Rejects with `lagged` (details: `lastIndex`) when the reader fell behind the entries that the nodes still
 * have, with `timeout` when its signal was aborted, with `shutting_down` when its client is closed. Has one reader at a
 * time.
 */
export interface LogSubscription extends AsyncIterable<LogBatch, undefined>, AsyncDisposable {
  readonly fromIndex: LogIndex;
  /** Ends the subscription and drops batches that were not read yet. It may be called more than once. */
  close(): Promise<void>;
}

/** Read access to the replicated log. */
export interface ReplicatedLog {
  /**
   * Resolves when the subscription has started; every entry that is committed later is reported. The deadline applies
   * to the start only; the signal ends the subscription at any time.
   * @throws AspenError `index_not_available` (details: `firstIndex`) when no reachable node has the entry any more,
   * `forbidden` when the ticket does not cover a prefix, `invalid_request`
   */
  subscribe(request?: LogSubscriptionRequest, options?: CallOptions): Promise<LogSubscription>;
}
