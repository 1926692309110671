/**
 * The batches that a stream has delivered and the application has not read yet. Each watch and each log subscription
 * has its own queue, which also tracks the deadline for opening, the signal, and whether the stream has ended.
 *
 * CB1  A queue ends once: closed by the application, or with an error. The application reads all earlier batches before
 *      the error.
 */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { abandonedError } from "@aspenjs/runtime/internal";
import { reasonText } from "../calls/pending-call.ts";

export interface BatchQueueOptions<Batch> {
  /** What error messages call the queue's owner, such as "the watch". */
  readonly name: string;
  readonly clock: Clock;
  /** Returns why opening has not succeeded so far, for the timeout error. */
  readonly lastError: () => AspenError | undefined;
  /** The deadline for opening. An open queue has no deadline. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly progressEveryMs: number | undefined;
  /** Creates an empty batch that tells the application up to which position it has received everything. */
  readonly progress: () => Batch;
  readonly bytesOf: (batch: Batch) => number;
  /** Called when the application has read all queued batches. */
  readonly onDrained: () => void;
  readonly onEnded: () => void;
}

interface Reader<Batch> {
  readonly resolve: (result: IteratorResult<Batch, undefined>) => void;
  readonly reject: (error: Error) => void;
}

type QueuePhase =
  | { readonly kind: "opening" }
  | { readonly kind: "open" }
  | { readonly kind: "failed"; readonly error: AspenError }
  | { readonly kind: "closed" };

const OPENING: QueuePhase = { kind: "opening" };
const OPEN: QueuePhase = { kind: "open" };
const CLOSED: QueuePhase = { kind: "closed" };
const DONE: IteratorResult<never, undefined> = { done: true, value: undefined };

export class BatchQueue<Batch> {
  /** Resolves when the queue is open, and rejects with the error that ended it before that. */
  readonly opened: Promise<void>;
  readonly #options: BatchQueueOptions<Batch>;
  readonly #onAbort: (() => void) | undefined;
  readonly #resolveOpened: () => void;
  readonly #rejectOpened: (error: AspenError) => void;
  readonly #batches: Batch[] = [];
  readonly #cancelDeadline: CancelTimer;
  #phase: QueuePhase = OPENING;
  #cancelProgress: CancelTimer = () => {};
  #queuedBytes = 0;
  #reader: Reader<Batch> | undefined;

  constructor(options: BatchQueueOptions<Batch>) {
    const { clock, deadlineMs, signal } = options;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.opened = promise;
    this.#resolveOpened = resolve;
    this.#rejectOpened = reject;
    this.#options = options;
    this.#cancelDeadline = clock.setTimer(deadlineMs, () => this.fail(this.#timeoutError()));
    this.#onAbort = signal === undefined ? undefined : () => this.fail(abandonedError(signal));
    if (this.#onAbort !== undefined) signal?.addEventListener("abort", this.#onAbort, { once: true });
  }

  get phase(): QueuePhase["kind"] {
    return this.#phase.kind;
  }

  get isEnded(): boolean {
    return this.#phase.kind === "failed" || this.#phase.kind === "closed";
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  open(): void {
    if (this.#phase.kind !== "opening") return;
    this.#phase = OPEN;
    this.#cancelDeadline();
    this.#armProgress();
    this.#resolveOpened();
  }

  push(batch: Batch): void {
    const reader = this.#reader;
    this.#armProgress();
    if (reader !== undefined) {
      this.#reader = undefined;
      reader.resolve({ done: false, value: batch });
      return;
    }
    this.#batches.push(batch);
    this.#queuedBytes += this.#options.bytesOf(batch);
  }

  fail(error: AspenError): void {
    this.#end({ kind: "failed", error });
  }

  close(): void {
    this.#batches.length = 0;
    this.#queuedBytes = 0;
    this.#end(CLOSED);
  }

  iterator(): AsyncIterator<Batch, undefined> {
    return {
      next: () => this.#next(),
      return: async () => {
        this.close();
        return DONE;
      },
    };
  }

  #next(): Promise<IteratorResult<Batch, undefined>> {
    if (this.#batches.length > 0) return Promise.resolve({ done: false, value: this.#takeFirst() });
    if (this.#phase.kind === "failed") return Promise.reject(this.#phase.error);
    if (this.#phase.kind === "closed") return Promise.resolve(DONE);
    if (this.#reader !== undefined) {
      return Promise.reject(new AspenError("invalid_request", `${this.#options.name} has one reader at a time`));
    }
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
    });
  }

  #takeFirst(): Batch {
    const batch = this.#batches.shift() as Batch;
    this.#queuedBytes -= this.#options.bytesOf(batch);
    if (this.#batches.length === 0 && !this.isEnded) this.#options.onDrained();
    return batch;
  }

  #armProgress(): void {
    const { progressEveryMs, clock, progress } = this.#options;
    this.#cancelProgress();
    if (progressEveryMs === undefined || this.isEnded) return;
    this.#cancelProgress = clock.setTimer(progressEveryMs, () => {
      // No progress batch is added while the reader still has batches to read.
      if (this.#batches.length === 0) this.push(progress());
      else this.#armProgress();
    });
  }

  #end(phase: QueuePhase): void {
    if (this.isEnded) return;
    const isOpening = this.#phase.kind === "opening";
    this.#phase = phase;
    this.#cancelDeadline();
    this.#cancelProgress();
    if (this.#onAbort !== undefined) this.#options.signal?.removeEventListener("abort", this.#onAbort);
    const closed = (): AspenError => new AspenError("shutting_down", `${this.#options.name} was closed`);
    if (isOpening) this.#rejectOpened(phase.kind === "failed" ? phase.error : closed());
    const reader = this.#reader;
    this.#reader = undefined;
    if (phase.kind === "failed") reader?.reject(phase.error);
    else reader?.resolve(DONE);
    this.#options.onEnded();
  }

  #timeoutError(): AspenError {
    const { deadlineMs, name } = this.#options;
    const cause = this.#options.lastError();
    const message = `${name} was not open within ${deadlineMs} ms${reasonText(cause, undefined)}`;
    return new AspenError("timeout", message, { details: { deadlineMs }, cause });
  }
}
