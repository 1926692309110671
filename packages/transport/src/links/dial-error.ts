import { AspenError } from "@aspenjs/api";

/** What a failed dial rejects with. */
export function dialError(error: unknown, signal: AbortSignal): AspenError {
  if (signal.reason instanceof AspenError) return signal.reason;
  if (error instanceof AspenError) return error;
  const name = error instanceof Error ? error.name : "";
  // Thrown when a hook of `connectionGater` has denied the connection.
  if (name === "ConnectionInterceptedError") {
    return new AspenError("forbidden", "this peer may not be connected", { cause: error });
  }
  return new AspenError("unavailable", "the dial failed", { cause: error });
}
