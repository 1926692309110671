/**
 * One watch, as the application reads it: all revisions in order, whichever streams deliver them.
 *
 * CW1  Every revision is delivered once, as a whole and in order. Revisions that another stream repeats are dropped,
 *      and an incomplete revision is dropped when its stream ends.
 * CW2  The queue of the reader is bounded. Beyond the bound, the client closes the watch on the node, and opens it
 *      again from the reader's position when the reader has read everything.
 * CW3  Progress of a stream counts only for watches that the node has opened on it. The node may report progress before
 *      it has read the request to open this watch.
 */
import type { KeyChange, Revision, Watch, WatchBatch, WatchRequest } from "@aspenjs/kv";
import { wantsImmediateProgress } from "@aspenjs/kv/internal";
import { keyChangeBytes } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { keepUnproxied } from "@aspenjs/runtime/internal";
import { changesWithValueBlobs } from "../arguments/large-values.ts";
import { limits } from "../limits.ts";
import { BatchQueue } from "./batch-queue.ts";

export interface RemoteWatchOptions {
  readonly request: WatchRequest;
  readonly clock: Clock;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  /** Returns why the client has no watch stream at the moment, if that is known. */
  readonly streamError: () => AspenError | undefined;
  readonly onEnded: (watch: RemoteWatch) => void;
  /** Called when the watch was paused because its queue was full, and the reader has now emptied the queue. */
  readonly onDrained: (watch: RemoteWatch) => void;
}

export class RemoteWatch implements Watch {
  static {
    keepUnproxied(this.prototype);
  }

  readonly request: WatchRequest;
  readonly opened: Promise<Watch>;
  /** Why a node last refused to open this watch. Another node may still open it. */
  lastRefusal: AspenError | undefined;
  /** The highest revision that a node has reported during this watch. */
  seenRevision: Revision = 0;
  readonly #options: RemoteWatchOptions;
  readonly #queue: BatchQueue<WatchBatch>;
  #fromRevision: Revision;
  /**
   * The revision after the last one that was delivered completely. It is `undefined` until the watch's start is known.
   */
  #nextRevision: Revision | undefined;
  /** The changes received so far of a revision that arrives in several parts. */
  #parts: KeyChange[] = [];
  #isPaused = false;
  /** Whether the node has opened this watch on the current stream. */
  #isOpen = false;

  constructor(options: RemoteWatchOptions) {
    const { request, clock, deadlineMs, signal } = options;
    this.request = request;
    this.#options = options;
    this.#nextRevision = request.fromRevision;
    this.#fromRevision = request.fromRevision ?? 0;
    this.#queue = new BatchQueue<WatchBatch>({
      name: "the watch",
      lastError: () => this.lastRefusal ?? options.streamError(),
      clock,
      deadlineMs,
      signal,
      progressEveryMs: wantsImmediateProgress(request) ? undefined : request.progressEveryMs,
      progress: () => ({ revision: (this.#nextRevision ?? 1) - 1, changes: [] }),
      bytesOf,
      onDrained: () => this.#onDrained(),
      onEnded: () => this.#onQueueEnded(),
    });
    this.opened = this.#queue.opened.then(() => this);
  }

  get fromRevision(): Revision {
    return this.#fromRevision;
  }

  /** The revision from which the watch continues on another stream, or `undefined` if its start is not known yet. */
  get nextRevision(): Revision | undefined {
    return this.#nextRevision;
  }

  /** Whether the application still waits for `opened`. */
  get isOpening(): boolean {
    return this.#queue.phase === "opening";
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  onOpened(fromRevision: Revision): void {
    this.#isOpen = true;
    if (this.#queue.phase !== "opening") return;
    if (this.request.fromRevision === undefined) this.seenRevision = fromRevision - 1;
    this.#fromRevision = fromRevision;
    this.#nextRevision = fromRevision;
    this.#queue.open();
  }

  /**
   * Takes one part of a revision's changes, and queues the revision when it is complete.
   * @returns whether the queue has room for more
   */
  onChanges(revision: Revision, changes: readonly KeyChange[], isLastPart: boolean): boolean {
    if (this.#queue.phase !== "open" || revision < (this.#nextRevision ?? 0)) return true;
    this.seenRevision = Math.max(this.seenRevision, revision);
    this.#parts.push(...changesWithValueBlobs(changes));
    if (!isLastPart) return true;
    const batch: WatchBatch = { revision, changes: this.#parts };
    this.#parts = [];
    this.#nextRevision = revision + 1;
    this.#queue.push(batch);
    this.#isPaused = this.#queue.queuedBytes > limits.watchQueueBytesMax;
    return !this.#isPaused;
  }

  onProgress(revision: Revision): void {
    this.seenRevision = Math.max(this.seenRevision, revision);
    if (!this.#isOpen || revision < (this.#nextRevision ?? 0)) return;
    this.#nextRevision = revision + 1;
    if (wantsImmediateProgress(this.request)) this.#queue.push({ revision, changes: [] });
  }

  /**
   * Called when the watch is no longer open on the stream, or the stream has ended. An incomplete revision is dropped.
   */
  onDetached(): void {
    this.#isOpen = false;
    this.#parts = [];
  }

  /** Fails the watch after a node has ended it with an error that is not retried at another node. */
  onEnded(error: AspenError): void {
    if (this.#queue.phase === "opening") return this.fail(error);
    if (error.code !== "compacted" && error.code !== "lagged") return this.fail(error);
    const lastRevision = (this.#nextRevision ?? 1) - 1;
    const message = `the cluster no longer keeps the changes after revision ${lastRevision}; read the keys again`;
    this.fail(new AspenError("lagged", message, { details: { lastRevision } }));
  }

  fail(error: AspenError): void {
    this.#queue.fail(error);
  }

  async close(): Promise<void> {
    this.#queue.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  [Symbol.asyncIterator](): AsyncIterator<WatchBatch, undefined> {
    return this.#queue.iterator();
  }

  #onDrained(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#options.onDrained(this);
  }

  #onQueueEnded(): void {
    this.#parts = [];
    this.#options.onEnded(this);
  }
}

function bytesOf({ changes }: WatchBatch): number {
  return changes.reduce((sum, change) => sum + keyChangeBytes(change), 0);
}
