/**
 * Chooses the `TransactionBatch` for each call on a single key, such as an addition to a counter, and sends each batch
 * at its place in the order of the client's calls.
 *
 * A call joins the latest batch of its key if no other call on that key has been made since. Keys without any pending
 * call share one batch. For example, 100 concurrent additions to 10 idle counters take one transaction.
 *
 * A later call on a batch's key must wait for the batch's response, because a rejected batch is sent again call by
 * call. Batching would therefore slow down additions that alternate with other calls on their key. Such additions are
 * sent as separate writes, which the client pipelines.
 *
 * QB3  A batch that has to wait for an earlier call contains only one key, so a blocked key delays no other key.
 */
import type { OperationResult, TransactionCommand, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import { outsideContext, throwIfAborted } from "@aspenjs/runtime/internal";
import type { QueuePlace } from "../order/queue-place.ts";
import type { Context } from "./context.ts";
import { TransactionBatch, unbounded } from "./transaction-batch.ts";
import { transaction } from "./transactions.ts";

/** The most calls in a batch of several keys. This many calls fit into one transaction. */
const SHARED_CALLS_MAX = 256;
/** After this many separate writes of a key in a row, with no other call between them, batching resumes. */
const STREAK_MAX = 16;

interface KeyBatch {
  readonly batch: TransactionBatch;
  readonly place: QueuePlace;
  /** The batch's keys, with the prefix of their namespace. The value is `true` if the batch changes that key. */
  readonly keys: Map<string, boolean>;
  readonly callsMax: number;
}

/** Counts the pending calls on one key that were sent as separate writes instead of in a batch. */
interface Singles {
  count: number;
  changeCount: number;
  /**
   * `streak` counts the latest writes with no other call between them. `position` is the place of the last write in the
   * order of the client's calls.
   */
  streak: number;
  position: number | undefined;
}

/** Applies the steps atomically, after the client's earlier calls on the key and before its later calls on the key. */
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

/** Whether a pending call of `writeInOrder` changes the key. */
export function isChanging(context: Context, key: string): boolean {
  return context.state.get(KeyBatches).isChanging(key);
}

class KeyBatches {
  readonly #context: Context;
  /** The latest pending batch of each key. */
  readonly #latest = new Map<string, KeyBatch>();
  readonly #singles = new Map<string, Singles>();
  /** The batch that collects the calls on keys without any other pending call. */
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
    if (chosen === undefined) {
      return this.#context.keepLeaseDuring(() => this.#writeSingle(key, command, isChange, signal));
    }
    if (!chosen.keys.has(key)) {
      chosen.place.extend(key);
      this.#latest.set(key, chosen);
    }
    chosen.keys.set(key, isChange || chosen.keys.get(key) === true);
    return chosen.batch.add(command, signal);
  }

  #batchFor(key: string): KeyBatch | undefined {
    const { pipeline } = this.#context.keyspace;
    const latest = this.#latest.get(key);
    if (latest?.place.isFollowed(key) === false) return hasRoom(latest) ? latest : this.#open(Infinity);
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
    const { place, subOptions, reached } = keyspace.pipeline.reservePlace();
    const opened: KeyBatch = { batch: new TransactionBatch(), place, keys: new Map(), callsMax };
    const send = async (): Promise<void> => {
      // Wait one tick of the event loop, so that callers that have just received their results can add their next
      // calls.
      const tick = (): Promise<void> => new Promise((resolve) => retryClock.defer(resolve));
      await tick();
      try {
        if (place.blocker() !== undefined) await reached().then(tick);
        await opened.batch.send(store, subOptions);
      } catch (error) {
        opened.batch.reject(error);
      }
      this.#end(opened);
    };
    void outsideContext(() => this.#context.keepLeaseDuring(send));
    return opened;
  }

  #end(ended: KeyBatch): void {
    ended.place.release();
    for (const key of ended.keys.keys()) if (this.#latest.get(key) === ended) this.#latest.delete(key);
  }
}

function hasRoom({ batch, callsMax }: KeyBatch): boolean {
  return batch.isOpen && batch.callCount < callsMax;
}
