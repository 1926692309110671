/**
 * Sends the steps of concurrent calls on single keys, such as additions to counters, in shared transactions.
 *
 * QB3  A round that has to wait has one key, so a key that is held up delays no other.
 *
 * A round must be answered before a later call on its keys is sent, because a refused round is sent again call by call. So
 * steps that alternate with other calls on their key are ordinary writes, which share their round trips.
 */
import type { OperationResult, TransactionCommand, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import { outsideContext, throwIfAborted } from "@aspenjs/runtime/internal";
import type { Turn } from "../order/turn.ts";
import type { Context } from "./context.ts";
import { TransactionBatch, unbounded } from "./transaction-batch.ts";
import { transaction } from "./transactions.ts";

/** A round of several keys takes this many calls, which fit into one transaction. */
const SHARED_CALLS_MAX = 256;
/** After this many ordinary writes in a row on a key, with no other call between them, rounds pay off again. */
const STREAK_MAX = 16;

interface KeyBatch {
  readonly batch: TransactionBatch;
  readonly turn: Turn;
  /** The round's keys, with the prefix of their namespace. The value is `true` if the round changes that key. */
  readonly keys: Map<string, boolean>;
  readonly callsMax: number;
}

/** Counts the unanswered calls on one key that were sent as separate writes instead of in a shared transaction. */
interface Singles {
  count: number;
  changeCount: number;
  /** `streak` counts the latest writes with no other call between them. `position` is the client's number for the last. */
  streak: number;
  position: number | undefined;
}

/** Applies steps on one key together, in their place among all calls of the client on that key. */
export async function writeInOrder(
  context: Context,
  key: string,
  steps: readonly TransactionOperation[],
  signal?: AbortSignal,
): Promise<readonly OperationResult[]> {
  throwIfAborted(signal);
  throwIfAborted(context.closing);
  return (await context.state.get(KeyBatches).write(key, transaction(steps), signal)).results;
}

/** Whether `writeInOrder` is about to change the key. */
export function isChanging(context: Context, key: string): boolean {
  return context.state.get(KeyBatches).isChanging(key);
}

class KeyBatches {
  readonly #context: Context;
  /** The latest unfinished round of each key. */
  readonly #latest = new Map<string, KeyBatch>();
  readonly #singles = new Map<string, Singles>();
  /** The round that collects the keys on which no other call is unfinished. */
  #shared: KeyBatch | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  isChanging(ownKey: string): boolean {
    const key = this.#context.keyspace.prefix + ownKey;
    return this.#latest.get(key)?.keys.get(key) === true || (this.#singles.get(key)?.changeCount ?? 0) > 0;
  }

  write(ownKey: string, command: TransactionCommand, signal: AbortSignal | undefined): Promise<TransactionResult> {
    const key = this.#context.keyspace.prefix + ownKey;
    const isChange = command.success[0]?.kind !== "get";
    const chosen = this.#batchFor(key);
    if (chosen === undefined) return this.#context.delayClose(() => this.#writeSingle(key, command, isChange, signal));
    if (!chosen.keys.has(key)) {
      chosen.turn.extend(key);
      this.#latest.set(key, chosen);
    }
    chosen.keys.set(key, isChange || chosen.keys.get(key) === true);
    return chosen.batch.add(command, signal);
  }

  #batchFor(key: string): KeyBatch | undefined {
    const { pipeline } = this.#context.keyspace;
    const latest = this.#latest.get(key);
    if (latest?.turn.isFollowed(key) === false) return hasRoom(latest) ? latest : this.#open(Infinity);
    const position = pipeline.latestOn(key);
    if (position === undefined) {
      return this.#shared && hasRoom(this.#shared) ? this.#shared : (this.#shared = this.#open(SHARED_CALLS_MAX));
    }
    const singles = this.#singles.get(key);
    if (singles !== undefined && singles.position !== position) singles.streak = 0;
    return pipeline.keepsOrder && (singles?.streak ?? 0) < STREAK_MAX ? undefined : this.#open(Infinity);
  }

  async #writeSingle(
    key: string,
    command: TransactionCommand,
    isChange: boolean,
    signal: AbortSignal | undefined,
  ): Promise<TransactionResult> {
    const { store, keyspace } = this.#context;
    const written = store.write(command, unbounded(signal));
    const singles = this.#singles.get(key) ?? { count: 0, changeCount: 0, streak: 0, position: undefined };
    this.#singles.set(key, singles);
    singles.count += 1;
    singles.changeCount += Number(isChange);
    singles.streak += 1;
    singles.position = keyspace.pipeline.latestOn(key);
    try {
      return await written;
    } finally {
      singles.count -= 1;
      singles.changeCount -= Number(isChange);
      if (singles.count === 0) this.#singles.delete(key);
    }
  }

  #open(callsMax: number): KeyBatch {
    const { keyspace, retryClock, store } = this.#context;
    const { turn, part, reached } = keyspace.pipeline.openTurn();
    const opened: KeyBatch = { batch: new TransactionBatch(), turn, keys: new Map(), callsMax };
    const send = async (): Promise<void> => {
      // The batch waits before it is sent, so that callers that have just got their results can add their next calls.
      const tick = (): Promise<void> => new Promise((resolve) => retryClock.defer(resolve));
      await tick();
      try {
        if (turn.blocker() !== undefined) await reached().then(tick);
        await opened.batch.send(store, part);
      } catch (error) {
        opened.batch.reject(error);
      }
      this.#end(opened);
    };
    void outsideContext(() => this.#context.delayClose(send));
    return opened;
  }

  #end(ended: KeyBatch): void {
    ended.turn.release();
    for (const key of ended.keys.keys()) if (this.#latest.get(key) === ended) this.#latest.delete(key);
  }
}

function hasRoom({ batch, callsMax }: KeyBatch): boolean {
  return batch.isOpen && batch.callCount < callsMax;
}
