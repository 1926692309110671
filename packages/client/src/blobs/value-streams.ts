/**
 * Runs transfers, which are uploads and downloads of large values and backups. A transfer uses a stream to one node at
 * a time, moves to another node after a failure, and ends when it makes no more progress.
 *
 * CV1  A transfer fails when no node has sent or accepted any bytes for as long as its deadline. Time in which the
 *      application itself is busy does not count.
 * CV2  If a node is silent for `streamSilenceMs`, the transfer continues at another node.
 * CV3  When attempts have kept failing for as long as the deadline, the call fails with the last error. Progress of a
 *      download resets that time, because the received content need not be read again.
 * CV4  Every node is tried once before any node is tried again, and a back-off comes in between. An upload first
 *      continues at the node that has already received some of it.
 * CV5  A transfer that has ended holds no timer, even if the application never reads further.
 */
import type { TransferOptions } from "@aspenjs/kv";
import type { TransportStream } from "@aspenjs/ports";
import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import { encodeBlobStreamRequest, type BlobStreamRequest, type ProtocolId } from "@aspenjs/protocol/internal";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { abandonedError } from "@aspenjs/runtime/internal";
import { deadlineOf, reasonText } from "../calls/pending-call.ts";
import { backOffMs, isOutsideCluster, namesMissingVoters } from "../calls/retry-policy.ts";
import { startEnded } from "../connections/connection-gate.ts";
import type { Endpoint } from "../connections/endpoint-selector.ts";
import { limits } from "../limits.ts";
import type { StreamOptions } from "../streams/reconnecting-stream.ts";

export interface ValueStreamsOptions extends StreamOptions {
  readonly deadlineMsDefault: number;
}

/** A request to upload or download a large value, or to download a backup of the cluster. */
type TransferRequest = BlobStreamRequest | { readonly kind: "backup"; readonly skipLostValues: boolean };

/** These errors end a transfer, because every other node would answer the same. */
const FINAL: ReadonlySet<ErrorCode> = new Set(["invalid_request", "value_too_large", "unauthorized", "forbidden"]);
const NONE_TRIED: ReadonlySet<string> = new Set();

export class ValueStreams {
  readonly options: ValueStreamsOptions;
  readonly #transfers = new Set<Transfer>();
  #isClosed = false;

  constructor(options: ValueStreamsOptions) {
    this.options = options;
  }

  /** Begins a transfer, which the caller closes. @throws AspenError */
  begin(given?: TransferOptions): Transfer {
    const options = given ?? {};
    if (this.#isClosed) throw new AspenError("shutting_down", "the client is closed");
    const { signal } = options;
    if (signal?.aborted === true) throw abandonedError(signal, { outcome: "not_applied" });
    const deadlineMs = deadlineOf(options, this.options.deadlineMsDefault);
    const transfer: Transfer = new Transfer(
      this.options,
      options,
      deadlineMs,
      () => void this.#transfers.delete(transfer),
    );
    this.#transfers.add(transfer);
    return transfer;
  }

  /** Returns a random id by which a node recognises an upload when the client resumes it after a lost connection. */
  newUploadId(): Uint8Array {
    return this.options.random.bytes(protocolLimits.uploadIdBytes);
  }

  close(): void {
    this.#isClosed = true;
    if (this.#transfers.size > 0) this.failAll(new AspenError("shutting_down", "the client was closed"));
  }

  failAll(error: AspenError): void {
    for (const transfer of this.#transfers) transfer.end(error);
  }
}

/** One upload or download. It has one stream at a time, and opens another after a failure. */
export class Transfer {
  readonly #options: ValueStreamsOptions;
  readonly #deadlineMs: number;
  readonly #signal: AbortSignal | undefined;
  readonly #onProgress: ((movedBytes: number) => void) | undefined;
  readonly #onClosed: () => void;
  readonly #onAbort: () => void;
  /** The reject functions of the operations in `orInterrupted`, which aborting the stream would not end. */
  readonly #interrupts = new Set<(error: unknown) => void>();
  readonly #tried = new Set<string>();
  #endError: AspenError | undefined;
  #stream: TransportStream | undefined;
  #chunks: AsyncIterator<Uint8Array> | undefined;
  /** How many operations wait for a node at the moment. `#heardMs` is when a node last sent or accepted something. */
  #waiting = 0;
  #heardMs: number;
  #cancelTimer: () => void = () => {};
  #cancelBackOff: () => void = () => {};
  #movedBytes = 0;
  /**
   * When the current series of failed attempts began. A series that lasts for the deadline fails the transfer (CV3).
   */
  #failingSinceMs: number | undefined;
  #isReading = false;
  /** Whether the transfer keeps the process of a lazy client alive. */
  #isWork = false;
  /** The endpoint of the last stream. The next stream uses it too if the transfer stays on that node. */
  #endpoint: Endpoint | undefined;
  #next: Endpoint | undefined;
  #restartedAt = 0;
  #waits = 0;
  #missingVoters: AspenError | undefined;
  #refusal: AspenError | undefined;

  constructor(
    options: ValueStreamsOptions,
    { signal, onProgress }: TransferOptions,
    deadlineMs: number,
    onClosed: () => void,
  ) {
    this.#options = options;
    this.#deadlineMs = deadlineMs;
    this.#signal = signal;
    this.#onProgress = onProgress;
    this.#onClosed = onClosed;
    this.#heardMs = options.clock.nowMs();
    this.#onAbort = () => signal && this.end(abandonedError(signal));
    signal?.addEventListener("abort", this.#onAbort);
    this.#watch();
    this.#setWork(true);
  }

  /**
   * Lets a lazy client stop while a download waits for the application, which may never read on. If it does, the
   * download continues as after any lost connection.
   */
  pause(): void {
    this.#setWork(false);
  }

  resume(): void {
    this.#setWork(this.#endError === undefined);
  }

  /** Opens a stream to the best node that this transfer has not tried yet. @throws AspenError */
  async open(request: TransferRequest): Promise<void> {
    const { endpoints, clock, gate } = this.#options;
    if (gate?.isOpen === false && this.#endError === undefined) {
      await this.#waitFor(this.orInterrupted(startEnded(gate)));
    }
    if (this.#endError !== undefined) throw this.#endError;
    const nowMs = clock.nowMs();
    this.#isReading = request.kind !== "write";
    const nearest = this.#isReading ? endpoints.nearest(this.#tried, nowMs) : undefined;
    const endpoint =
      this.#next ?? nearest ?? endpoints.choose(this.#tried, nowMs) ?? endpoints.choose(NONE_TRIED, nowMs);
    if (endpoint === undefined) throw new AspenError("unavailable", "no address of a node is known");
    this.#next = undefined;
    this.#endpoint = endpoint;
    this.#tried.add(endpoint.key);
    const stream = await this.#waitFor(this.orInterrupted(this.#openOn(endpoint, request)));
    this.#stream = stream;
    this.#chunks = stream[Symbol.asyncIterator]();
    // A download sends nothing, so its writing side is closed now: a stream is released only when both directions have
    // ended.
    if (this.#isReading) await this.endWriting();
  }

  /** Returns the next chunk from the node, or `undefined` at the end of the stream. */
  async next(): Promise<Uint8Array | undefined> {
    const next = await this.#waitFor(this.#chunks?.next() ?? Promise.reject(this.#lostError()));
    return next.done === true ? undefined : next.value;
  }

  write(chunk: Uint8Array): Promise<void> {
    return this.#waitFor(this.#stream?.write(chunk) ?? Promise.reject(this.#lostError()));
  }

  endWriting(): Promise<void> {
    return this.#waitFor(this.#stream?.end() ?? Promise.reject(this.#lostError()));
  }

  /**
   * Makes an operation interruptible that aborting the stream would not end, such as a read from the application's
   * source.
   * @throws the error that `interrupt` is given
   */
  orInterrupted<Value>(operation: Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.#interrupts.add(reject);
      operation.then(resolve, reject).finally(() => this.#interrupts.delete(reject));
      if (this.#endError !== undefined) reject(this.#endError);
    });
  }

  interrupt(error: unknown): void {
    for (const reject of this.#interrupts) reject(error);
  }

  noteMoved(byteLength: number): void {
    this.#movedBytes += byteLength;
    if (this.#isReading) this.#failingSinceMs = undefined;
    this.#onProgress?.(this.#movedBytes);
  }

  /** Notes that an upload resumes at this offset, because the node already has the bytes before it. */
  restart(start: number): void {
    if (start > this.#restartedAt) this.#failingSinceMs = undefined;
    this.#restartedAt = start;
    this.#movedBytes = start;
  }

  /**
   * Handles a failed attempt, and resolves when the next one may begin.
   * @throws the error, if retrying would not help
   */
  async afterFailure(error: unknown, staysOnNode = false): Promise<void> {
    this.#drop(error instanceof AspenError ? error : new AspenError("shutting_down", "the client has failed"));
    if (this.#endError !== undefined) throw this.#endError;
    if (!(error instanceof AspenError)) throw error;
    const isOutside = isOutsideCluster(error);
    if (FINAL.has(error.code) && !isOutside) throw error;
    const { endpoints, clock, random } = this.#options;
    if (this.#failingSinceMs === undefined) this.#missingVoters = undefined;
    if (namesMissingVoters(error)) this.#missingVoters = error;
    this.#failingSinceMs ??= clock.nowMs();
    if (clock.nowMs() - this.#failingSinceMs >= this.#deadlineMs) throw this.#refusal ?? this.#missingVoters ?? error;
    if (!error.retryable && !isOutside) this.#refusal ??= error;
    if (staysOnNode) this.#next = this.#endpoint;
    else if (endpoints.hasUntried(this.#tried, clock.nowMs())) return;
    if (!staysOnNode) this.#tried.clear();
    if (!staysOnNode && this.#refusal !== undefined) throw this.#refusal;
    const waited = Promise.withResolvers<void>();
    this.#cancelBackOff = clock.setTimer(backOffMs(this.#waits, random), waited.resolve);
    this.#waits += 1;
    await this.#waitFor(this.orInterrupted(waited.promise), false);
  }

  /** Fails the transfer: all its pending and later operations reject with this error. */
  end(error: AspenError): void {
    this.#endError ??= error;
    this.interrupt(error);
    this.#drop(error);
    this.#release();
  }

  /**
   * Releases the transfer, and aborts its stream if that is still open. The caller must call this however the transfer
   * ended.
   */
  close(): void {
    // The error is created only if it is needed, because capturing its stack is a noticeable part of a short transfer.
    if (this.#stream !== undefined) this.#drop(new AspenError("shutting_down", "the client needs no more"));
    this.#release();
  }

  /** Marks the stream as complete, so that `close` does not abort it. Call it when all content has been transferred. */
  finish(): void {
    this.#stream = undefined;
  }

  #lostError(): AspenError {
    return this.#endError ?? new AspenError("unavailable", "the stream to the node was lost");
  }

  /**
   * Cancels the timers and the abort listener, so that an ended transfer holds nothing even if the application stops
   * reading (CV5).
   */
  #release(): void {
    this.#cancelTimer();
    this.#cancelBackOff();
    this.#signal?.removeEventListener("abort", this.#onAbort);
    this.#chunks = undefined;
    this.#onClosed();
    this.#setWork(false);
  }

  #setWork(isWork: boolean): void {
    if (isWork === this.#isWork) return;
    this.#isWork = isWork;
    if (isWork) this.#options.gate?.beginWork();
    else this.#options.gate?.endWork();
  }

  #drop(error: AspenError): void {
    this.#stream?.abort(error);
    this.#stream = undefined;
    this.#chunks = undefined;
  }

  async #openOn(endpoint: Endpoint, request: TransferRequest): Promise<TransportStream> {
    const { transport, connections } = this.#options;
    const connection = connections.find(endpoint) ?? (await connections.dial(endpoint));
    if (connection.kind !== "open") throw connection.error;
    const { protocol, header } = openingOf(request);
    const opening = { deadlineMs: limits.streamOpenMs };
    const stream = await transport.openStream(connection.peerId, protocol, header, opening);
    if (this.#endError !== undefined) stream.abort(this.#endError);
    return stream;
  }

  async #waitFor<Value>(operation: Promise<Value>, isHeard = true): Promise<Value> {
    if (this.#waiting === 0 && this.#movedBytes > 0) this.#heardMs = this.#options.clock.nowMs();
    this.#waiting += 1;
    try {
      const value = await operation;
      if (isHeard) this.#heardMs = this.#options.clock.nowMs();
      return value;
    } catch (error) {
      throw this.#endError ?? error;
    } finally {
      this.#waiting -= 1;
    }
  }

  #watch(): void {
    const { clock } = this.#options;
    const silentMs = this.#waiting > 0 ? clock.nowMs() - this.#heardMs : 0;
    if (silentMs >= this.#deadlineMs) {
      const reason = reasonText(this.#options.obstacle?.() ?? this.#options.gate?.lastError(), this.#missingVoters);
      const message = `the transfer made no progress for ${this.#deadlineMs} ms${reason}`;
      return this.end(new AspenError("timeout", message, { details: { deadlineMs: this.#deadlineMs } }));
    }
    if (silentMs >= limits.streamSilenceMs) this.#drop(new AspenError("unavailable", "the node stopped answering"));
    const nextMs =
      silentMs >= limits.streamSilenceMs ? this.#deadlineMs : Math.min(this.#deadlineMs, limits.streamSilenceMs);
    this.#cancelTimer = clock.setTimer(Math.max(1, nextMs - silentMs), () => this.#watch());
  }
}

/** The flags in the header of a backup stream. SPEC.md of `@aspenjs/protocol`, section 11. */
const BACKUP_SKIP_LOST_VALUES = 1;
const BACKUP_REPORT_OMISSIONS = 2;

function openingOf(request: TransferRequest): { readonly protocol: ProtocolId; readonly header: Uint8Array } {
  if (request.kind === "backup") {
    const flags = BACKUP_REPORT_OMISSIONS | (request.skipLostValues ? BACKUP_SKIP_LOST_VALUES : 0);
    return { protocol: PROTOCOL_IDS.backup, header: Uint8Array.of(flags) };
  }
  return { protocol: PROTOCOL_IDS.values, header: encodeBlobStreamRequest(request) };
}
