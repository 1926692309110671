/** The checks of the options with which a transport is created. `resolveLimits` checks the values of `limits`. */
import {
  A_CLOCK,
  A_FUNCTION,
  A_RANDOM,
  anArray,
  anExactObject,
  anObject,
  aText,
  optional,
  someBytes,
  withMethods,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import { checkPeerAddresses } from "./call-checks.ts";

export const TEXTS: ArgumentCheck = anArray(aText());

export const A_GATE: ArgumentCheck = anObject({
  mayConnect: A_FUNCTION,
  mayUse: A_FUNCTION,
  heldBytesMax: optional(A_FUNCTION),
});

/** The fields that the options of every kind of endpoint have. */
export const ENDPOINT_FIELDS: Readonly<Record<string, ArgumentCheck>> = {
  gate: A_GATE,
  // An endpoint never calls `child`, so a logger without it works.
  logger: optional(withMethods("a Logger", "log")),
  limits: optional(anObject()),
};

/** The fields of `ClientTransportOptions`. */
export const TRANSPORT_FIELDS: Readonly<Record<string, ArgumentCheck>> = {
  ...ENDPOINT_FIELDS,
  privateKey: optional(someBytes()),
  clock: optional(A_CLOCK),
  random: optional(A_RANDOM),
};

/** The internal option of a transport, and the `peerId` that is spread into its options together with an identity's key. */
export const TRANSPORT_NAMES: readonly string[] = ["background", "peerId"];

export const checkClientOptions: ArgumentCheck = anExactObject(TRANSPORT_FIELDS, TRANSPORT_NAMES);

export const checkEndpointOptions: ArgumentCheck = anObject({
  ...ENDPOINT_FIELDS,
  clock: A_CLOCK,
  random: A_RANDOM,
  relays: optional(checkPeerAddresses),
});

export const checkBackend: ArgumentCheck = anObject({
  localPeerId: aText(),
  start: A_FUNCTION,
  stop: A_FUNCTION,
  peerIdOf: A_FUNCTION,
  dial: A_FUNCTION,
});
