import { isDeepStrictEqual } from "node:util";
import type { CommandResult } from "@aspenjs/kv";
import type { LogEntry, LogIndex, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { resultText, type AppliedHistory } from "./applied-history.ts";
import type { AppliedCommand } from "./shadow-state.ts";

/**
 * Checks that a write of a session takes effect once, although retries may add it to the log several times. A retry
 * must change nothing, and must return the first result or be refused.
 */
export class ExactlyOnce implements ClusterObserver {
  readonly name = "exactly-once";
  readonly #history: AppliedHistory;
  readonly #first = new Map<string, { readonly index: LogIndex; readonly outcome: CommandResult }>();
  #checked: LogIndex = 0;
  /** The number of retries of an already applied write that were found in the log. */
  retryCount = 0;

  constructor(history: AppliedHistory) {
    this.#history = history;
  }

  onApplied(_nodeId: NodeId, { index }: LogEntry): void {
    if (index <= this.#checked) return;
    this.#checked = index;
    for (const applied of this.#history.at(index)?.commands ?? []) this.#check(index, applied);
  }

  #check(index: LogIndex, applied: AppliedCommand): void {
    const { session, action } = applied.command;
    if (session === undefined || action.kind === "closeSession") return;
    const key = `${session.sessionId}.${session.sequence}`;
    const first = this.#first.get(key);
    if (first === undefined) {
      if (applied.outcome.kind === "written") this.#first.set(key, { index, outcome: applied.outcome });
      return;
    }
    this.retryCount += 1;
    assert(
      applied.revision === applied.revisionBefore,
      `write ${key} took effect at entry ${first.index} and again at entry ${index}`,
    );
    if (applied.outcome.kind !== "written" || isDeepStrictEqual(applied.outcome, first.outcome)) return;
    const [before, now] = [resultText(first.outcome), resultText(applied.outcome)];
    assert(false, `write ${key} returned ${before} at entry ${first.index} and ${now} at entry ${index}`);
  }
}
