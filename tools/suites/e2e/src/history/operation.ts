import type { Revision } from "@aspenjs/kv";

/** A key as a call saw it. */
export interface Seen {
  readonly value: string;
  readonly modRevision: Revision;
}

/** What a call has read: the state of `keys` at one revision. Keys that did not exist are missing from `found`. */
export interface Sight {
  readonly keys: readonly string[];
  readonly revision: Revision;
  readonly found: ReadonlyMap<string, Seen>;
}

/**
 * A write of one key. Its `value` is unique in the history, or `undefined` for a deletion. Its `revision` is
 * `undefined` if the call got no answer.
 */
export interface Change {
  readonly key: string;
  readonly value: string | undefined;
  readonly revision: Revision | undefined;
}

/** One call, from when it was made until it was answered, and its answer. */
export interface Operation {
  readonly startedMs: number;
  /** When the answer came, or Infinity if none did. Such a change may have taken effect, or may still do so. */
  readonly endedMs: number;
  readonly change: Change | undefined;
  readonly sight: Sight | undefined;
}
