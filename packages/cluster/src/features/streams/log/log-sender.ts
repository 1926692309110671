/**
 * One log subscriber, on a stream of its own.
 *
 * Invariants
 * KG1  A subscriber gets the entries from its first index on, in order, each once; or it ends. All entries are read
 *      from the log, also the newest, so there is no hand-over between history and news at which one could be lost or
 *      repeated.
 * KG2  At most one page is read ahead of what the subscriber accepts. If the entries that it needs are compacted
 *      meanwhile, it ends with `lagged`.
 * KG3  The client's ticket is checked again before each page.
 */
import type { LogRecord } from "@aspenjs/kv";
import type { LogIndex, TransportStream } from "@aspenjs/ports";
import {
  decodeLogStreamRequest,
  encodeLogStreamEvent,
  mustDecodeRequest,
  type LogStreamRequest,
  type LogStreamEvent,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { recordWithoutDeadlines } from "../../../clients/without-deadlines.ts";
import { limits } from "../../../limits.ts";
import { isForeignPosition } from "../sending/foreign-position.ts";
import { LeaderWatchdog } from "../sending/leader-watchdog.ts";
import { writeFrames } from "../sending/write-frames.ts";
import type { LogFeed } from "./log-feed.ts";
import { LogFilter } from "./log-filter.ts";

export interface LogSenderDeps {
  readonly stream: TransportStream;
  readonly feed: LogFeed;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * @returns the prefixes of the keys whose entries the client gets; none: all keys
   * @throws AspenError if the client may not read the log
   */
  readonly authorize: (keyPrefixes: readonly string[]) => readonly string[];
  /**
   * Resolves with the last applied index, once this node has applied everything that was acknowledged before the call.
   */
  readonly freshIndex: () => Promise<LogIndex>;
  /** The index of the last committed entry, as far as this node knows. */
  readonly committedIndex: () => LogIndex;
  readonly hasLeader: () => boolean;
}

export class LogSender {
  readonly #deps: LogSenderDeps;
  readonly #request: LogStreamRequest;
  readonly #leaderWatchdog: LeaderWatchdog;
  #filter: LogFilter;
  #nextIndex: LogIndex = 0;
  #sentMs: number;
  #wake: () => void = () => {};
  #hasLeft = false;

  /** Reads and authorizes the client's request. @throws AspenError `invalid_request`, and what `authorize` throws */
  constructor(deps: LogSenderDeps) {
    this.#deps = deps;
    this.#request = mustDecodeRequest("client", decodeLogStreamRequest, deps.stream.header);
    this.#filter = new LogFilter(deps.authorize(this.#request.keyPrefixes));
    this.#leaderWatchdog = new LeaderWatchdog(deps.clock, deps.hasLeader);
    this.#sentMs = deps.clock.nowMs();
  }

  /** Resolves when the client has left, or the log no longer holds the next entry. */
  async run(): Promise<void> {
    const { stream, freshIndex } = this.#deps;
    void this.#awaitDeparture();
    try {
      this.#nextIndex = this.#request.fromIndex ?? (await freshIndex()) + 1;
      // An index far ahead may come from before a restore, but this node may also just lag. So it catches up with the
      // leader before it rejects.
      const isFar = isForeignPosition(this.#nextIndex, this.#deps.committedIndex());
      const index = isFar ? await freshIndex() : this.#nextIndex;
      if (isForeignPosition(this.#nextIndex, index)) {
        const message = `entry ${this.#nextIndex} is from before a restore or a recovery; this cluster is at ${index}`;
        await this.#send([{ kind: "ended", code: "index_not_available", message, firstIndex: index + 1 }]);
      } else await this.#sendLog();
      await stream.end();
    } catch (error) {
      // Once the client has left, a failed write is expected.
      if (!this.#hasLeft || !(error instanceof AspenError)) throw error;
    }
  }

  /** Waits for the client to end the stream, which is how it unsubscribes. The client must send nothing on it. */
  async #awaitDeparture(): Promise<void> {
    const { stream, logger } = this.#deps;
    try {
      for await (const chunk of stream) {
        if (chunk.byteLength > 0) stream.abort(new AspenError("invalid_request", "a log subscriber sends nothing"));
      }
    } catch (error) {
      if (error instanceof AspenError) logger.log("debug", "a log stream ended", { code: error.code });
      else logger.log("error", "a log stream failed", { reason: String(error) });
    } finally {
      this.#hasLeft = true;
      this.#wake();
    }
  }

  async #sendLog(): Promise<void> {
    const { feed, clock } = this.#deps;
    const opened = { kind: "opened", fromIndex: this.#nextIndex } as const;
    for (let isOpened = false; !this.#hasLeft; isOpened = true) {
      this.#checkAccess();
      const page = feed.read(this.#nextIndex);
      if (page.kind === "compacted") return this.#sendEnd(page.firstIndex, isOpened);
      const messages = [...(isOpened ? [] : [opened]), ...this.#messagesOf(page.records)];
      if (messages.length > 0) await this.#send(messages);
      // Waits in the same turn as the read, so that entries applied after it are not missed.
      else if (page.records.length === 0) await this.#nextChange();
      // Let other subscribers read between two pages.
      if (page.records.length > 0) await new Promise<void>((resolve) => clock.defer(resolve));
    }
  }

  /** Checks the client's ticket again, as is done before each page (KG3), and that this node still knows a leader. */
  #checkAccess(): void {
    const keyPrefixes = this.#deps.authorize(this.#request.keyPrefixes);
    if (keyPrefixes !== this.#filter.keyPrefixes) this.#filter = new LogFilter(keyPrefixes);
    this.#leaderWatchdog.check();
  }

  /**
   * Returns the visible records of a page, followed by a progress notice. If none is visible, it returns only the
   * notice, at most once per `streamProgressMs`.
   */
  #messagesOf(page: readonly LogRecord[]): readonly LogStreamEvent[] {
    const last = page.at(-1);
    if (last !== undefined) this.#nextIndex = last.index + 1;
    const permitted = page.flatMap((record) => this.#filter.view(record) ?? []);
    const visible =
      this.#request.knowsDeadlines === true
        ? permitted
        : permitted.flatMap((record) => recordWithoutDeadlines(record) ?? []);
    const isDue = visible.length > 0 || this.#deps.clock.nowMs() - this.#sentMs >= limits.streamProgressMs;
    return isDue ? [...visible.map((record) => ({ kind: "record", record }) as const), this.#progress()] : [];
  }

  #progress(): LogStreamEvent {
    return { kind: "progress", throughIndex: this.#nextIndex - 1, committedIndex: this.#deps.committedIndex() };
  }

  /**
   * Ends the subscription because the next entry was compacted. The last position is sent first, since the client may
   * not have been told of it.
   */
  async #sendEnd(firstIndex: LogIndex, isOpened: boolean): Promise<void> {
    const code = isOpened ? "lagged" : "index_not_available";
    const message = `entry ${this.#nextIndex} was compacted: the log of this node begins with ${firstIndex}`;
    const progress = isOpened ? [this.#progress()] : [];
    await this.#send([...progress, { kind: "ended", code, message, firstIndex }]);
  }

  async #send(messages: readonly LogStreamEvent[]): Promise<void> {
    const { stream, clock } = this.#deps;
    await writeFrames(messages.map(encodeLogStreamEvent), { stream, clock, isEnded: () => this.#hasLeft });
    this.#sentMs = clock.nowMs();
  }

  /** Resolves when an entry was applied, when the client has left, or when a progress notice is due. */
  #nextChange(): Promise<void> {
    const { feed, clock } = this.#deps;
    return new Promise((resolve) => {
      const stopWaiting = feed.wait(() => this.#wake());
      const cancel = clock.setTimer(limits.streamProgressMs, () => this.#wake());
      this.#wake = () => {
        this.#wake = () => {};
        stopWaiting();
        cancel();
        resolve();
      };
      if (this.#hasLeft) this.#wake();
    });
  }
}
