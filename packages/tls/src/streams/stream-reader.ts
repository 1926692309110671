/**
 * The receiving direction of a stream. Keeps the invariants TS1, TS2 and TS4 of SPEC.md: it never holds more than the
 * window it granted, and grants credit only for chunks that the consumer has taken.
 */
import { assert } from "@aspenjs/runtime/internal";
import { BodyAssembly } from "../frames/body-assembly.ts";
import type { TransportLimits } from "../limits.ts";
import { violation, type ProtocolViolation } from "../transport-error.ts";

type ReaderPhase =
  | { readonly kind: "open" }
  /** The handler has returned. Further chunks are dropped, and their credit is granted so that the peer can finish. */
  | { readonly kind: "discarding" }
  | { readonly kind: "ended" }
  | { readonly kind: "failed"; readonly error: Error };

interface WaitingRead {
  readonly resolve: (result: IteratorResult<Uint8Array, undefined>) => void;
  readonly reject: (error: Error) => void;
}

const OPEN: ReaderPhase = { kind: "open" };
const DISCARDING: ReaderPhase = { kind: "discarding" };
const ENDED: ReaderPhase = { kind: "ended" };
const DONE: IteratorResult<Uint8Array, undefined> = { done: true, value: undefined };
/** Credit is sent once this part of the window was taken, not for every chunk. */
const GRANT_DIVISOR = 4;

export class StreamReader {
  readonly #limits: TransportLimits;
  readonly #keepBody: (body: Uint8Array) => Uint8Array;
  readonly #grant: (costBytes: number) => void;
  readonly #chunks: Uint8Array[] = [];
  #partial: BodyAssembly | undefined;
  #phase: ReaderPhase = OPEN;
  #waiting: WaitingRead | undefined;
  /** The bytes that the peer may still send before it needs more credit. */
  #windowBytes: number;
  /** The bytes that the consumer has taken, and for which no credit has been granted yet. */
  #takenBytes = 0;
  #heldBytes = 0;

  constructor(limits: TransportLimits, keepBody: (body: Uint8Array) => Uint8Array, grant: (costBytes: number) => void) {
    this.#limits = limits;
    this.#keepBody = keepBody;
    this.#grant = grant;
    this.#windowBytes = limits.streamWindowBytes;
  }

  get heldBytes(): number {
    return this.#heldBytes + (this.#partial?.byteLength ?? 0);
  }

  get isEnded(): boolean {
    return this.#phase.kind === "ended" || this.#phase.kind === "failed";
  }

  onChunk(fragment: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    if (this.#phase.kind === "ended") return violation("a chunk after the end of its stream");
    const byteLength = (this.#partial?.byteLength ?? 0) + fragment.byteLength;
    const costBytes = byteLength + this.#limits.streamChunkCostBytes;
    if (costBytes > this.#windowBytes) return violation("a stream exceeds its window");
    if (!isLast) this.#partial ??= new BodyAssembly();
    this.#partial?.add(fragment, this.#keepBody);
    if (!isLast) return undefined;
    const chunk = this.#complete(fragment);
    this.#windowBytes -= costBytes;
    if (this.#phase.kind !== "open") this.#take(costBytes);
    else if (this.#waiting !== undefined) this.#resolveRead(this.#waiting, chunk, costBytes);
    else {
      this.#chunks.push(chunk);
      this.#heldBytes += chunk.byteLength;
    }
    return undefined;
  }

  onEnd(): ProtocolViolation | undefined {
    if (this.#phase.kind === "ended") return violation("a stream ends once");
    if (this.#partial !== undefined) return violation("a stream ends inside a chunk");
    if (this.#phase.kind === "failed") return undefined;
    this.#phase = ENDED;
    this.#waiting?.resolve(DONE);
    this.#waiting = undefined;
    return undefined;
  }

  /** Returns the next chunk. Only one call may be pending at a time, as in a `for await` loop. */
  next(): Promise<IteratorResult<Uint8Array, undefined>> {
    const chunk = this.#chunks.shift();
    if (chunk !== undefined) {
      this.#heldBytes -= chunk.byteLength;
      this.#take(chunk.byteLength + this.#limits.streamChunkCostBytes);
      return Promise.resolve({ done: false, value: chunk });
    }
    if (this.#phase.kind === "failed") return Promise.reject(this.#phase.error);
    if (this.#phase.kind !== "open") return Promise.resolve(DONE);
    assert(this.#waiting === undefined, "a stream has one read at a time");
    this.#grantTaken();
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  discard(): void {
    if (this.#phase.kind === "open") this.#phase = DISCARDING;
    for (const chunk of this.#chunks) this.#takenBytes += chunk.byteLength + this.#limits.streamChunkCostBytes;
    this.#chunks.length = 0;
    this.#heldBytes = 0;
    if (!this.isEnded) this.#grantTaken();
    this.#waiting?.resolve(DONE);
    this.#waiting = undefined;
  }

  /**
   * Fails the reader because the session has ended. If the stream's end has already arrived, it does nothing, so that
   * the remaining chunks can still be read (TS4).
   */
  lose(error: Error): void {
    if (this.#phase.kind !== "ended") this.fail(error);
  }

  /** Ends the reader with an error, and drops the chunks that were not read (TS7). */
  fail(error: Error): void {
    this.#chunks.length = 0;
    this.#heldBytes = 0;
    this.#partial = undefined;
    this.#phase = { kind: "failed", error };
    this.#waiting?.reject(error);
    this.#waiting = undefined;
  }

  #complete(fragment: Uint8Array): Uint8Array {
    const partial = this.#partial;
    if (partial === undefined) return this.#keepBody(fragment);
    this.#partial = undefined;
    return partial.body();
  }

  #resolveRead(waiting: WaitingRead, chunk: Uint8Array, costBytes: number): void {
    this.#waiting = undefined;
    this.#take(costBytes);
    waiting.resolve({ done: false, value: chunk });
  }

  #take(costBytes: number): void {
    this.#takenBytes += costBytes;
    if (this.#takenBytes >= this.#limits.streamWindowBytes / GRANT_DIVISOR) this.#grantTaken();
  }

  #grantTaken(): void {
    if (this.#takenBytes === 0 || this.isEnded) return;
    const costBytes = this.#takenBytes;
    this.#takenBytes = 0;
    this.#windowBytes += costBytes;
    this.#grant(costBytes);
  }
}
