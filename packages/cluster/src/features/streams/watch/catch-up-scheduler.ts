import { AspenError, type Clock } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";
import type { WatchHub, Watcher } from "./watch-hub.ts";

/**
 * On a node with many watch streams, the pause after reading a page of history is this many times as long as the
 * reading took.
 */
const PAUSE_SHARE = 4;
const PAUSE_MS_MAX = 500;

/** The watchers of one stream that have to read the history. */
export interface HistoryReader {
  readonly behind: ReadonlySet<Watcher>;
  /** Called after a page of history was read for the stream. If watchers are still behind, it must queue again. */
  readonly onRead: (error?: AspenError) => void;
}

/**
 * Reads the history for many watch streams together, one page at a time. When a node fails, thousands of its clients
 * need the same revisions at another node, and each stream would otherwise read them separately.
 */
export class CatchUpScheduler {
  readonly #hub: Pick<WatchHub, "catchUp" | "offered">;
  readonly #clock: Pick<Clock, "nowMs" | "defer" | "setTimer">;
  readonly #hasManyClients: () => boolean;
  readonly #waiting: HistoryReader[] = [];
  #isRunning = false;

  constructor(
    hub: Pick<WatchHub, "catchUp" | "offered">,
    clock: Pick<Clock, "nowMs" | "defer" | "setTimer">,
    hasManyClients: () => boolean,
  ) {
    this.#hub = hub;
    this.#clock = clock;
    this.#hasManyClients = hasManyClients;
  }

  /**
   * Queues a stream for reading the history. On a node with many streams, the first one waits a moment, so that others
   * can share its read.
   */
  add(reader: HistoryReader): void {
    this.#waiting.push(reader);
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#scheduleRead(limits.watchCatchUpBatchMs);
  }

  #scheduleRead(busyDelayMs: number): void {
    if (this.#hasManyClients()) this.#clock.setTimer(busyDelayMs, this.#readPage);
    else this.#clock.defer(this.#readPage);
  }

  /**
   * Reads one page of history for the waiting streams. The stream that has waited longest chooses the page, so one that
   * is far behind does not hold up the others.
   */
  readonly #readPage = (): void => {
    const readers = this.#waiting.splice(0, limits.watchCatchUpStreamsMax);
    this.#isRunning = readers.length > 0;
    if (!this.#isRunning) return;
    const startMs = this.#clock.nowMs();
    const { offered } = this.#hub;
    const first = readers.find(({ behind }) => [...behind].some(({ nextRevision }) => nextRevision <= offered));
    const others = readers.filter((reader) => reader !== first);
    let failure: AspenError | undefined;
    try {
      this.#hub.catchUp(
        [...(first?.behind ?? [])],
        others.flatMap(({ behind }) => [...behind]),
      );
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      failure = error;
    }
    // Only the stream that chose the page gets its error, because the others may not need that page.
    for (const reader of others) reader.onRead(first === undefined ? failure : undefined);
    first?.onRead(failure);
    // Pause before the next page. Streams that arrive one by one would otherwise keep the node busy with the same
    // pages, while keep-alives of leases wait.
    this.#scheduleRead(Math.min(PAUSE_MS_MAX, (this.#clock.nowMs() - startMs) * PAUSE_SHARE));
  };
}
