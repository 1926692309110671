/** Checks the arguments of a `BlobExchange`. */
import { AspenError } from "@aspenjs/runtime";
import {
  A_CLOCK,
  A_FUNCTION,
  A_SIGNAL,
  anArray,
  anInteger,
  anExactObject,
  aNumber,
  anObject,
  aText,
  optional,
  PORT_NAMES,
  withMethods,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import { assertRanges } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";
import { A_STORE, A_TEXT, BLOB_FIELDS, KEEPING_FIELDS } from "./store-arguments.ts";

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

export const EXCHANGE_DEPS = anExactObject(
  {
    store: A_STORE,
    served: optional(withMethods("a source of blobs", "status", "openShared")),
    transport: withMethods("a Transport", "handle", "request"),
    clock: A_CLOCK,
    mayRead: optional(A_FUNCTION),
    mayPush: optional(A_FUNCTION),
    onDoubt: optional(A_FUNCTION),
  },
  PORT_NAMES,
);

const SOME_RANGES: ArgumentCheck = (ranges, name) => {
  assertRanges(ranges, name);
  if ((ranges as readonly unknown[]).length > 0) return;
  throw new AspenError("invalid_request", `${name} is empty. To fetch the whole blob, leave it out`);
};

/** `DocumentSync` passes `namedBy` to every exchange, and only the exchange of a node reads it. */
export const FETCH_OPTIONS = anExactObject(
  {
    ...KEEPING_FIELDS,
    providers: PROVIDERS,
    findProviders: optional(A_FUNCTION),
    ranges: optional(SOME_RANGES),
    priority: optional(aNumber({ min: -Infinity })),
  },
  ["namedBy"],
);

export const CHALLENGED_BLOB = anExactObject({
  ...BLOB_FIELDS,
  hash: A_TEXT,
  byteLength: anInteger({ max: limits.blobBytesMax }),
});
export const CHALLENGE_OPTIONS = anExactObject({ providers: PROVIDERS, signal: optional(A_SIGNAL) });
export const A_SAMPLER = withMethods("a Random", "below");
