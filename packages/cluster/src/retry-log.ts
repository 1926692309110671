import type { AspenError, ErrorCode, Logger } from "@aspenjs/api";

/** Errors that waiting does not end, as opposed to a lost quorum or a busy node. */
const LASTING: ReadonlySet<ErrorCode> = new Set([
  "corrupt",
  "disk_full",
  "forbidden",
  "internal",
  "invalid_request",
  "unsupported",
  "value_too_large",
]);

/** Logs the failures of a task that is tried again and again. It warns once of each that is unlikely to pass. */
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
