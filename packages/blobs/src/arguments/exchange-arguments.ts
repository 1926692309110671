/** Checks the arguments of a `BlobExchange`. */
import { AspenError } from "@aspenjs/runtime";
import {
  A_CLOCK,
  A_FUNCTION,
  A_SIGNAL,
  anArray,
  anInteger,
  anObject,
  aNumber,
  aText,
  optional,
  withMethods,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import { assertRanges } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";
import { A_STORE, A_TEXT, KEEPING_FIELDS } from "./store-arguments.ts";

export const A_PEER_ID = aText({ nonEmpty: true });

/** Like `anArray` with `itemsMax`, but with the code that these limits were released with. */
function atMost(itemsMax: number, checkItem: ArgumentCheck): ArgumentCheck {
  const checkItems = anArray(checkItem);
  return (value, name) => {
    checkItems(value, name);
    const { length } = value as readonly unknown[];
    if (length <= itemsMax) return;
    throw new AspenError("invalid_request", `${name} has ${length} items, more than ${itemsMax}`);
  };
}

export const ASKED_HASHES = atMost(limits.askedHashesMax, A_TEXT);
const PROVIDERS = atMost(limits.providersMax, anObject({ peerId: A_PEER_ID, addresses: anArray(A_TEXT) }));

export const EXCHANGE_DEPS = anObject({
  store: A_STORE,
  served: optional(withMethods("a source of blobs", "status", "openShared")),
  transport: withMethods("a Transport", "handle", "request"),
  clock: A_CLOCK,
  mayRead: optional(A_FUNCTION),
  mayPush: optional(A_FUNCTION),
  onDoubt: optional(A_FUNCTION),
});

export const FETCH_OPTIONS = anObject({
  ...KEEPING_FIELDS,
  providers: PROVIDERS,
  findProviders: optional(A_FUNCTION),
  ranges: optional(assertRanges),
  priority: optional(aNumber({ min: -Infinity })),
});

export const CHALLENGED_BLOB = anObject({ hash: A_TEXT, byteLength: anInteger({ max: limits.blobBytesMax }) });
export const CHALLENGE_OPTIONS = anObject({ providers: PROVIDERS, signal: optional(A_SIGNAL) });
export const A_SAMPLER = withMethods("a Random", "below");
