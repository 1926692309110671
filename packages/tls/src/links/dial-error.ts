import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";

const ANOTHER_PEER = /Payload peer id (\w+) does not match expected|Dialed peer \w+ but connected to (\w+)/;

/** Converts the cause of a failed dial into the `AspenError` that the dial rejects with. */
export function dialError(error: unknown, signal: AbortSignal): AspenError {
  if (signal.reason instanceof AspenError) return signal.reason;
  if (error instanceof AspenError) return error;
  const name = isError(error) ? error.name : "";
  // libp2p throws this error when a hook of `connectionGater` has denied the connection.
  if (name === "ConnectionInterceptedError") {
    return new AspenError("forbidden", "this peer may not be connected", { cause: error });
  }
  // The id of the peer that answered must be parsed from the text, because libp2p keeps only the message of Noise's
  // error, and QUIC's error has no field for the id.
  const [, ofNoise, ofQuic] = ANOTHER_PEER.exec(String(error)) ?? [];
  const answeredBy = ofNoise ?? ofQuic;
  if (answeredBy !== undefined) {
    return new AspenError("unavailable", "another peer has answered", { details: { answeredBy }, cause: error });
  }
  return new AspenError("unavailable", "the dial failed", { cause: error });
}
