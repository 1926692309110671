import type { KeyValueEntry, ReadConsistency } from "@aspenjs/kv";
import type { CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";

/**
 * Turns the deadlines of keys, which are log times, into dates by the cluster's clocks. It measures the difference
 * once, so keys with the same deadline get the same date.
 */
export class DeadlineDates {
  readonly #store: CheckedStore;
  readonly #consistency: ReadConsistency;
  #offsetMs: number | undefined;

  constructor(store: CheckedStore, consistency: ReadConsistency) {
    this.#store = store;
    this.#consistency = consistency;
  }

  /** Returns when the key expires, in milliseconds since 1970, or `undefined` if it has no time to live. */
  async of({ key, expiry }: Pick<KeyValueEntry, "key" | "expiry">): Promise<number | undefined> {
    return expiry && Math.round(expiry.deadlineMs + (this.#offsetMs ??= await this.#measureOffsetMs(key)));
  }

  /**
   * Returns the cluster's date, which only the leader knows. An export that is `stale`, or that `--endpoint` ties to a
   * follower, must work without the leader, so it uses the local clock.
   */
  async nowMs(): Promise<number> {
    try {
      return (this.#consistency === "stale" ? undefined : await this.#store.clusterTime?.()) ?? Date.now();
    } catch (error) {
      if (!AspenError.isCode(error, "not_leader")) throw error;
      return Date.now();
    }
  }

  /** Reads a key for the current log time, because all pages of an export have the log time of the first. */
  async #measureOffsetMs(key: string): Promise<number> {
    // The client keeps the cluster's date for a second, so after this call the second one needs no request.
    await this.nowMs();
    const request = { key, consistency: this.#consistency, omitLargeValues: true };
    const { logTimeMs, lagMs = 0 } = await this.#store.get(request);
    assert(logTimeMs !== undefined, "a store that returns deadlines labels its reads with the log time");
    return (await this.nowMs()) - (logTimeMs + lagMs);
  }
}
