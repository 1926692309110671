/**
 * Fetches the missing large values of a document from its peers, and retries with growing pauses until the replica has
 * them all (DY4 of SPEC.md). The list of missing values is stored in the document, so fetching continues after a
 * restart.
 */
import type { PeerAddress } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { ValueExchange } from "../ports/value-exchange.ts";

export interface ContentFetchesDeps {
  readonly exchange: ValueExchange;
  readonly document: SharedDocument;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Connected peers that have the document. */
  readonly providers: () => readonly PeerAddress[];
}

/** The error codes whose cause is local, so that neither another peer nor a retry helps until the application acts. */
const LASTING: ReadonlySet<string> = new Set(["disk_full", "corrupt", "value_too_large", "unsupported", "internal"]);

export class ContentFetches {
  readonly #deps: ContentFetchesDeps;
  readonly #running = new Set<number>();
  readonly #closing = new AbortController();
  /** The position of the newest entry whose value has been requested. Later entries have had no attempt yet. */
  #newest = 0;
  /** The position after which the retries of earlier fetches continue. `#attemptsLeft` limits them until a pause. */
  #again = 0;
  #attemptsLeft = 0;
  #pauseMs: number = limits.retryMsMin;
  #cancelPause: CancelTimer | undefined;
  /** Whether a failure was logged as a warning since the replica last had all its large values. */
  #hasWarned = false;

  constructor(deps: ContentFetchesDeps) {
    this.#deps = deps;
  }

  /** Starts fetches for missing values, up to the limit on concurrent ones. Call it after new entries have arrived. */
  start(): void {
    if (this.#closing.signal.aborted || this.#deps.document.replica.news.isOver) return;
    try {
      while (this.#running.size < limits.contentFetchesMax) {
        const fresh = this.#deps.providers().length > 0 ? this.#takeFresh() : undefined;
        // Retries run even without peers, because the content may have reached the local store in another way.
        const position = fresh ?? this.#takeAgain();
        if (position === undefined) return;
        this.#running.add(position);
        void this.#fetch(position, fresh === undefined);
      }
    } catch (error) {
      const { document, logger } = this.#deps;
      logger.log("warn", "a document cannot be used", { document: document.id, error });
    }
  }

  /** Retries the failed fetches now. Call it periodically, and when a new peer may have what the others lacked. */
  retry(): void {
    this.#pauseMs = limits.retryMsMin;
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    this.#attemptsLeft = limits.contentAttemptsMax;
    this.start();
  }

  close(): void {
    this.#closing.abort(new AspenError("shutting_down", "the document is not synchronized any more"));
    this.#cancelPause?.();
  }

  #takeFresh(): number | undefined {
    const fresh = this.#deps.document.replica.set.blobs.missingAfter(this.#newest);
    this.#newest = fresh ?? this.#newest;
    return fresh;
  }

  #takeAgain(): number | undefined {
    const { blobs } = this.#deps.document.replica.set;
    while (this.#attemptsLeft > 0) {
      this.#attemptsLeft -= 1;
      const position = blobs.missingAfter(this.#again) ?? blobs.missingAfter(0);
      if (position === undefined) return undefined;
      this.#again = position;
      if (!this.#running.has(position)) return position;
    }
    return undefined;
  }

  async #fetch(position: number, isRetry: boolean): Promise<void> {
    const { document, exchange, logger } = this.#deps;
    const { replica } = document;
    let providers: readonly PeerAddress[] = [];
    try {
      providers = this.#deps.providers();
      const entry = replica.set.readAt(position)?.entry;
      if (entry?.content.kind !== "blob") return;
      const { hash, byteLength } = entry.content;
      const fetched = await exchange.fetch(hash, {
        namedBy: { document: document.id, author: entry.author },
        providers,
        ranges: [{ start: 0, end: byteLength }],
        signal: this.#closing.signal,
      });
      if (fetched.byteLength !== byteLength) {
        // The value still counts as fetched, because a retry would bring the same bytes. Reading it gives an error.
        logger.log("warn", "a value does not have the size that its author declared", { document: document.id, hash });
      }
      // Wait until the value is no longer marked as missing. If tabs share the replica, that needs their lock, and the
      // same value would be fetched again meanwhile.
      await replica.inTurn(() => replica.setMissing(position, hash, false));
      this.#pauseMs = limits.retryMsMin;
      if (replica.set.blobs.missingCount === 0) this.#hasWarned = false;
      // A successful retry renews the budget of retries, so that only failures lead to a pause. A successful first
      // fetch does not, because it says nothing about the older values.
      if (isRetry) this.#attemptsLeft = limits.contentAttemptsMax;
    } catch (error) {
      if (this.#closing.signal.aborted || providers.length === 0) return;
      const isLasting = error instanceof AspenError && LASTING.has(error.code);
      const level = isLasting && !this.#hasWarned ? "warn" : "debug";
      this.#hasWarned ||= isLasting;
      logger.log(level, "the content of a value was not fetched", { document: document.id, error });
      this.#pause();
    } finally {
      this.#running.delete(position);
      this.start();
    }
  }

  #pause(): void {
    this.#cancelPause ??= this.#deps.clock.setTimer(this.#pauseMs, () => {
      this.#cancelPause = undefined;
      this.#pauseMs = Math.min(2 * this.#pauseMs, limits.roundMs);
      this.#attemptsLeft = limits.contentAttemptsMax;
      this.start();
    });
  }
}
