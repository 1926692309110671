/**
 * The sending direction of a stream. Keeps the invariants TS2, TS3 and TS5 of SPEC.md: it sends nothing without credit,
 * sends chunks in the order of their writes, and counts waiting chunks against the peer's queue.
 */
import { freeBytes } from "@aspenjs/runtime/internal";
import { copyBytes } from "../frames/body-assembly.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import type { OutgoingLane } from "../frames/outgoing-lane.ts";
import type { OutgoingQueue } from "../frames/outgoing-queue.ts";
import type { TransportLimits } from "../limits.ts";
import { type ProtocolViolation, queueFull, streamEnded, tooLarge, violation } from "../transport-error.ts";

interface WaitingWrite {
  readonly kind: "chunk";
  readonly chunk: Uint8Array;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

interface WaitingEnd {
  readonly kind: "end";
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

type WriterPhase =
  | { readonly kind: "open" }
  | { readonly kind: "ending" }
  | { readonly kind: "ended" }
  | { readonly kind: "failed"; readonly error: Error };

const OPEN: WriterPhase = { kind: "open" };
const ENDING: WriterPhase = { kind: "ending" };
const ENDED: WriterPhase = { kind: "ended" };
const NO_BYTES = new Uint8Array(0);

export class StreamWriter {
  readonly #id: number;
  readonly #queue: OutgoingQueue;
  readonly #limits: TransportLimits;
  readonly #onEnded: () => void;
  readonly #lane: OutgoingLane;
  readonly #waiting: (WaitingWrite | WaitingEnd)[] = [];
  /**
   * This writer's copies of the chunks that are queued for sending, oldest first. They are freed once they are sent.
   */
  readonly #copies: Uint8Array[] = [];
  #copiedBytes = 0;
  #phase: WriterPhase = OPEN;
  #creditBytes = 0;

  constructor(id: number, queue: OutgoingQueue, limits: TransportLimits, onEnded: () => void) {
    this.#id = id;
    this.#queue = queue;
    this.#limits = limits;
    this.#onEnded = onEnded;
    this.#lane = queue.openLane();
    this.#lane.onSent = () => {
      this.#freeSent();
      this.#sendWaiting();
    };
  }

  get isEnded(): boolean {
    return this.#phase.kind === "ended" || this.#phase.kind === "failed";
  }

  get isOpen(): boolean {
    return this.#phase.kind === "open";
  }

  write(chunk: Uint8Array): Promise<void> {
    const { streamChunkBytesMax, streamPendingWritesMax, outgoingBytesMax } = this.#limits;
    if (this.#phase.kind === "failed") return Promise.reject(this.#phase.error);
    if (this.#phase.kind !== "open") return Promise.reject(streamEnded());
    if (chunk.byteLength > streamChunkBytesMax) {
      return Promise.reject(tooLarge("a chunk", chunk.byteLength, streamChunkBytesMax));
    }
    if (!this.#queue.hasRoom(chunk.byteLength)) return Promise.reject(queueFull("bytes queued", outgoingBytesMax));
    if (this.#waiting.length === 0 && this.#maySend(chunk)) {
      this.#send(chunk);
      return Promise.resolve();
    }
    if (this.#waiting.length >= streamPendingWritesMax) {
      return Promise.reject(queueFull("writes to one stream", streamPendingWritesMax));
    }
    this.#queue.hold(chunk.byteLength);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ kind: "chunk", chunk, resolve, reject });
    });
  }

  end(): Promise<void> {
    if (this.#phase.kind === "failed") return Promise.reject(this.#phase.error);
    if (this.#phase.kind !== "open") return Promise.resolve();
    this.#phase = ENDING;
    return new Promise((resolve, reject) => {
      this.#waiting.push({ kind: "end", resolve, reject });
      this.#sendWaiting();
    });
  }

  onCredit(costBytes: number): ProtocolViolation | undefined {
    this.#creditBytes += costBytes;
    if (this.#creditBytes > Number.MAX_SAFE_INTEGER / 2) return violation("too much credit");
    this.#sendWaiting();
    return undefined;
  }

  fail(error: Error): void {
    this.#phase = { kind: "failed", error };
    this.#queue.clearLane(this.#lane);
    this.#freeSent();
    for (const waiting of this.#waiting.splice(0)) {
      if (waiting.kind === "chunk") this.#queue.release(waiting.chunk.byteLength);
      waiting.reject(error);
    }
  }

  #sendWaiting(): void {
    for (;;) {
      const waiting = this.#waiting[0];
      if (waiting === undefined) return;
      if (waiting.kind === "chunk" && !this.#maySend(waiting.chunk)) return;
      this.#waiting.shift();
      if (waiting.kind === "chunk") {
        this.#queue.release(waiting.chunk.byteLength);
        this.#send(waiting.chunk);
      } else {
        this.#sendEnd();
      }
      waiting.resolve();
    }
  }

  #maySend(chunk: Uint8Array): boolean {
    return this.#costOf(chunk) <= this.#creditBytes && this.#queue.hasRoomInLane(this.#lane);
  }

  /** Copies the chunk, because the caller may reuse its bytes as soon as `write` has resolved. */
  #send(chunk: Uint8Array): void {
    this.#creditBytes -= this.#costOf(chunk);
    const body = copyBytes(chunk);
    this.#copies.push(body);
    this.#copiedBytes += body.byteLength;
    this.#lane.push({ partKind: FRAME_KINDS.chunkPart, finalKind: FRAME_KINDS.chunk, id: this.#id, body });
  }

  /**
   * Frees the copies of chunks that have been sent completely. The lane sends in order, so the oldest copy is done when
   * the later copies account for all bytes that are still in the lane.
   */
  #freeSent(): void {
    for (let oldest = this.#copies[0]; oldest !== undefined; oldest = this.#copies[0]) {
      if (this.#copiedBytes - oldest.byteLength < this.#lane.byteLength) return;
      this.#copies.shift();
      this.#copiedBytes -= oldest.byteLength;
      freeBytes(oldest);
    }
  }

  #sendEnd(): void {
    this.#phase = ENDED;
    this.#lane.push({ partKind: FRAME_KINDS.end, finalKind: FRAME_KINDS.end, id: this.#id, body: NO_BYTES });
    this.#onEnded();
  }

  #costOf(chunk: Uint8Array): number {
    return chunk.byteLength + this.#limits.streamChunkCostBytes;
  }
}
