/**
 * Writes log lines to a file descriptor that never blocks, and survives every error of it: a full disk, a pipe that is not
 * read or has lost its reader, a terminal that is stopped or closed.
 *
 * NL1  `write` neither waits nor throws.
 * NL2  Lines that cannot be written yet are kept, up to a limit. Beyond it, the oldest are counted instead, because the last
 *      ones tell why a node has ended. The count is written in their place as soon as writing works again.
 * NL3  A line is written completely or not at all, unless the process ends in the middle of it.
 * NL4  Text of peers and users cannot command the terminal that shows it. Lines of JSON still parse to the same values.
 */
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { printableLines } from "@aspenjs/operator/internal";
import { secretsIn, withoutSecrets } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

export interface LogOutputOptions {
  /**
   * Writes without blocking, and returns the number of bytes written, like `fs.writeSync`.
   * @throws an error of the system
   */
  readonly writeBytes: (bytes: Uint8Array) => number;
  /** Formats the log line that reports how many lines were dropped, and why. */
  readonly lostLinesText: (lostLines: number, reason: string) => string;
}

/** The error code of a write when the reader of a pipe or terminal has not caught up. */
const BUSY_ERROR = "EAGAIN";
const BUSY_REASON = "the reader is too slow";

export class LogOutput {
  readonly #options: LogOutputOptions;
  /** The unwritten remainder of a line that was written only in part. */
  #rest: Uint8Array = new Uint8Array();
  /** How many lines were dropped before those in `#waiting`, and are not reported yet. */
  #lostLines = 0;
  readonly #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  readonly #secrets = new Set<string>();
  /** Why the last write has failed. */
  #reason = BUSY_REASON;
  #retryTimer: NodeJS.Timeout | undefined;

  constructor(options: LogOutputOptions) {
    this.#options = options;
  }

  /** Whether the last write has failed because the reader has not caught up, so that waiting may help. */
  get isReaderSlow(): boolean {
    return this.#reason === BUSY_REASON;
  }

  /**
   * Remembers the secrets in these inputs of the user, and masks them in all later lines. Tickets are always masked.
   */
  hideSecretsOf(inputs: readonly string[]): void {
    for (const secret of secretsIn(inputs)) this.#secrets.add(secret);
  }

  write(line: string): void {
    const bytes = Buffer.from(printableLines(withoutSecrets(line, [...this.#secrets])));
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.byteLength;
    while (this.#waitingBytes > limits.logWaitingBytesMax) {
      this.#removeOldest();
      this.#lostLines += 1;
    }
    // After an error, only the timer retries, because each attempt costs a system call.
    if (this.#retryTimer === undefined) this.flush();
  }

  /** Writes as much as is possible without waiting. @returns whether everything has been written */
  flush(): boolean {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    const isDone = this.#writeAll();
    // The timer must not keep the process running.
    if (!isDone) this.#retryTimer = setTimeout(() => this.flush(), limits.logRetryMs).unref();
    return isDone;
  }

  #writeAll(): boolean {
    // The loop continues after a partial write, so that the next write either completes the line or fails with the
    // reason.
    for (;;) {
      if (this.#rest.byteLength > 0) {
        if (!this.#startLine(this.#rest)) return false;
      } else if (this.#lostLines > 0) {
        if (!this.#startLine(Buffer.from(this.#options.lostLinesText(this.#lostLines, this.#reason)))) return false;
        this.#lostLines = 0;
      } else {
        const [line] = this.#waiting;
        if (line === undefined) return true;
        if (line.byteLength > 0 && !this.#startLine(line)) return false;
        this.#removeOldest();
      }
    }
  }

  /**
   * Writes as much of the line as possible, and keeps the remainder in `#rest`.
   * @returns false if nothing can be written now
   */
  #startLine(line: Uint8Array): boolean {
    try {
      const written = this.#options.writeBytes(line);
      if (written > 0) this.#rest = line.subarray(written);
      return written > 0;
    } catch (error) {
      const code = systemErrorCode(error);
      this.#reason = code === BUSY_ERROR ? BUSY_REASON : code === "" ? String(error) : code;
      return false;
    }
  }

  #removeOldest(): void {
    this.#waitingBytes -= this.#waiting.shift()?.byteLength ?? 0;
  }
}
