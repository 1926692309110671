import { loadOnDemand } from "#platform/on-demand";
import type { KeyValueStore } from "@aspenjs/kv";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import type { Queue, QueueOptions, Transaction, TransactOptions } from "@aspenjs/queue";
import { createQueue, loadQueueCode, transact } from "@aspenjs/queue/client/internal";
import {
  createNamespace,
  type AsJson,
  type Codec,
  type CoordinationOptions,
  type JsonInput,
  type Namespace,
  type RateLimitOptions,
  type WaitOptions,
} from "@aspenjs/store-kit";
import { publicObject, sync } from "@aspenjs/store-kit/internal";
import { acrossEpochs, Context, refusalOfOptions } from "@aspenjs/store-kit/internal/primitives";
import { type Barrier, barrier, type BarrierOptions } from "./locks/barrier.ts";
import type { Claimants } from "./locks/claimants.ts";
import { election, type Election } from "./locks/election.ts";
import type { Hold } from "./locks/lock-handle.ts";
import { inspectLock, lock, type LockOptions, tryLock, withLock } from "./locks/lock.ts";
import { semaphore, type Semaphore, type SemaphoreOptions } from "./locks/semaphore.ts";
import { type Partitions, partitions, type PartitionsOptions } from "./members/partitions.ts";
import { type Service, service } from "./members/service.ts";
import {
  type Counter,
  type CounterOptions,
  createCounter,
  createSequence,
  type Sequence,
  type SequenceOptions,
} from "./numbers/counter.ts";
import { createRateLimit, type RateLimit } from "./numbers/rate-limit.ts";
import {
  BARRIER_METHODS,
  COUNTER_METHODS,
  ELECTION_METHODS,
  PARTITIONS_METHODS,
  PRIMITIVES_METHODS,
  RATE_LIMIT_METHODS,
  SEMAPHORE_METHODS,
  SEQUENCE_METHODS,
  SERVICE_METHODS,
} from "./primitive-methods.ts";
import { createTopic, type Topic, type TopicOptions } from "./topics/topic.ts";
import { WeakValues } from "./weak-values.ts";

/**
 * Locks, queues and the other primitives. They are methods of every client, and of the result of {@link coordinate}.
 */
export interface Primitives {
  /**
   * Waits for the lock, in the order of arrival. Locks are not reentrant: a second call waits for the first.
   * @example
   * await using hold = await aspen.lock("invoices");
   */
  lock(name: string, options?: LockOptions): Promise<Hold>;
  /** Takes the lock if that needs no wait. `undefined` means that it is busy; an outage rejects. */
  tryLock(name: string, options?: LockOptions): Promise<Hold | undefined>;
  /**
   * Runs the callback with the lock, and releases the lock when the callback has ended. Rejects with the callback's
   * error, or else with the reason of `hold.signal` if the lock was lost before its release.
   */
  withLock<Value>(name: string, work: (hold: Hold) => Value): Promise<Awaited<Value>>;
  withLock<Value>(name: string, options: LockOptions | undefined, work: (hold: Hold) => Value): Promise<Awaited<Value>>;
  /** Lists the callers that hold the lock and those that wait for it. */
  inspectLock(name: string, options?: WaitOptions): Promise<Claimants>;
  /** A semaphore with `limit` permits. */
  semaphore(name: string, options: SemaphoreOptions): Semaphore;
  /** An election of one leader. Each candidate gives a value, such as its address. */
  election<Value = unknown>(name: string): Election<AsJson<Value>, JsonInput<Value>>;
  /** A barrier at which `parties` callers wait for each other. */
  barrier(name: string, options: BarrierOptions): Barrier;
  /** The registry of a service's live instances. */
  service<Value = unknown>(name: string): Service<AsJson<Value>, JsonInput<Value>>;
  /** `count` partitions of work, which the live members share. */
  partitions(name: string, options: PartitionsOptions): Partitions;
  /** An integer that many clients change at once. */
  counter(name: string, options?: CounterOptions): Counter;
  // This overload lets `names.map(aspen.counter)` pass the type check, although `map` also passes an index.
  counter(name: string): Counter;
  /** A source of unique numbers. */
  sequence(name: string, options?: SequenceOptions): Sequence;
  /** A limit on the rate of calls, shared by all clients. */
  rateLimit(name: string, options: RateLimitOptions): RateLimit;
  /** Publish and subscribe, with messages that the codec converts. */
  topic<Message, Input = never>(name: string, options: Required<TopicOptions<Message, Input>>): Topic<Message, Input>;
  /** Publish and subscribe, with messages as JSON. */
  topic<Message = unknown>(
    name: string,
    options?: TopicOptions<AsJson<Message>>,
  ): Topic<AsJson<Message>, JsonInput<Message>>;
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
   * Runs the function as a strictly serializable transaction, and returns its result. If another client changes what it
   * has read, it runs again, so it should have no other effects. It never runs again after an unknown outcome.
   * @example
   * await aspen.transact(async (tx) => tx.put("copy", (await tx.get("original")) ?? ""));
   */
  transact<Value>(run: (tx: Transaction) => Value | Promise<Value>, options?: TransactOptions): Promise<Value>;
}

/** A namespace of a client. Its primitives have their keys inside it, and share the client's lease. */
export interface ClientNamespace extends Namespace, Primitives {
  namespace(name: string): ClientNamespace;
}

/** The primitives on one store, with one lease that is granted when it is first needed. */
export interface Coordination extends Primitives, AsyncDisposable {
  /**
   * Stops everything that waits or works, and revokes the lease, which releases all that is held. It lets running job
   * handlers finish as the client does, then waits up to two seconds for callbacks and two for the cluster, and never fails. Closing the store's client does the same.
   */
  close(): Promise<void>;
}

/**
 * The primitives on any store or namespace, with settings of their own.
 * @example
 * await using billing = coordinate(client.namespace("billing"), { ttlMs: 5_000 });
 * @throws AspenError `invalid_request`
 */
export function coordinate(store: KeyValueStore, options?: CoordinationOptions): Coordination {
  assertNoSurplus<typeof coordinate>("coordinate", 2, arguments);
  const context = new Context(store, options);
  const close = (...given: unknown[]): Promise<void> => refusalOfOptions("close", given) ?? context.close();
  return { ...primitivesOf(context), close, [Symbol.asyncDispose]: close };
}

/** Returns the primitives as methods for a client. They need no `close`, because they end when the client closes. */
export function clientPrimitives(store: KeyValueStore): Primitives & Pick<ClientNamespace, "namespace"> {
  // A page downloads the on-demand scripts now, because a deploy may remove them from the server while the page is open.
  // If a download fails, the first call that needs the script tries again and reports the error.
  for (const load of [loadOnDemand, loadQueueCode]) load().catch(() => {});
  const context = new Context(store);
  const primitives = primitivesOf(context);
  let contexts: WeakValues<Context> | undefined;
  const extend = (namespace: Namespace): ClientNamespace => {
    const nested = namespace.namespace.bind(namespace);
    const methods = namespace as unknown as Record<string, unknown>;
    let own: Primitives | undefined;
    for (const name of Object.keys(primitives) as (keyof Primitives)[]) {
      // The namespace's context and primitives are created at the first call, because most namespaces only hold keys.
      methods[name] = function (this: unknown, ...given: unknown[]): unknown {
        contexts ??= new WeakValues();
        own ??= primitivesOf(contexts.get(namespace.prefix, () => new Context(namespace, {}, context.current)));
        return Reflect.apply(own[name], this, given) as unknown;
      };
    }
    namespace.namespace = (...given) => extend(nested(...given));
    return namespace as ClientNamespace;
  };
  const namespace = (name: string): ClientNamespace => extend(createNamespace(store, name));
  return Object.assign(publicObject({ namespace: sync(1) }, { namespace }), primitives);
}

function primitivesOf(context: Context): Primitives {
  const lasting = <Given extends unknown[], Made extends object>(
    create: (context: Context, ...given: Given) => Made,
    ...given: Given
  ): Made => acrossEpochs(context, (current) => create(current, ...given));
  const primitives: Primitives = {
    lock: (name, options) => lock(context.current, name, options),
    tryLock: (name, options) => tryLock(context.current, name, options),
    withLock: <Value>(name: string, options?: LockOptions | ((hold: Hold) => Value), work?: (hold: Hold) => Value) =>
      withLock(context.current, name, options, work),
    inspectLock: (name, options) => inspectLock(context.current, name, options),
    semaphore: (name, options) =>
      publicObject(SEMAPHORE_METHODS, lasting(semaphore, name, options), context.methodScope("semaphore")),
    election: <Value>(name: string) =>
      publicObject(ELECTION_METHODS, lasting(election<AsJson<Value>>, name), context.methodScope("election")),
    barrier: (name, options) =>
      publicObject(BARRIER_METHODS, lasting(barrier, name, options), context.methodScope("barrier")),
    service: <Value>(name: string) =>
      publicObject(SERVICE_METHODS, lasting(service<Value>, name), context.methodScope("service")),
    partitions: (name, options) =>
      publicObject(PARTITIONS_METHODS, lasting(partitions, name, options), context.methodScope("partitions")),
    counter(name: string, options?: CounterOptions | number) {
      // A number in place of the options is the index that `Array.map` passes.
      const counter = lasting(createCounter, name, typeof options === "number" ? undefined : options);
      return publicObject(COUNTER_METHODS, counter, context.methodScope("counter"));
    },
    sequence: (name, options) =>
      publicObject(SEQUENCE_METHODS, lasting(createSequence, name, options), context.methodScope("sequence")),
    rateLimit: (name, options) =>
      publicObject(RATE_LIMIT_METHODS, lasting(createRateLimit, name, options), context.methodScope("rateLimit")),
    topic: <Message>(name: string, options?: TopicOptions<Message>) => lasting(createTopic, name, options),
    queue: <Job, Result>(name: string, options?: QueueOptions<Job>) => lasting(createQueue<Job, Result>, name, options),
    transact: (run, options) => context.keyspace.delayClose(transact(context.current, run, options)),
  };
  return publicObject(PRIMITIVES_METHODS, primitives, context.methodScope());
}
