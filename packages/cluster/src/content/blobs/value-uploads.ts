/**
 * Resumable uploads of large values. A client that has lost its connection continues after the bytes that have arrived.
 *
 * Invariants
 * KM1  An upload reads from one stream at a time, in order: what a lost stream has brought is counted before the next
 *      one learns where to begin.
 * KM2  An upload without a stream ends after `uploadResumeMs`, and leaves nothing.
 */
import { addDirectoryStream, type BlobHold, type BlobStore } from "@aspenjs/blobs";
import type { TransportStream, ValueBlob } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { freeBytes, isError } from "@aspenjs/runtime/internal";
import type { SpaceClaim } from "../../core/space/content-space.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { StorageWatch } from "../../core/space/storage-watch.ts";
import { limits } from "../../limits.ts";

export interface ValueUploadsDeps {
  readonly store: BlobStore;
  readonly space?: Pick<SpaceGuard, "content">;
  readonly storageWatch?: StorageWatch;
  readonly clock: Clock;
  /**
   * Called after each chunk of an upload, with the total and the newly added bytes.
   * @throws AspenError to end the upload
   */
  readonly onReceived: (receivedBytes: number, addedBytes: number) => Promise<void> | void;
}

export class ValueUploads {
  readonly #deps: ValueUploadsDeps;
  readonly #uploads = new Map<string, Upload>();
  #isStopped = false;

  constructor(deps: ValueUploadsDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the upload with this name, or starts a new one.
   * @throws AspenError `resource_exhausted`, `shutting_down`
   */
  open(name: string, isDirectory: boolean): Upload {
    if (this.#isStopped) throw new AspenError("shutting_down", "the node stops");
    this.#deps.storageWatch?.assertPresent();
    const known = this.#uploads.get(name);
    if (known !== undefined) return known;
    if (this.#uploads.size >= limits.valueStreamsMax) this.#endOldest();
    const upload = new Upload(this.#deps, isDirectory, () => this.#uploads.delete(name));
    this.#uploads.set(name, upload);
    return upload;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const uploads = [...this.#uploads.values()];
    for (const upload of uploads) upload.end(new AspenError("shutting_down", "the node stops"));
    await Promise.allSettled(uploads.map(({ blob }) => blob));
  }

  #endOldest(): void {
    for (const upload of this.#uploads.values()) {
      if (!upload.isWaiting) continue;
      return upload.end(new AspenError("resource_exhausted", "the node has ended an upload that had lost its client"));
    }
    throw new AspenError("resource_exhausted", "this node is at its limit of large-value uploads. Try again later");
  }
}

interface Attachment {
  readonly stream: TransportStream;
  /** Resolves with the number of bytes that the node has already, which is where the client must continue. */
  readonly begun: PromiseWithResolvers<number>;
  /** Rejects when the stream is lost. */
  readonly lost: PromiseWithResolvers<never>;
}

export class Upload {
  /**
   * Resolves with the blob when all its content has arrived. The blob is protected from garbage collection until `end`.
   */
  readonly blob: Promise<ValueBlob>;
  readonly #deps: ValueUploadsDeps;
  readonly #onEnded: () => void;
  readonly #hold: BlobHold;
  readonly #claim: SpaceClaim | undefined;
  #receivedBytes = 0;
  #isComplete = false;
  /** The client's current stream. `#isTaken` says whether the upload has begun to read from it. */
  #current: Attachment | undefined;
  #isTaken = true;
  /** Resolves when there is another stream, or the upload has ended. */
  #arrived = Promise.withResolvers<void>();
  #endError: Error | undefined;
  #cancelTimer: () => void = () => {};

  constructor(deps: ValueUploadsDeps, isDirectory: boolean, onEnded: () => void) {
    this.#deps = deps;
    this.#onEnded = onEnded;
    this.#hold = deps.store.hold();
    this.#claim = deps.space?.content.claimUpload();
    const add = isDirectory ? addDirectoryStream(deps.store, this.#content(), { hold: this.#hold }) : undefined;
    this.blob = (add ?? deps.store.add(this.#content(), { hold: this.#hold })).then(({ hash, byteLength, format }) => {
      return { hash, byteLength, ...(format === "sequence" ? { format } : {}) };
    });
    const endClaim = (): void => this.#claim?.[Symbol.dispose]();
    this.blob.then(endClaim, endClaim);
    this.blob.catch((error: unknown) => this.end(isError(error) ? error : new Error(String(error))));
  }

  /** Whether the client has lost its connection and has not resumed the upload yet. */
  get isWaiting(): boolean {
    return this.#current === undefined;
  }

  /**
   * Continues the upload from this stream and aborts the previous one, because an upload reads one stream at a time
   * (KM1).
   * @param begin tells the client at which byte to continue
   */
  async receive(stream: TransportStream, begin: (receivedBytes: number) => Promise<void>): Promise<ValueBlob> {
    this.#cancelTimer();
    const attachment = { stream, begun: Promise.withResolvers<number>(), lost: Promise.withResolvers<never>() };
    attachment.lost.promise.catch(() => {});
    this.#current?.stream.abort(new AspenError("conflict", "the client continues on another stream"));
    this.#current = attachment;
    this.#isTaken = false;
    this.#arrived.resolve();
    const complete = this.blob.then(() => this.#receivedBytes);
    await begin(await Promise.race([attachment.begun.promise, complete]));
    return await Promise.race([this.blob, attachment.lost.promise]);
  }

  /**
   * Notes that the stream has ended. Unless the client resumes on another stream, the upload ends after
   * `uploadResumeMs` (KM2).
   */
  release(stream: TransportStream): void {
    if (this.#current?.stream !== stream) return;
    this.#current = undefined;
    if (this.#endError !== undefined) return;
    const late = new AspenError("timeout", "the client has not come back to its upload");
    this.#cancelTimer = this.#deps.clock.setTimer(limits.uploadResumeMs, () => this.end(late));
  }

  end(error: Error = new AspenError("unavailable", "the upload has ended")): void {
    this.#cancelTimer();
    this.#endError ??= error;
    this.#arrived.resolve();
    // Abort the stream, because an incomplete upload may still be waiting for its next chunk.
    if (!this.#isComplete) this.#current?.stream.abort(error);
    this.#hold.release();
    this.#onEnded();
  }

  async *#content(): AsyncGenerator<Uint8Array, undefined> {
    while (!this.#isComplete) {
      const { stream, begun, lost } = await this.#nextStream();
      begun.resolve(this.#receivedBytes);
      const silence = new Silence(stream, this.#deps.clock);
      try {
        const reason = yield* this.#chunksOf(stream, silence);
        if (!this.#isComplete) lost.reject(reason);
      } finally {
        silence.end();
      }
    }
  }

  async #nextStream(): Promise<Attachment> {
    for (;;) {
      if (this.#endError !== undefined) throw this.#endError;
      if (this.#current !== undefined && !this.#isTaken) break;
      await this.#arrived.promise;
      this.#arrived = Promise.withResolvers();
    }
    this.#isTaken = true;
    return this.#current;
  }

  /**
   * Yields the chunks of one stream.
   * @returns the error with which the stream was lost, if the content is not complete
   */
  async *#chunksOf(stream: TransportStream, silence: Silence): AsyncGenerator<Uint8Array, unknown> {
    const chunks = stream[Symbol.asyncIterator]();
    for (;;) {
      const next = await nextOf(chunks);
      if (next.kind === "lost") return next.error;
      if (next.kind === "end") {
        this.#isComplete = true;
        return undefined;
      }
      this.#receivedBytes += next.chunk.byteLength;
      await this.#deps.onReceived(this.#receivedBytes, next.chunk.byteLength);
      await this.#claim?.advance(this.#receivedBytes);
      yield next.chunk;
      // The store has copied the chunk when it asks for the next one.
      freeBytes(next.chunk);
      silence.note();
    }
  }
}

/**
 * Aborts the stream of a client that has sent nothing for `valueSilenceMs`. The time counts from when the store
 * finished the last chunk.
 */
class Silence {
  readonly #stream: TransportStream;
  readonly #clock: Clock;
  #heardMs: number;
  #cancelTimer: () => void = () => {};

  constructor(stream: TransportStream, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
    this.#heardMs = clock.nowMs();
    this.#watch();
  }

  note(): void {
    this.#heardMs = this.#clock.nowMs();
  }

  end(): void {
    this.#cancelTimer();
  }

  #watch(): void {
    this.#cancelTimer = this.#clock.setTimer(limits.valueSilenceMs / 4, () => {
      if (this.#clock.nowMs() - this.#heardMs < limits.valueSilenceMs) return this.#watch();
      this.#stream.abort(new AspenError("timeout", `the client has sent nothing for ${limits.valueSilenceMs} ms`));
    });
  }
}

type Received =
  | { readonly kind: "chunk"; readonly chunk: Uint8Array }
  | { readonly kind: "end" }
  | { readonly kind: "lost"; readonly error: unknown };

async function nextOf(chunks: AsyncIterator<Uint8Array>): Promise<Received> {
  try {
    const next = await chunks.next();
    return next.done === true ? { kind: "end" } : { kind: "chunk", chunk: next.value };
  } catch (error) {
    return { kind: "lost", error };
  }
}
