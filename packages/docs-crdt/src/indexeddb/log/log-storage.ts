/**
 * The interfaces that `LogStore` needs from a browser. A tab may be frozen for any time between two calls, while other
 * tabs continue.
 */
import type { AspenError } from "@aspenjs/runtime";

/** The records of the log from `first` to `last`, both included. The log starts at 1. */
export interface Span {
  readonly first: number;
  readonly last: number;
}

export interface LogRecord {
  readonly sequence: number;
  readonly bytes: Uint8Array;
}

/** The blocks of a segment. They stay readable after the segment was removed. */
export interface SegmentBody {
  readonly byteLength: number;
  read(start: number, end: number): Promise<Uint8Array>;
  /** Returns a function that reads a byte range synchronously, or `undefined` if the platform cannot do that. */
  synchronousReader(): ((start: number, end: number) => Uint8Array) | undefined;
}

export interface StoredSegment extends Span {
  readonly index: Uint8Array;
  readonly body: SegmentBody;
}

/** The segments and log records that the storage had at one moment. */
export interface LogContents<Segment extends Span> {
  readonly segments: readonly Segment[];
  /** The records in the order of their sequence numbers. Readers must ignore those that a segment covers. */
  readonly records: readonly LogRecord[];
}

export interface NewSegment {
  append(block: Uint8Array): void;
  /**
   * Atomically adds the segment, and removes the `replaced` segments and all records up to `span.last`. An empty record
   * stays at `span.last`, so that the loss of the segment is noticed as a gap in the log.
   */
  commit(span: Span, index: Uint8Array, replaced: readonly Span[]): Promise<void>;
}

/** The durable storage for a log and its segments. Its methods fail only with an `AspenError`. */
export interface LogStorage {
  /** Returns the records after a sequence number, and only the spans of the segments. */
  readSpans(after: number): Promise<LogContents<Span>>;
  readSegments(after: number): Promise<LogContents<StoredSegment>>;
  /** Resolves when the record is durable, or with `false` if a record or a segment has its sequence number already. */
  append(record: LogRecord): Promise<boolean>;
  newSegment(): NewSegment;
  /** Calls the listener when the storage is gone for good. */
  onLoss(listener: (error: AspenError) => void): void;
  close(): void;
}

/**
 * The lock and the messages that tabs with the same storage share. Only progress depends on them, not safety: the lock
 * may be stolen, and a message may be lost.
 */
export interface Tabs {
  /** Waits for the lock, and resolves with a function that releases it. */
  acquireLock(): Promise<() => void>;
  /** Runs a write to the storage and tells the other tabs of it. They notice it even if this tab closes midway. */
  announce<Result>(write: () => Promise<Result>): Promise<Result>;
  onWrite(listener: () => void): void;
  /** Calls the listener of `onWrite` after a pause, so that this tab looks for new records again. */
  remind(): void;
  close(): void;
}
