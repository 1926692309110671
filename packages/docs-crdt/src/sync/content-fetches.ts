/**
 * Fetches the content of large values until the copy has all of it. The document keeps the list of what is missing, so
 * that a restart continues. Keeps the invariant DY4 of SPEC.md.
 */
import { AspenError, type CancelTimer, type Clock, type Logger, type PeerAddress } from "@aspenjs/api";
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

/** These failures lie with this copy, so no other peer and no later attempt helps until the program acts. */
const LASTING: ReadonlySet<string> = new Set(["disk_full", "corrupt", "value_too_large", "unsupported", "internal"]);

export class ContentFetches {
  readonly #deps: ContentFetchesDeps;
  readonly #running = new Set<number>();
  readonly #closing = new AbortController();
  /** Entries after this position were not asked for yet. */
  #newest = 0;
  /** Where the next attempts for the others continue, and how many there are before a pause. */
  #again = 0;
  #attemptsLeft = 0;
  #pauseMs: number = limits.retryMsMin;
  #cancelPause: CancelTimer | undefined;
  /** Since the copy last had all content. */
  #hasWarned = false;

  constructor(deps: ContentFetchesDeps) {
    this.#deps = deps;
  }

  /** After new entries. */
  start(): void {
    if (this.#closing.signal.aborted || this.#deps.document.replica.news.isOver) return;
    try {
      while (this.#running.size < limits.contentFetchesMax) {
        const fresh = this.#deps.providers().length > 0 ? this.#takeFresh() : undefined;
        // Without providers, a fetch succeeds if the content has reached the store in another way.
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

  /** When a peer may have what the others lacked, and now and then. */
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
        // Another attempt would bring the same. Reading the value says what is wrong.
        logger.log("warn", "a value does not have the size that its author declared", { document: document.id, hash });
      }
      // In a shared copy the mark stays until the turn, and the same position would be taken again at once.
      await replica.inTurn(() => replica.setMissing(position, hash, false));
      this.#pauseMs = limits.retryMsMin;
      if (replica.set.blobs.missingCount === 0) this.#hasWarned = false;
      // Only attempts in vain lead to a pause. A new entry is no reason to ask for old ones again.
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
