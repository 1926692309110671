import { assert } from "@aspenjs/runtime/internal";
import { createBLAKE3, type IHasher } from "hash-wasm";

export const BLAKE3_BYTES = 32;
/** Small pieces are gathered first: a call into WebAssembly costs more than hashing a few hundred bytes. */
const BUFFER_BYTES = 65_536;

interface Engine {
  readonly hasher: IHasher;
  readonly buffer: Uint8Array;
}

/** Idle hashers, kept for reuse because creating one compiles WebAssembly, which takes longer than most digests. */
const idle: Engine[] = [];
const IDLE_MAX = 4;

async function createEngine(): Promise<Engine> {
  return { hasher: await createBLAKE3(), buffer: new Uint8Array(BUFFER_BYTES) };
}

/** BLAKE3 over pieces of any size. */
export class Blake3 {
  #engine: Engine | undefined;
  #bufferedBytes = 0;

  private constructor(engine: Engine) {
    this.#engine = engine;
    engine.hasher.init();
  }

  static async create(): Promise<Blake3> {
    return new Blake3(idle.pop() ?? (await createEngine()));
  }

  static async digestOf(chunks: Iterable<Uint8Array>): Promise<Uint8Array> {
    const hash = await Blake3.create();
    for (const chunk of chunks) hash.update(chunk);
    return hash.digest();
  }

  update(bytes: Uint8Array): void {
    const { hasher, buffer } = this.#running();
    if (this.#bufferedBytes + bytes.byteLength > BUFFER_BYTES) this.#drain();
    if (bytes.byteLength > BUFFER_BYTES) {
      hasher.update(bytes);
    } else {
      buffer.set(bytes, this.#bufferedBytes);
      this.#bufferedBytes += bytes.byteLength;
    }
  }

  /** Returns the digest of all bytes so far. The instance cannot be used afterwards. */
  digest(): Uint8Array {
    this.#drain();
    const engine = this.#running();
    const digest = engine.hasher.digest("binary");
    this.#engine = undefined;
    if (idle.length < IDLE_MAX) idle.push(engine);
    return digest;
  }

  #drain(): void {
    const { hasher, buffer } = this.#running();
    hasher.update(buffer.subarray(0, this.#bufferedBytes));
    this.#bufferedBytes = 0;
  }

  #running(): Engine {
    assert(this.#engine !== undefined, "a digest is taken once, at the end");
    return this.#engine;
  }
}

/** The hasher behind `pieceHasher`. All callers can share it, because each input is hashed in one synchronous call. */
let pieceEngine: IHasher | undefined;

/** Returns a synchronous function that computes the BLAKE3 digest of one byte array. */
export async function pieceHasher(): Promise<(piece: Uint8Array) => Uint8Array> {
  pieceEngine ??= await createBLAKE3();
  const hasher = pieceEngine;
  return (piece) => hasher.init().update(piece).digest("binary");
}
