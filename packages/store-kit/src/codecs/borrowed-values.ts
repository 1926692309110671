/**
 * Lets a store return values as views of one shared buffer ("borrowed"), because allocating a buffer for each value
 * takes a third of the time of a scan. This is safe if the codec keeps no reference to the bytes, as when it decodes
 * text.
 */
import type { CallOptions } from "@aspenjs/kv";
import { detailsOf, valuesOnly, withDetails } from "../pipeline/call.ts";
import type { Codec } from "./codec.ts";

/** The options of the commonest get, which are made only once. */
const PLAIN_GET = Object.freeze(withDetails({}, { access: "readValues", borrowsValues: true }));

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
  return codecs.has(codec) ? withDetails(options, { borrowsValues: true }) : options;
}

/** Returns the options of a get whose caller wants only the decoded value. */
export function getOptionsFor(codec: object, options: CallOptions | undefined): CallOptions {
  if (!codecs.has(codec)) return valuesOnly(options);
  return options ? withDetails(options, detailsOf(PLAIN_GET)) : PLAIN_GET;
}
