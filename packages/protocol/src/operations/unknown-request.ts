/**
 * Tells a request that a peer does not know from a wrong argument.
 *
 * A node that does not know the kind of a request, or one of its fields, cannot decode it. It responds with
 * `invalid_request`, and runs no handler. A handler that rejects an argument uses the same code, so the code alone does
 * not show that the peer runs another release.
 *
 * Only the client protocol marks this response with a `details.reason`. In the other two, the message is the only
 * difference from a handler's error. So these three messages are constants of the protocol, which nodes send through
 * `mustDecodeRequest`. No other file may write or match them.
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
