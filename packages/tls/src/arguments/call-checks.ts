/**
 * The checks of the arguments of an endpoint's methods. A node passes through them for every message, so those of
 * `send` and `request` only compare types, and allocate nothing for valid arguments.
 */
import type { RequestOptions } from "@aspenjs/ports";
import {
  A_FUNCTION,
  A_SIGNAL,
  anArray,
  anObject,
  aText,
  invalidArgument,
  isBytes,
  optional,
  utf8ByteLength,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import type { TransportLimits } from "../limits.ts";
import { tooLarge } from "../transport-error.ts";

const A_NAME = aText({ nonEmpty: true });

export const checkAddress: ArgumentCheck = aText();

export const checkHandlers: ArgumentCheck = anObject({
  onMessage: optional(A_FUNCTION),
  onRequest: optional(A_FUNCTION),
  onStream: optional(A_FUNCTION),
});

/**
 * Any string passes as a peer id or an address of a peer. They are only looked up or dialled, and often come from other
 * peers, whose malformed address must not keep the valid ones out.
 */
export const checkPeerAddresses: ArgumentCheck = anArray(
  anObject({ peerId: checkString, addresses: anArray(checkString) }),
);

export function checkString(value: unknown, name: string): void {
  if (typeof value !== "string") throw invalidArgument(name, "a string", value);
}

export function checkBytes(value: unknown, name: string): void {
  if (!isBytes(value)) throw invalidArgument(name, "a Uint8Array", value);
}

export function checkPieces(pieces: unknown): void {
  if (!Array.isArray(pieces)) throw invalidArgument("pieces", "an array", pieces);
  for (const piece of pieces) checkBytes(piece, "each of the pieces");
}

/** A deadline of 0 or less has passed, as the rest of a caller's own deadline may have, and `Infinity` never passes. */
export function checkRequestOptions(options: unknown): void {
  if (typeof options !== "object" || options === null) {
    throw invalidArgument("options", "an object such as { deadlineMs: 5000 }", options);
  }
  const { deadlineMs, signal } = options as Partial<RequestOptions>;
  if (typeof deadlineMs !== "number" || Number.isNaN(deadlineMs)) {
    throw invalidArgument("options.deadlineMs", "a number of milliseconds", deadlineMs);
  }
  if (signal !== undefined) A_SIGNAL(signal, "options.signal");
}

/** Returns the check of protocol names for one endpoint. It remembers valid names, because a program uses only a few. */
export function createProtocolCheck({ protocolBytesMax, protocolsMax }: TransportLimits): (protocol: string) => void {
  const valid = new Set<string>();
  return (protocol) => {
    if (valid.has(protocol)) return;
    A_NAME(protocol, "protocol");
    const byteLength = utf8ByteLength(protocol);
    if (byteLength > protocolBytesMax) throw tooLarge("a protocol name", byteLength, protocolBytesMax);
    // An endpoint handles up to `protocolsMax` protocols, and may call as many others.
    if (valid.size < 2 * protocolsMax) valid.add(protocol);
  };
}
