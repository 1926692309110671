/**
 * Lets a store return values as views of one shared buffer ("borrowed"), because allocating a buffer for each value
 * takes a third of the time of a scan. This is safe if the codec keeps no reference to the bytes, as when it decodes
 * text.
 */
import type { CallOptions } from "../../call-options.ts";
import { READ_ORDER, valuesOnly } from "../call-order.ts";
import type { Codec } from "./codec.ts";

/** An option of a scan or a get that allows the values to be views of one shared buffer. A store may ignore it. */
export const BORROWS_VALUES: unique symbol = Symbol("borrowsValues");

/** The options of the commonest get. The argument checks recognise this object and skip it. */
export const PLAIN_GET: object = Object.freeze({ [BORROWS_VALUES]: true, [READ_ORDER]: "values" });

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
  const borrowed = { ...options, [BORROWS_VALUES]: true };
  return codecs.has(codec) ? borrowed : options;
}

/** Returns the options of a get whose caller wants only the decoded value. */
export function getOptionsFor(codec: object, options: CallOptions | undefined): CallOptions {
  if (!codecs.has(codec)) return valuesOnly(options);
  return options ? { ...options, ...PLAIN_GET } : PLAIN_GET;
}
