/**
 * Lets a store return values as views of one shared buffer ("borrowed"), because allocating a buffer for each value
 * takes a third of the time of a scan. This is safe if the codec keeps no reference to the bytes, as when it decodes
 * text.
 */
import type { CallOptions } from "../../call-options.ts";
import type { Codec } from "./codec.ts";

/** An option of a scan or a get that allows the values to be views of one shared buffer. A store may ignore it. */
export const BORROWS_VALUES: unique symbol = Symbol("borrowsValues");

/** Call options that contain only `BORROWS_VALUES`. The argument checks recognise this object and skip it. */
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
