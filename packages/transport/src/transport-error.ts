import { AspenError, type Logger } from "@aspenjs/api";

/**
 * The peer has broken the session protocol. The session answers with goodbye and ends. The message names the rule, and
 * never repeats the peer's bytes.
 */
export interface ProtocolViolation {
  readonly kind: "violation";
  readonly message: string;
}

export function violation(message: string): ProtocolViolation {
  return { kind: "violation", message };
}

export function connectionLost(cause?: unknown): AspenError {
  return new AspenError("unavailable", "the connection was lost", { cause });
}

export function notConnected(): AspenError {
  return new AspenError("unavailable", "not connected");
}

export function deadlinePassed(): AspenError {
  return new AspenError("timeout", "the deadline passed");
}

/**
 * The signal's reason if it is an `AspenError`. Otherwise `timeout`, the closest code there is for a cancelled call.
 */
export function callerGaveUp(signal: AbortSignal): AspenError {
  if (signal.reason instanceof AspenError) return signal.reason;
  return new AspenError("timeout", "the caller gave up", { cause: signal.reason, retryable: false });
}

export function streamEnded(): AspenError {
  return new AspenError("unavailable", "this side of the stream has ended", { retryable: false });
}

/** Sent to the writer of a stream whose reader stopped before the end. */
export function readerStopped(): AspenError {
  return new AspenError("unavailable", "the reader stopped before the end of the stream", { retryable: false });
}

export function queueFull(what: string, max: number): AspenError {
  return new AspenError("resource_exhausted", `too many ${what}`, { details: { max } });
}

export function tooLarge(what: string, size: number, max: number): AspenError {
  return new AspenError("invalid_request", `${what} is too large`, { details: { size, max }, retryable: false });
}

/** Carries the code alone, so that a peer without permission learns nothing else. */
export function forbidden(): AspenError {
  return new AspenError("forbidden", "forbidden");
}

/** For a peer that the gate allows fewer bytes than the transport's own limit, because it has not authenticated. */
export function bytesUnauthorized(): AspenError {
  return new AspenError("unauthorized", "too many bytes for a peer that has not authenticated");
}

/** What a handler threw, as it may be sent to the peer. An error that is no `AspenError` is logged and not sent. */
export function errorOfHandler(error: unknown, logger: Logger, protocol: string): AspenError {
  if (error instanceof AspenError) return error;
  logger.log("error", "a handler failed", { protocol, error });
  return new AspenError("internal", "internal error");
}

/** For libraries that take an `Error` where any value may have been thrown. */
export function errorFrom(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason), { cause: reason });
}

/** The peer at an address has the key of this endpoint. It is this endpoint, or runs on a clone of its directory. */
export function sameIdentityError(isOwnAddress: boolean): AspenError {
  const message = isOwnAddress
    ? "the address leads to this node itself"
    : "another process there runs on a clone of this node's directory";
  return new AspenError("unavailable", message, { details: { isOwnAddress } });
}
