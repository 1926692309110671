/** A buffer for each value takes a third of the time of a scan. A codec that makes text of the bytes needs none. */
import type { CallOptions } from "../../call-options.ts";
import type { Codec } from "./codec.ts";

/** In the options of a scan or a get: the values may be views of one buffer. A store may ignore it. */
export const BORROWS_VALUES: unique symbol = Symbol("borrowsValues");

/** The options of a call that has no others. They need no check. */
export const ONLY_BORROWS: object = Object.freeze({ [BORROWS_VALUES]: true });

const codecs = new WeakSet<object>();

/** Marks a codec whose results keep no reference to the bytes. */
export function borrowing<Value>(codec: Codec<Value>): Codec<Value> {
  codecs.add(codec);
  return codec;
}

export function isBorrowing(codec: object): boolean {
  return codecs.has(codec);
}

export function scanOptionsFor(codec: object, options: CallOptions | undefined): CallOptions | undefined {
  const borrowed = options ? { ...options, ...ONLY_BORROWS } : ONLY_BORROWS;
  return codecs.has(codec) ? borrowed : options;
}
