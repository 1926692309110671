/** Checks the arguments of the classes and functions that synchronize documents with peers. */
import {
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  A_SIGNAL,
  anArray,
  anExactObject,
  aNumber,
  anObject,
  aText,
  optional,
  PORT_NAMES,
  withMethods,
} from "@aspenjs/runtime/internal";

export const A_PEER_ID = aText({ nonEmpty: true });
export const A_HASH = aText();
export const A_PEER = anObject({ peerId: A_PEER_ID, addresses: anArray(aText()) });
export const A_DIALER = withMethods("a Transport", "connect");
export const A_DEADLINE = aNumber();
const A_TRANSPORT = withMethods("a Transport", "handle", "request", "onPeerEvent");

export const SYNC_DEPS = anExactObject(
  {
    transport: A_TRANSPORT,
    clock: A_CLOCK,
    random: withMethods("a Random", "below"),
    exchange: optional(withMethods("a BlobExchange", "fetch")),
    mayShare: optional(A_FUNCTION),
    mayAsk: optional(A_FUNCTION),
    onReader: optional(A_FUNCTION),
    logger: optional(A_LOGGER),
  },
  ["withDocument", "isTracked"],
);

export const ON_DEMAND_DEPS = anExactObject(
  { transport: A_TRANSPORT, clock: A_CLOCK, withDocument: A_FUNCTION },
  PORT_NAMES,
);

export const SHARING_OPTIONS = anExactObject({
  gossip: optional(withMethods("an EntryGossip", "join", "publish", "peersOf")),
});

export const WAITING_OPTIONS = anExactObject({ signal: optional(A_SIGNAL) });
