/**
 * One subscription to the log. It has its own stream, to one node at a time.
 *
 * CL1  Every entry is delivered once and in order. Records count when the node has reported progress past them, and the
 *      next node continues after the last progress.
 * CL2  The queue of the reader is bounded. Beyond the bound the client does not read the stream, and the node waits.
 * CL3  Nodes keep different parts of the log. An entry is not available only if all nodes say so.
 */
import type { LogBatch, LogRecord, LogSubscription, LogSubscriptionRequest } from "@aspenjs/kv";
import { refusalOfOptions } from "@aspenjs/kv/internal";
import type { LogIndex } from "@aspenjs/ports";
import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import { decodeLogStreamEvent, encodeLogStreamRequest, type LogProgress } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { keepUnproxied } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { BatchQueue } from "./batch-queue.ts";
import { historyCheck, ReconnectingStream, wentBack, type ChangeStreamOptions } from "./reconnecting-stream.ts";

export interface RemoteLogSubscriptionOptions {
  readonly request: LogSubscriptionRequest;
  readonly clock: Clock;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly stream: ChangeStreamOptions;
  readonly onEnded: (subscription: RemoteLogSubscription) => void;
}

interface SizedBatch {
  readonly batch: LogBatch;
  /** The size of the batch's records on the wire. */
  readonly bytes: number;
}

export class RemoteLogSubscription implements LogSubscription {
  static {
    keepUnproxied(this.prototype);
  }

  readonly opened: Promise<LogSubscription>;
  readonly #options: RemoteLogSubscriptionOptions;
  readonly #queue: BatchQueue<SizedBatch>;
  readonly #stream: ReconnectingStream;
  readonly #checkHistory: () => void;
  #fromIndex: LogIndex;
  /**
   * The index at which the next stream continues: the one after the last reported progress. It is `undefined` until it
   * is known.
   */
  #nextIndex: LogIndex | undefined;
  #committedIndex: LogIndex = 0;
  /** The records received since the node last reported progress. They are delivered with the next report. */
  #records: LogRecord[] = [];
  #recordBytes = 0;
  /** The lowest first log index among the nodes that have already discarded the entry that the subscription needs. */
  #firstIndex: LogIndex | undefined;
  #onRoom: () => void = () => {};

  constructor(options: RemoteLogSubscriptionOptions) {
    const { request, clock, deadlineMs, signal } = options;
    this.#options = options;
    this.#checkHistory = historyCheck(options.stream, () => {
      const seen = this.#committedIndex;
      return ({ appliedIndex }) => {
        if (appliedIndex < seen) this.fail(wentBack("entry", seen, appliedIndex));
      };
    });
    this.#nextIndex = request.fromIndex;
    this.#fromIndex = request.fromIndex ?? 0;
    this.#queue = new BatchQueue({
      name: "the log subscription",
      lastError: () => this.#stream.lastError,
      clock,
      deadlineMs,
      signal,
      progressEveryMs: request.progressEveryMs,
      progress: () => ({ batch: this.#batchOf([]), bytes: 0 }),
      bytesOf: ({ bytes }) => bytes,
      onDrained: () => this.#onRoom(),
      onEnded: () => this.#onQueueEnded(),
    });
    this.opened = this.#queue.opened.then(() => this);
    this.#stream = new ReconnectingStream(options.stream, {
      name: "subscriptions to the log",
      protocol: PROTOCOL_IDS.log,
      frameBytesMax: protocolLimits.logEventBytesMax,
      isWanted: () => !this.#queue.isEnded,
      header: (knowsDeadlines) =>
        encodeLogStreamRequest({ fromIndex: this.#nextIndex, keyPrefixes: request.keyPrefixes ?? [], knowsDeadlines }),
      onOpened: () => {},
      onFrame: (frame) => this.#onFrame(frame),
      waitForRoom: () => this.#waitForRoom(),
      onLost: () => this.#dropRecords(),
      onFailed: (error) => this.#queue.fail(this.#finalError(error)),
    });
  }

  start(): void {
    this.#stream.start();
  }

  get fromIndex(): LogIndex {
    return this.#fromIndex;
  }

  fail(error: AspenError): void {
    this.#queue.fail(error);
  }

  async close(): Promise<void> {
    return refusalOfOptions("close", arguments) ?? this.#queue.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  [Symbol.asyncIterator](): AsyncIterator<LogBatch, undefined> {
    const batches = this.#queue.iterator();
    return {
      next: async () => {
        const { done, value } = await batches.next();
        return done === true ? { done, value: undefined } : { done: false, value: value.batch };
      },
      return: async () => {
        await this.close();
        return { done: true, value: undefined };
      },
    };
  }

  #onFrame(frame: Uint8Array): void {
    const event = decodeLogStreamEvent(frame);
    switch (event.kind) {
      case "opened":
        return this.#onOpened(event.fromIndex);
      case "record":
        return this.#onRecord(event.record, frame.byteLength);
      case "progress":
        return this.#onProgress(event);
      case "ended": {
        const { code, message, firstIndex } = event;
        if (firstIndex !== undefined) this.#firstIndex = Math.min(firstIndex, this.#firstIndex ?? firstIndex);
        throw new AspenError(code, message, { details: firstIndex === undefined ? {} : { firstIndex } });
      }
    }
  }

  #onOpened(fromIndex: LogIndex): void {
    if (this.#nextIndex !== undefined && fromIndex !== this.#nextIndex) throw outOfOrder(fromIndex, this.#nextIndex);
    if (this.#queue.phase !== "opening") return;
    this.#fromIndex = fromIndex;
    this.#nextIndex = fromIndex;
    this.#queue.open();
  }

  #onRecord(record: LogRecord, bytes: number): void {
    // The writes of a batch have the same index.
    const last = this.#records.at(-1);
    const mayShareIndex = last?.kind === "command" && record.kind === "command";
    const expectedMin = last === undefined ? this.#expectedIndex() : last.index + (mayShareIndex ? 0 : 1);
    if (record.index < expectedMin) throw outOfOrder(record.index, expectedMin);
    this.#records.push(record);
    this.#recordBytes += bytes;
  }

  #onProgress({ throughIndex, committedIndex }: LogProgress): void {
    const expectedMin = Math.max(this.#expectedIndex() - 1, this.#records.at(-1)?.index ?? 0);
    if (throughIndex < expectedMin) throw outOfOrder(throughIndex, expectedMin);
    this.#noteServed();
    this.#nextIndex = throughIndex + 1;
    if (committedIndex < this.#committedIndex) this.#checkHistory();
    this.#committedIndex = Math.max(this.#committedIndex, committedIndex);
    if (this.#records.length === 0) return;
    const bytes = this.#recordBytes;
    const batch = this.#batchOf(this.#records);
    this.#dropRecords();
    this.#queue.push({ batch, bytes });
  }

  /**
   * Returns the index of the next entry that the node must send.
   * @throws AspenError if the node sends records or progress before `opened`
   */
  #expectedIndex(): LogIndex {
    if (this.#nextIndex !== undefined && this.#queue.phase !== "opening") return this.#nextIndex;
    throw new AspenError("internal", "the node sent records before it opened the subscription");
  }

  #batchOf(records: readonly LogRecord[]): LogBatch {
    return { records, throughIndex: (this.#nextIndex ?? 1) - 1, committedIndex: this.#committedIndex };
  }

  /**
   * Counts the node as working. This happens at its first progress, not at `opened`, because the node may still find
   * that the entry is no longer in its log.
   */
  #noteServed(): void {
    this.#firstIndex = undefined;
    this.#stream.noteServed();
  }

  #dropRecords(): void {
    this.#records = [];
    this.#recordBytes = 0;
  }

  async #waitForRoom(): Promise<void> {
    if (this.#queue.queuedBytes <= limits.logQueueBytesMax || this.#queue.isEnded) return;
    await new Promise<void>((resolve) => {
      this.#onRoom = resolve;
    });
  }

  /**
   * Returns the error for the application after every node has failed. Only then is an entry reported as unavailable,
   * because nodes keep different parts of the log (CL3).
   */
  #finalError(error: AspenError): AspenError {
    if (error.code !== "index_not_available" && error.code !== "lagged") return error;
    if (this.#queue.phase === "opening") {
      const firstIndex = this.#firstIndex ?? 1;
      const message = `no node has entry ${this.#nextIndex} in its log any more; the earliest entry is ${firstIndex}`;
      return new AspenError("index_not_available", message, { details: { firstIndex } });
    }
    const lastIndex = (this.#nextIndex ?? 1) - 1;
    const message = `no node has the entries after ${lastIndex} in its log any more`;
    return new AspenError("lagged", message, { details: { lastIndex } });
  }

  #onQueueEnded(): void {
    this.#dropRecords();
    this.#onRoom();
    this.#stream.stop();
    this.#options.onEnded(this);
  }
}

function outOfOrder(index: LogIndex, expected: LogIndex): AspenError {
  return new AspenError("internal", `the node sent entry ${index} where ${expected} was expected`);
}
