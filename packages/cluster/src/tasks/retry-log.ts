import type { AspenError, ErrorCode, Logger } from "@aspenjs/runtime";

/** The error codes that do not go away by waiting, unlike those of a lost quorum or a busy node. */
const LASTING: ReadonlySet<ErrorCode> = new Set([
  "corrupt",
  "disk_full",
  "forbidden",
  "internal",
  "invalid_request",
  "unsupported",
  "value_too_large",
]);

/**
 * Logs the failures of a task that is retried. Each kind of lasting error is logged once as a warning, and everything
 * else at debug level.
 */
export class RetryLog {
  readonly #logger: Logger;
  readonly #message: string;
  readonly #warned = new Set<ErrorCode>();

  constructor(logger: Logger, message: string) {
    this.#logger = logger;
    this.#message = message;
  }

  noteFailure({ code, message: reason }: AspenError): void {
    const isNews = LASTING.has(code) && !this.#warned.has(code);
    if (isNews) this.#warned.add(code);
    this.#logger.log(isNews ? "warn" : "debug", this.#message, { reason });
  }

  noteSuccess(): void {
    this.#warned.clear();
  }
}
