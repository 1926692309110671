import { mustDecode } from "@aspenjs/codec/internal";
import { decodeClientCall, type ClientCall } from "@aspenjs/protocol";

/** @throws AspenError `invalid_request` */
export function decodeOrRefuse(body: Uint8Array): ClientCall {
  return mustDecode(decodeShared, body, "invalid_request", explain);
}

/** The body belongs to its request, and a write copies its values into the command for the log. */
function decodeShared(body: Uint8Array): ClientCall {
  return decodeClientCall(body, true);
}

function explain(why: string): string {
  return `not a request of this protocol: ${why}`;
}
