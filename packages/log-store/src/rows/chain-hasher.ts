import { someBytes, withMethods } from "@aspenjs/runtime/internal";
import { createBLAKE3, type IHasher } from "hash-wasm";

export const HASH_BYTES = 32;

const checkBytes = someBytes();
const checkBlake3 = withMethods("a hasher of hash-wasm", "init", "update", "digest");
export const checkHasher = withMethods("a ChainHasher, as `loadChainHasher` returns it", "digest", "link");

/** The chain hash before the first entry. */
export const CHAIN_GENESIS: Uint8Array = new Uint8Array(HASH_BYTES);

/**
 * Synchronous BLAKE3. One instance serves all stores of the process, because each digest begins and ends in one call.
 */
export class ChainHasher {
  readonly #blake3: IHasher;

  constructor(blake3: IHasher) {
    checkBlake3(blake3, "blake3");
    this.#blake3 = blake3;
  }

  digest(bytes: Uint8Array): Uint8Array {
    if (!(bytes instanceof Uint8Array)) checkBytes(bytes, "bytes");
    return this.#blake3.init().update(bytes).digest("binary");
  }

  /** `BLAKE3(previous || encoded)`: the hash of an entry covers every entry before it. */
  link(previous: Uint8Array, encoded: Uint8Array): Uint8Array {
    if (!(previous instanceof Uint8Array)) checkBytes(previous, "previous");
    if (!(encoded instanceof Uint8Array)) checkBytes(encoded, "encoded");
    return this.#blake3.init().update(previous).update(encoded).digest("binary");
  }
}

let loading: Promise<ChainHasher> | undefined;

/** Compiles the hash function, once per process. */
export function loadChainHasher(): Promise<ChainHasher> {
  loading ??= createBLAKE3().then((blake3) => new ChainHasher(blake3));
  return loading;
}

export function isSameHash(left: Uint8Array, right: Uint8Array): boolean {
  if (left.byteLength !== right.byteLength) return false;
  // A plain loop is used because opening a log compares the hash of every row, and a callback per byte is ten times
  // slower.
  for (let position = 0; position < left.byteLength; position += 1) {
    if (left[position] !== right[position]) return false;
  }
  return true;
}
