/** What `LogStore` needs of a browser. A tab may stop for any time between two calls, and others continue. */
import type { AspenError } from "@aspenjs/api";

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
  /** `undefined` where nothing can be read synchronously. */
  synchronousReader(): ((start: number, end: number) => Uint8Array) | undefined;
}

export interface StoredSegment extends Span {
  readonly index: Uint8Array;
  readonly body: SegmentBody;
}

/** The storage at one moment. */
export interface LogContents<Segment extends Span> {
  readonly segments: readonly Segment[];
  /** In order. Those that a segment covers mean nothing. */
  readonly records: readonly LogRecord[];
}

export interface NewSegment {
  append(block: Uint8Array): void;
  /**
   * Atomically adds the segment, and removes the replaced ones and all records up to its last. That one is left empty, so
   * that the loss of the segment is noticed.
   */
  commit(span: Span, index: Uint8Array, replaced: readonly Span[]): Promise<void>;
}

/** All calls fail with an `AspenError`. */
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

/** The other users of a storage. Only progress depends on them: a turn may be taken away, and a message may be lost. */
export interface Tabs {
  /** Resolves with a function that ends the turn. */
  takeTurn(): Promise<() => void>;
  /** Tells the others about a write to the storage, also if this tab ends in the middle of it. */
  announce<Result>(write: () => Promise<Result>): Promise<Result>;
  onWrite(listener: () => void): void;
  /** Calls that listener after a pause. */
  remind(): void;
  close(): void;
}
