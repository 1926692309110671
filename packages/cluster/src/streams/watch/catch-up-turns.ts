import { AspenError, type Clock } from "@aspenjs/api";
import { limits } from "../../limits.ts";
import type { WatchHub, Watcher } from "./watch-hub.ts";

/** On a crowded node, the pause after a turn is this many times as long as the turn. */
const PAUSE_SHARE = 4;
const PAUSE_MS_MAX = 500;

/** The watchers of one stream that have to read the history. */
export interface HistoryReader {
  readonly behind: ReadonlySet<Watcher>;
  /** Its turn is over. Watchers that are still behind need another one. */
  readonly onRead: (error?: AspenError) => void;
}

/**
 * Lets streams read the history together, one page in a turn. When a node fails, thousands of its clients need the same
 * revisions at another one, and each of them would otherwise look through all of these.
 */
export class CatchUpTurns {
  readonly #hub: Pick<WatchHub, "catchUp" | "offered">;
  readonly #clock: Pick<Clock, "nowMs" | "defer" | "setTimer">;
  readonly #isCrowded: () => boolean;
  readonly #waiting: HistoryReader[] = [];
  #isRunning = false;

  constructor(
    hub: Pick<WatchHub, "catchUp" | "offered">,
    clock: Pick<Clock, "nowMs" | "defer" | "setTimer">,
    isCrowded: () => boolean,
  ) {
    this.#hub = hub;
    this.#clock = clock;
    this.#isCrowded = isCrowded;
  }

  /** On a crowded node the first stream waits a moment for others. */
  add(reader: HistoryReader): void {
    this.#waiting.push(reader);
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#planTurn(limits.watchCatchUpBatchMs);
  }

  #planTurn(crowdedDelayMs: number): void {
    if (this.#isCrowded()) this.#clock.setTimer(crowdedDelayMs, this.#turn);
    else this.#clock.defer(this.#turn);
  }

  /** The stream that has waited longest chooses the page, so one that is far behind does not hold up the others. */
  readonly #turn = (): void => {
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
    // The others may not need the page that has failed.
    for (const reader of others) reader.onRead(first === undefined ? failure : undefined);
    first?.onRead(failure);
    // Streams that arrive one by one would otherwise keep the node busy with the same pages, while leases wait.
    this.#planTurn(Math.min(PAUSE_MS_MAX, (this.#clock.nowMs() - startMs) * PAUSE_SHARE));
  };
}
