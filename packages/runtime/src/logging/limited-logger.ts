import type { Clock } from "../ports/clock.ts";
import type { LogFields, Logger, LogLevel } from "./logger.ts";

export interface LimitedLoggerOptions {
  readonly logger: Logger;
  readonly clock: Clock;
  /** The most lines per second of each kind, as `kindOf` groups them. */
  readonly linesPerSecondMax: number;
  /**
   * Groups lines into kinds for the limit. Default: by message. It must not depend on input from unauthenticated peers.
   */
  readonly kindOf?: (message: string, fields: LogFields) => string;
}

const WINDOW_MS = 1_000;
/**
 * The most kinds of lines within one second. Lines of further kinds are dropped, which bounds the memory for any
 * `kindOf`.
 */
const KINDS_MAX = 256;
const PEER_WINDOW_MS = 60_000;
/** Beyond this many peer ids, only the limit per second applies. */
const PEERS_MAX = 1_024;

/**
 * For log lines that unauthenticated peers can cause: a flood of requests must not flood the log or hide other lines.
 * Limits the lines of each kind per second, and writes those about one peer (field `peerId`) once a minute. The next
 * line counts the dropped ones in `leftOut`. Child loggers share the limits.
 */
export function limitedLogger(options: LimitedLoggerOptions): Logger {
  return new LimitedLogger(options.logger, new LineLimiter(options));
}

class LimitedLogger implements Logger {
  readonly #logger: Logger;
  readonly #limiter: LineLimiter;

  constructor(logger: Logger, limiter: LineLimiter) {
    this.#logger = logger;
    this.#limiter = limiter;
  }

  log(level: LogLevel, message: string, fields: LogFields = {}): void {
    const leftOut = this.#limiter.take(message, fields);
    if (leftOut === undefined) return;
    this.#logger.log(level, message, leftOut === 0 ? fields : { ...fields, leftOut });
  }

  child(fields: LogFields): Logger {
    return new LimitedLogger(this.#logger.child(fields), this.#limiter);
  }
}

class LineLimiter {
  readonly #clock: Clock;
  readonly #linesMax: number;
  readonly #kindOf: (message: string, fields: LogFields) => string;
  readonly #linesByKind = new Map<string, number>();
  /** The time of the last line of each kind about each peer, the oldest first. */
  readonly #peerLinesMs = new Map<string, number>();
  #windowStartMs = Number.NEGATIVE_INFINITY;
  #leftOut = 0;

  constructor({ clock, linesPerSecondMax, kindOf = (message) => message }: LimitedLoggerOptions) {
    this.#clock = clock;
    this.#linesMax = linesPerSecondMax;
    this.#kindOf = kindOf;
  }

  /** The number of lines dropped since the last one written; `undefined` when this line is to be dropped. */
  take(message: string, fields: LogFields): number | undefined {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#windowStartMs >= WINDOW_MS) {
      this.#windowStartMs = nowMs;
      this.#linesByKind.clear();
    }
    const kind = this.#kindOf(message, fields);
    const lines = this.#linesByKind.get(kind) ?? 0;
    const isKindFull = lines >= this.#linesMax || (lines === 0 && this.#linesByKind.size >= KINDS_MAX);
    if (isKindFull || this.#isRepeated(kind, fields["peerId"], nowMs)) {
      this.#leftOut += 1;
      return undefined;
    }
    this.#linesByKind.set(kind, lines + 1);
    const leftOut = this.#leftOut;
    this.#leftOut = 0;
    return leftOut;
  }

  #isRepeated(kind: string, peerId: unknown, nowMs: number): boolean {
    if (typeof peerId !== "string") return false;
    const line = `${peerId} ${kind}`;
    const writtenMs = this.#peerLinesMs.get(line);
    if (writtenMs !== undefined && nowMs - writtenMs < PEER_WINDOW_MS) return true;
    this.#peerLinesMs.delete(line);
    this.#peerLinesMs.set(line, nowMs);
    const [oldest] = this.#peerLinesMs.keys();
    if (this.#peerLinesMs.size > PEERS_MAX && oldest !== undefined) this.#peerLinesMs.delete(oldest);
    return false;
  }
}
