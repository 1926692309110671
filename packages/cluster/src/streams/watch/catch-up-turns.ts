import { AspenError, type Clock } from "@aspenjs/api";
import { limits } from "../../limits.ts";
import type { WatchHub, Watcher } from "./watch-hub.ts";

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
  readonly #hub: Pick<WatchHub, "catchUp">;
  readonly #clock: Pick<Clock, "defer" | "setTimer">;
  readonly #isCrowded: () => boolean;
  readonly #waiting: HistoryReader[] = [];
  #isTurnDue = false;

  constructor(hub: Pick<WatchHub, "catchUp">, clock: Pick<Clock, "defer" | "setTimer">, isCrowded: () => boolean) {
    this.#hub = hub;
    this.#clock = clock;
    this.#isCrowded = isCrowded;
  }

  add(reader: HistoryReader): void {
    this.#waiting.push(reader);
    this.#planTurn();
  }

  #planTurn(): void {
    if (this.#isTurnDue || this.#waiting.length === 0) return;
    this.#isTurnDue = true;
    if (this.#isCrowded()) this.#clock.setTimer(limits.watchCatchUpBatchMs, this.#turn);
    else this.#clock.defer(this.#turn);
  }

  /** The stream that has waited longest chooses the page, so one that is far behind does not hold up the others. */
  readonly #turn = (): void => {
    this.#isTurnDue = false;
    const readers = this.#waiting.splice(0, limits.watchStreamsPerTurn);
    const [first = [], ...others] = readers.map(({ behind }) => [...behind]);
    let failure: AspenError | undefined;
    try {
      this.#hub.catchUp(first, others.flat());
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      failure = error;
    }
    // The first one queues behind the others.
    for (const reader of [...readers.slice(1), ...readers.slice(0, 1)]) reader.onRead(failure);
    this.#planTurn();
  };
}
