import type { KeyValueStore } from "@aspenjs/kv";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import type { AsJson, Codec, CoordinationOptions, JsonInput } from "@aspenjs/store-kit";
import { publicObject, sync, passThrough } from "@aspenjs/store-kit/internal";
import { acrossEpochs, Context, refusalOfOptions } from "@aspenjs/store-kit/internal/primitives";
import { createQueue } from "./create-queue.ts";
import type { Queue, QueueOptions } from "./queue.ts";
import { transact } from "./transactions/transact.ts";
import type { Transaction, TransactOptions } from "./transactions/transaction.ts";

/** The queues of one store. A client of Aspen has the same methods. */
export interface Queues extends AsyncDisposable {
  /** A queue of jobs that the codec converts. */
  queue<Job, Result = unknown, Input = never>(
    name: string,
    options: QueueOptions<Job, Input> & { readonly codec: Codec<Job, Input> },
  ): Queue<Job, Result, Input>;
  /** A queue of jobs that are stored as JSON. A handler gets a job as it comes back, so a `Date` is a string. */
  queue<Job = unknown, Result = unknown>(
    name: string,
    options?: QueueOptions<AsJson<Job>>,
  ): Queue<AsJson<Job>, Result, JsonInput<Job>>;
  /**
   * Changes keys and adds jobs in one transaction, and returns the function's result. If another client changes what the
   * function has read, it runs again, so it should have no other effects.
   */
  transact<Value>(run: (tx: Transaction) => Value | Promise<Value>, options?: TransactOptions): Promise<Value>;
  /** Stops the workers as closing the store's client would, so running handlers get time to finish. The store stays open. */
  close(): Promise<void>;
}

/** Puts job queues on any store. They share their jobs with the queues of a client that has the same store. */
export function createQueues(store: KeyValueStore, options?: CoordinationOptions): Queues {
  assertNoSurplus<typeof createQueues>("createQueues", 2, arguments);
  const context = new Context(store, options);
  const calls: Pick<Queues, "queue" | "transact"> = {
    queue: <Job, Result>(name: string, how?: QueueOptions<Job>) =>
      acrossEpochs(context, (current) => createQueue<Job, Result>(current, name, how)),
    transact: (run, how) => context.keyspace.delayClose(transact(context.current, run, how)),
  };
  const close = (...given: unknown[]): Promise<void> => refusalOfOptions("close", given) ?? context.close();
  return {
    ...publicObject({ queue: sync(2), transact: passThrough(2) }, calls, context.methodScope()),
    close,
    [Symbol.asyncDispose]: close,
  };
}
