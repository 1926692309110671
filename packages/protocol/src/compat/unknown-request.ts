/**
 * Decides whether a peer supports a request. Send the request, and pass its error to `isUnknownRequest`:
 *
 *     try {
 *       return await call({ kind: "observeLinks" });
 *     } catch (error) {
 *       if (!isUnknownRequest(error)) throw error;
 *       return call({ kind: "observe" });
 *     }
 *
 * If the fallback is a plain value, write `call({ kind: "getTime" }).catch(ifUnknownRequest(undefined))`.
 *
 * A node that does not know the kind of a request, or one of its fields, cannot decode it. It responds with
 * `invalid_request`, and runs no handler. A handler that rejects an argument uses the same code, so the code alone does
 * not show that the peer is old. These are the responses to a request that a node cannot decode:
 *
 *     protocol      releases         `details.reason`   message
 *     client, log   0.1.0 to 0.4.0   none               not a request of this protocol: …
 *     client, log   from 0.5.0       unknownRequest     not a request of this protocol: …
 *     cluster       all              none               not a message of this protocol
 *     admission     all              none               not an admission message
 *
 * Where there is no reason, the message is the only difference from a handler's error. The features that a node lists
 * cannot replace it: 0.7.0 lists the same features as 0.8.0, but does not know `endOverdue`. So these three messages are
 * constants of the protocol, which nodes send through `mustDecodeRequest`. No other file may write or match them.
 *
 * Two cases need no help from here. A node without a handler for a whole protocol or stream responds with `unsupported`.
 * And a write that needs a write level is checked in advance, against the features that the nodes list.
 */
import { mustDecode } from "@aspenjs/codec/internal";
import { AspenError } from "@aspenjs/runtime";

const REASON = "unknownRequest";

const MESSAGES = {
  client: "not a request of this protocol",
  cluster: "not a message of this protocol",
  admission: "not an admission message",
} as const;

/**
 * Whether the error is the response of a peer that could not decode the request, and so does not support it. Every other
 * error gives `false`, including an `invalid_request` for a wrong argument.
 */
export function isUnknownRequest(error: unknown): boolean {
  if (!AspenError.isCode(error, "invalid_request")) return false;
  const { reason } = error.details;
  if (reason !== undefined) return reason === REASON;
  return Object.values(MESSAGES).some((message) => error.message.startsWith(message));
}

/** Returns a callback for `catch` that returns `fallback` if `isUnknownRequest` holds, and rethrows any other error. */
export function ifUnknownRequest<const Fallback>(fallback: Fallback): (error: unknown) => Fallback {
  return (error) => {
    if (isUnknownRequest(error)) return fallback;
    throw error;
  };
}

/**
 * Decodes a request that a node has received. The header of a log stream counts as a `client` request.
 * @throws AspenError that `isUnknownRequest` recognizes, if the decoder rejects the bytes
 */
export function mustDecodeRequest<Request>(
  protocol: keyof typeof MESSAGES,
  decode: (bytes: Uint8Array) => Request,
  bytes: Uint8Array,
): Request {
  if (protocol !== "client") return mustDecode(decode, bytes, "invalid_request", MESSAGES[protocol]);
  return mustDecode(decode, bytes, "invalid_request", (why) => `${MESSAGES.client}: ${why}`, { reason: REASON });
}
