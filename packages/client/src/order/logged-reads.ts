/**
 * Sends a read that stands between two writes as a transaction that changes nothing (CO5 in SPEC.md). The state machine
 * then orders all three, so they share a batch. An ordinary read would cost the later write two round trips.
 *
 * Only reads whose callers want nothing but values go this way, because a state in the middle of a batch has no log index.
 */
import {
  AspenError,
  limits as apiLimits,
  type Clock,
  type OperationResult,
  type TransactionOperation,
} from "@aspenjs/api";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { WriteSession } from "../writes/write-session.ts";
import type { Reach } from "./reach.ts";
import type { Turn } from "./turn.ts";

export type KeyRead = RequestByKind["get" | "getMulti" | "scan"];

export class LoggedReads {
  readonly #session: WriteSession;
  readonly #clock: Clock;
  /** The keys whose logged reads were answered in this turn of the event loop. */
  readonly #busyKeys = new Set<string | undefined>();

  constructor(session: WriteSession, clock: Clock) {
    this.#session = session;
    this.#clock = clock;
  }

  /**
   * Returns `undefined` if the read cannot be a transaction. The promise resolves without an answer if the cluster has
   * refused the transaction, as under a ticket that may only read. The turn is then reached, and still holds.
   */
  send(read: KeyRead, turn: Turn): Promise<{ readonly answer?: unknown }> | undefined {
    const steps = stepsOf(read, turn);
    return steps && this.#send(read, steps, turn);
  }

  /** Whether callers that read and write this key are making their next calls just now. */
  isBusy({ keys }: Reach): boolean {
    return this.#busyKeys.size > 0 && this.#busyKeys.has(keys[0]);
  }

  /** Stops repeating the transaction of a turn, if it has one. */
  abandon({ call }: Turn): void {
    if (call?.isEnded === false) call.fail(new AspenError("timeout", "no call waits for this read any more"));
  }

  async #send(read: KeyRead, success: TransactionOperation[], turn: Turn): Promise<{ readonly answer?: unknown }> {
    try {
      const result = await this.#session.read({ kind: "transaction", compares: [], success, failure: [] }, turn);
      assert(result.kind === "transaction", "a command has a result of its kind");
      if (this.#busyKeys.size === 0) this.#clock.defer(() => this.#busyKeys.clear());
      for (const key of turn.reach.keys) this.#busyKeys.add(key);
      const label = { consistency: read.consistency, appliedIndex: 0, revision: result.revision };
      return { answer: { ...label, ...contentOf(read, result.results) } };
    } catch (error) {
      // If the transaction may have been applied, so may the later writes, which an ordinary read would see.
      if (!(error instanceof AspenError) || turn.call?.policy.mayHaveTakenEffect === true) throw error;
      await turn.reached();
      return {};
    }
  }
}

/** Only a read whose result is sure to fit may be a transaction, because the later writes do not wait for its outcome. */
function stepsOf(read: KeyRead, { reach: { keys } }: Turn): TransactionOperation[] | undefined {
  if (read.kind !== "scan") {
    const fits = keys.length * apiLimits.valueBytesMax < apiLimits.scanPageBytesMax;
    return fits ? keys.map((key) => ({ kind: "get", key })) : undefined;
  }
  const { range, limit, keysOnly, continuation } = read;
  if (continuation !== undefined || (limit > 0 && keys.length === 0)) return undefined;
  return [{ kind: "scan", range, limit: Math.min(limit, 1), keysOnly }];
}

function contentOf(read: KeyRead, results: readonly OperationResult[]): object {
  const [first] = results;
  if (first?.kind === "scan") return { entries: first.entries, count: first.count, isTruncated: false };
  const entries = results.map((result) => {
    assert(result.kind === "get", "a step has a result of its kind");
    return result.entry;
  });
  return read.kind === "get" ? { entry: entries[0] } : { entries };
}
