import { isRetryable, type ErrorCode } from "./error-code.ts";
import { errorWithoutSecrets, holdsTicket, withoutSecrets } from "./without-secrets.ts";
import { withoutToken } from "./without-token.ts";

/** Plain values that are sent along with an error, such as `{ size: 2048, max: 1024 }`. */
export type ErrorDetails = Readonly<Record<string, string | number | boolean>>;

/** What an {@link AspenError} carries besides its code and message. */
export interface AspenErrorOptions {
  readonly details?: ErrorDetails;
  /** The default depends on the code. */
  readonly retryable?: boolean;
  readonly cause?: unknown;
}

const BRAND = Symbol.for("@aspenjs/api/AspenError");

/**
 * The error of every public call. `code` is stable. `message` is for people and holds no secrets, so it may be sent to
 * unauthenticated peers. `instanceof` works across duplicate installs of this package.
 */
export class AspenError extends Error {
  override readonly name = "AspenError";
  readonly code: ErrorCode;
  readonly retryable: boolean;
  readonly details: ErrorDetails;

  constructor(code: ErrorCode, message: string, options: AspenErrorOptions = {}) {
    super(
      typeof message === "string" ? withoutSecrets(withoutToken(message)) : message,
      options.cause === undefined ? undefined : { cause: errorWithoutSecrets(options.cause) },
    );
    this.code = code;
    this.retryable = options.retryable ?? isRetryable(code);
    this.details = withoutTickets(options.details ?? {});
  }

  static {
    Object.defineProperty(this.prototype, BRAND, { value: true });
  }

  static override [Symbol.hasInstance](value: unknown): boolean {
    return hasBrand(value);
  }

  static isCode(error: unknown, code: ErrorCode): error is AspenError {
    return hasBrand(error) && error.code === code;
  }
}

/** The class does not name itself in its body, because esbuild would then call it `_AspenError`, which logs would show. */
function hasBrand(value: unknown): value is AspenError {
  return typeof value === "object" && value !== null && BRAND in value;
}

/**
 * Hides tickets in the details. Other text that looks like a secret stays, because programs read hashes and keys from
 * details.
 */
function withoutTickets(details: ErrorDetails): ErrorDetails {
  let shown = details;
  for (const [name, value] of Object.entries(details)) {
    if (typeof value === "string" && holdsTicket(value)) shown = { ...shown, [name]: withoutSecrets(value, []) };
  }
  return shown;
}

/** The error of a call whose signal was aborted: the signal's own reason if that is an `AspenError`. */
export function abandonedError(signal: AbortSignal, details: ErrorDetails = {}): AspenError {
  if (signal.reason instanceof AspenError) return signal.reason;
  if (signal.reason instanceof DeadlinePassed) {
    const { deadlineMs } = signal.reason;
    return new AspenError("timeout", `the deadline of ${deadlineMs} ms passed`, {
      details: { outcome: "unknown", ...details, deadlineMs },
    });
  }
  return new AspenError("timeout", "the caller aborted the call", { details, retryable: false, cause: signal.reason });
}

/**
 * The reason of a signal that stands for a deadline. It is not the error itself, because only the code that is
 * interrupted knows whether its write was sent.
 */
export class DeadlinePassed {
  readonly deadlineMs: number;

  constructor(deadlineMs: number) {
    this.deadlineMs = deadlineMs;
  }
}
