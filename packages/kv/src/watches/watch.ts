import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueEntry, Revision } from "../entries/key-value-entry.ts";
import type { ValueOptions } from "../reads/read.ts";

/** The change of one key at one revision. */
export type KeyChange =
  | {
      readonly kind: "put";
      readonly entry: KeyValueEntry;
      /**
       * The entry before the change. Absent when there was none or it was not requested. If it was too large to keep, the
       * watch of a client fails with `value_too_large`, unless it has `omitLargeValues`.
       */
      readonly previous?: KeyValueEntry;
    }
  | {
      readonly kind: "delete";
      readonly key: string;
      readonly previous?: KeyValueEntry;
      /** Set if `omitExpiredValues` has emptied the value of `previous`. @internal */
      readonly isValueOmitted?: true;
    };

/** All changes of one revision, in key order. */
export interface RevisionChanges {
  readonly revision: Revision;
  readonly changes: readonly KeyChange[];
}

/** The watched keys: one key, all with a prefix, or a range. */
export type WatchFilter = KeyRange | { readonly kind: "key"; readonly key: string };

/** Which keys to watch, and from which revision on. */
export interface WatchRequest extends ValueOptions {
  readonly filter: WatchFilter;
  /** The first revision to report. Default: the next one after the watch has started. */
  readonly fromRevision?: Revision;
  readonly withPrevious?: boolean;
  /** Lets the store leave out the previous value of a deleted key whose deadline has passed. @internal */
  readonly omitExpiredValues?: boolean;
  /** How often to send a progress notice while no watched key changes. Default: never. */
  readonly progressEveryMs?: number;
}

/**
 * All changes of watched keys at one revision. A batch without changes is a progress notice: everything up to this
 * revision has been reported.
 */
export type WatchBatch = RevisionChanges;

/**
 * Reports whole revisions in order, each once, from `fromRevision` on, even when it moves to another node. Ends when it
 * is closed. Rejects with `lagged` (details: `lastRevision`) when the reader fell behind the history that the cluster
 * keeps, with `timeout` when its signal was aborted, with `shutting_down` when its client is closed. Has one reader at
 * a time.
 */
export interface Watch extends AsyncIterable<WatchBatch, undefined>, AsyncDisposable {
  readonly fromRevision: Revision;
  /** Ends the watch and drops batches that were not read yet. It may be called more than once. */
  close(): Promise<void>;
}

export function changedKey(change: KeyChange): string {
  return change.kind === "put" ? change.entry.key : change.key;
}
