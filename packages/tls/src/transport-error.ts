import { AspenError, type Logger } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";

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
 * Returns the error for a call whose signal has aborted: the signal's reason if that is an `AspenError`, and otherwise
 * `timeout`, the closest code there is for a cancelled call.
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

/** Returns the error for a call that its arguments, or the state of the endpoint, do not allow. */
export function wrongCall(message: string): AspenError {
  return new AspenError("invalid_request", message);
}

/** Returns the error for a peer without permission. It has no details, so that the peer learns nothing but the code. */
export function forbidden(): AspenError {
  return new AspenError("forbidden", "forbidden");
}

export function noHandler(): AspenError {
  return new AspenError("unsupported", "this node has no handler for the protocol");
}

/**
 * Returns the error for a peer that has not authenticated, and exceeds the smaller memory limit that the gate sets for
 * it.
 */
export function bytesUnauthorized(): AspenError {
  return new AspenError("unauthorized", "too many bytes for a peer that has not authenticated");
}

/**
 * Converts what a handler threw into an error that may be sent to the peer. Anything but an `AspenError` is logged, and
 * replaced by `internal`.
 */
export function errorOfHandler(error: unknown, logger: Logger, protocol: string): AspenError {
  if (error instanceof AspenError) return error;
  logger.log("error", "a handler failed", { protocol, error });
  return new AspenError("internal", "internal error");
}

/** Converts any thrown value into an `Error`, for libraries that accept nothing else. */
export function errorFrom(reason: unknown): Error {
  return isError(reason) ? reason : new Error(String(reason), { cause: reason });
}

/**
 * Returns the error for a dial that reached a peer with this endpoint's own key. That peer is either this endpoint
 * itself, or a process that runs on a clone of its data directory.
 */
export function sameIdentityError(isOwnAddress: boolean): AspenError {
  const message = isOwnAddress
    ? "the address leads to this node itself"
    : "another process there runs on a clone of this node's directory";
  return new AspenError("unavailable", message, { details: { isOwnAddress } });
}
