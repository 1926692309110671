import type { Revision } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { RecordedCall } from "../../observation/client-events.ts";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { TURN_COUNTER, TURN_PREFIX } from "../../workload/turn-writer.ts";
import { latin1 } from "../latin1.ts";
import type { AppliedHistory } from "../state/applied-history.ts";

/**
 * Checks that the writes of one connection to one key take effect in the order of their calls, and at most once,
 * whether or not their callers waited for them. An addition must return the counter value that it produced. The checker
 * reads the order from the values that the workload `TurnWriter` writes, so it does not trust the sequence numbers of
 * sessions.
 */
export class TurnOrder implements ClusterObserver {
  readonly name = "turn-order";
  readonly #history: AppliedHistory;
  /** The number of the latest write that took effect, for each key and connection. */
  readonly #latest = new Map<string, number>();
  #checked: Revision = 0;
  /** The number of changes whose order was checked. */
  orderedCount = 0;
  /** The number of calls that ended without a result. */
  failedCount = 0;

  constructor(history: AppliedHistory) {
    this.#history = history;
  }

  onApplied(): void {
    while (this.#checked < this.#history.revision) {
      this.#checked += 1;
      for (const { key, entry } of this.#history.changesAt(this.#checked)) {
        if (entry !== undefined && key.startsWith(TURN_PREFIX)) this.#checkOrder(key, latin1(entry.value));
      }
    }
  }

  onCall({ lane, outcome }: RecordedCall): void {
    if (!lane.includes("#")) return;
    if (outcome.kind !== "answered") this.failedCount += 1;
    if (outcome.kind !== "answered" || outcome.answer.kind !== "write") return;
    const { result } = outcome.answer;
    const added = result.kind === "transaction" ? result.results.find((item) => item.kind === "add") : undefined;
    if (added === undefined) return;
    // Every change of the counter adds one, so its version is its value.
    const { modRevision, version } = this.#history.versionOf(TURN_COUNTER, result.revision) ?? {};
    assert(
      modRevision === result.revision && version === added.number,
      `${lane} counted to ${added.number} at revision ${result.revision}, but addition ${version} has revision ${modRevision}`,
    );
  }

  #checkOrder(key: string, value: string): void {
    const [connection, number] = value.split("#");
    const place = `${key} ${connection}`;
    const latest = this.#latest.get(place) ?? 0;
    assert(
      Number(number) > latest,
      `${key} became ${value} at revision ${this.#checked}, after ${connection}#${latest}`,
    );
    this.#latest.set(place, Number(number));
    this.orderedCount += 1;
  }
}
