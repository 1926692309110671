import { mustDecode } from "@aspenjs/codec/internal";
import { decodeClientAnswer, type AnswerOfKind, type RequestKind } from "@aspenjs/protocol";

/** Decodes a node's response to a request of this kind. @throws AspenError `internal` if the response is malformed */
export function readResponse<Kind extends RequestKind>(
  kind: Kind,
  bytes: Uint8Array,
  sharesBytes = false,
): AnswerOfKind<Kind> {
  const decode = () => decodeClientAnswer(kind, bytes, sharesBytes);
  return mustDecode(decode, bytes, "internal", "the node's answer cannot be read");
}
