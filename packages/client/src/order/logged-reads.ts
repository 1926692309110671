/**
 * Sends a read that stands between two writes as a transaction that changes nothing (CO5 in SPEC.md). The state machine
 * then orders all three, so they share a batch. An ordinary read would cost the later write two round trips.
 */
import {
  AspenError,
  limits as apiLimits,
  type Clock,
  type OperationResult,
  type ReadLabel,
  type TransactionOperation,
} from "@aspenjs/api";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { CallDriver } from "../calls/call-driver.ts";
import type { WriteSession } from "../writes/write-session.ts";
import type { Reach } from "./reach.ts";
import type { Turn } from "./turn.ts";

export type KeyRead = RequestByKind["get" | "getMulti" | "scan"];

/** A logged read is labelled with a log index that the client has seen at most this long ago. */
const INDEX_AGE_MS_MAX = 1_000;

export class LoggedReads {
  readonly #driver: CallDriver;
  readonly #session: WriteSession;
  readonly #clock: Clock;
  /**
   * The highest log index in the answer to a read. A transaction does not report its own index, and an earlier one is
   * safe for a program that follows the log from there.
   */
  #appliedIndex = 0;
  /** The keys whose logged reads were answered in this turn of the event loop. */
  readonly #busyKeys = new Set<string | undefined>();
  #index: { readonly askedMs: number } | Promise<void> = { askedMs: -Infinity };

  constructor(driver: CallDriver, session: WriteSession, clock: Clock) {
    this.#driver = driver;
    this.#session = session;
    this.#clock = clock;
  }

  /** Notes the answer to a read, so that no later read is labelled with a lower index. */
  note({ appliedIndex }: ReadLabel): void {
    if (appliedIndex > this.#appliedIndex) this.#appliedIndex = appliedIndex;
  }

  /**
   * Returns `undefined` if the read cannot be a transaction. The promise resolves without an answer if the cluster has
   * refused the transaction, as under a ticket that may only read. The turn is then reached, and still holds.
   */
  send(read: KeyRead, turn: Turn, isWanted: () => boolean): Promise<{ readonly answer?: unknown }> | undefined {
    const steps = stepsOf(read, turn);
    return steps && this.#send(read, steps, turn, isWanted);
  }

  /** Whether callers that read and write this key are making their next calls just now. */
  isBusy({ keys }: Reach): boolean {
    return this.#busyKeys.size > 0 && this.#busyKeys.has(keys[0]);
  }

  /** Stops repeating the transaction of a turn, if it has one. */
  abandon({ call }: Turn): void {
    if (call?.isEnded === false) call.fail(new AspenError("timeout", "no call waits for this read any more"));
  }

  async #send(
    read: KeyRead,
    success: TransactionOperation[],
    turn: Turn,
    isWanted: () => boolean,
  ): Promise<{ readonly answer?: unknown }> {
    try {
      const asking = this.#askForIndex(read);
      if (asking !== undefined) await asking;
      if (!isWanted()) return {};
      const label = { consistency: read.consistency, appliedIndex: this.#appliedIndex };
      const result = await this.#session.read({ kind: "transaction", compares: [], success, failure: [] }, turn);
      assert(result.kind === "transaction", "a command has a result of its kind");
      if (this.#busyKeys.size === 0) this.#clock.defer(() => this.#busyKeys.clear());
      for (const key of turn.reach.keys) this.#busyKeys.add(key);
      return { answer: { ...label, revision: result.revision, ...contentOf(read, result.results) } };
    } catch (error) {
      // If the transaction may have been applied, so may the later writes, which an ordinary read would see.
      if (!(error instanceof AspenError) || turn.call?.policy.mayHaveTakenEffect === true) throw error;
      await turn.reached();
      return {};
    }
  }

  /** Makes an ordinary read for its log index, unless that was done lately. */
  #askForIndex(read: KeyRead): Promise<void> | undefined {
    const known = this.#index;
    if (!("askedMs" in known)) return known;
    const askedMs = this.#clock.nowMs();
    if (askedMs - known.askedMs < INDEX_AGE_MS_MAX) return undefined;
    this.#index = this.#driver.call({ ...read, consistency: "stale" }, { isInternal: true }).then(
      (label) => {
        this.note(label);
        this.#index = { askedMs };
      },
      (error: unknown) => {
        this.#index = known;
        throw error;
      },
    );
    return this.#index;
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
