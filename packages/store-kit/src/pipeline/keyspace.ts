/**
 * A keyspace is a key prefix together with the store, pipeline and environment of a client. Views, primitives, queues
 * and adapters make their calls through a keyspace. The store of a client and its namespaces carry their keyspaces, and
 * `keyspaceOf` creates a keyspace for any other store.
 */
import type { KeyValueStore, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import { mapCommand, mapResult } from "@aspenjs/kv/internal";
import { WrapperEnvironment, type StoreEnvironment } from "../environment/environment.ts";
import { NamespaceKeys } from "../namespaces/namespace-keys.ts";
import { PrefixedStore } from "../namespaces/prefixed-store.ts";
import type { Call, CallBody } from "./call.ts";
import { LazyState } from "./lazy-state.ts";
import { pinnedStore } from "./pinned-store.ts";
import { PlainPipeline, type Pipeline } from "./pipeline.ts";

/**
 * The symbol is registered, because a program may have several copies of this package. Raise its number when a member of
 * `Keyspace`, `Pipeline` or `Call` changes. A copy with another number then treats the store like a user's own, and calls
 * only its public methods.
 */
const KEYSPACE = Symbol.for("@aspenjs/store-kit/keyspace/2");

interface Carrier {
  /** `owner` distinguishes the store itself from a user's proxy around it, which forwards this property. */
  readonly [KEYSPACE]?: { readonly owner: object; readonly keyspace: Keyspace };
}

const LIFTED = new WeakMap<object, Keyspace>();

export class Keyspace {
  /**
   * The store for single requests. It need not check the shape of arguments, because the public method has done that.
   */
  readonly store: KeyValueStore;
  readonly pipeline: Pipeline;
  readonly environment: StoreEnvironment;
  /** The keyspace of all keys of the pipeline. */
  readonly root: Keyspace;
  readonly prefix: string;
  readonly #keys: NamespaceKeys | undefined;
  #state: LazyState<KeyValueStore> | undefined;
  #pinned: { readonly epoch: AbortSignal; readonly keyspace: Keyspace } | undefined;

  constructor(
    store: KeyValueStore,
    environment: StoreEnvironment,
    pipeline: Pipeline = new PlainPipeline(),
    within?: { readonly root: Keyspace; readonly keys: NamespaceKeys },
  ) {
    this.store = store;
    this.pipeline = pipeline;
    this.environment = environment;
    this.root = within?.root ?? this;
    this.prefix = within?.keys.prefix ?? "";
    this.#keys = within?.keys;
  }

  /** What all views and primitives of this keyspace share. */
  get state(): LazyState<KeyValueStore> {
    return (this.#state ??= new LazyState(this.store));
  }

  /** Returns the keyspace of the keys that start with the prefix. */
  under(prefix: string): Keyspace {
    const { root } = this;
    const keys = new NamespaceKeys(this.prefix + prefix);
    const inner = new Keyspace(new PrefixedStore(root.store, keys), this.environment, this.pipeline, { root, keys });
    inner.attachTo(inner.store);
    return inner;
  }

  /**
   * Returns a keyspace with the same keys that works only in the client's current cluster. The result has its own
   * `state`, and its store rejects all calls once the client has changed to another cluster. Code that relies on
   * earlier responses must use it. For example, a lease id means nothing in a restored cluster.
   */
  pinned(): Keyspace {
    const { epoch } = this.environment;
    if (epoch === undefined) return this;
    if (this.#pinned?.epoch === epoch) return this.#pinned.keyspace;
    const keyspace =
      this.root === this
        ? new Keyspace(pinnedStore(this.store, epoch), this.environment, this.pipeline)
        : this.root.pinned().under(this.prefix);
    keyspace.attachTo(keyspace.store);
    keyspace.#pinned = this.#pinned = { epoch, keyspace };
    return keyspace;
  }

  /** Makes this the keyspace of a store that Aspen has made. */
  attachTo<Store extends object>(owner: Store): Store {
    return Object.defineProperty(owner, KEYSPACE, { value: { owner, keyspace: this }, configurable: true });
  }

  /** Adds the prefix to the call's keys, and runs the body after the earlier calls on those keys. */
  run<Result>(call: Call, body: CallBody<Result>): Promise<Result> {
    const names = this.#keys;
    if (names === undefined) return this.pipeline.run(call, body);
    const keys = call.keys.map((key) => names.toStore(key));
    const ranges = call.ranges?.map((range) => names.rangeToStore(range));
    const logReadSteps: Call["logReadSteps"] = () => {
      const success = call.logReadSteps?.();
      const command = success && ({ kind: "transaction", compares: [], success, failure: [] } as const);
      return command && (mapCommand(command, names.commandToStore) as TransactionCommand).success;
    };
    return this.pipeline.run(
      { ...call, keys, ranges, logReadSteps: call.logReadSteps && logReadSteps },
      (subOptions, result) =>
        body(subOptions, result && (mapResult(result, names.resultFromStore) as TransactionResult)),
    );
  }

  /**
   * Makes the client's `close` wait for a call that holds no place in the queue, such as `transact`. The method is
   * `async`, so that Node.js still reports a rejection that the application does not handle.
   */
  async delayClose<Result>(call: Promise<Result>): Promise<Result> {
    this.pipeline.delayClose(call);
    return call;
  }
}

export function keyspaceOf(store: KeyValueStore): Keyspace {
  const carried = (store as Carrier)[KEYSPACE];
  const known = carried?.owner === store ? carried.keyspace : LIFTED.get(store);
  if (known !== undefined) return known;
  const lifted = new Keyspace(store, carried?.keyspace.environment ?? new WrapperEnvironment());
  LIFTED.set(store, lifted);
  return lifted;
}

/**
 * Returns the store of `Keyspace.pinned`, for work that goes on in the background. Its calls make no spans. It is the
 * same store if its client neither changes its cluster nor makes spans.
 */
export function pin(store: KeyValueStore): KeyValueStore {
  const keyspace = keyspaceOf(store);
  const { epoch, tracer } = keyspace.environment;
  return (epoch ?? tracer) === undefined ? store : keyspace.pinned().store;
}

/**
 * Makes the client's `store` return only references to large values, as the store of its keyspace does. The command line
 * and the dashboard describe such values, and must not download them for that.
 */
export function withoutLargeContent<Client extends { readonly store: KeyValueStore }>(client: Client): Client {
  return Object.assign(client, { store: keyspaceOf(client.store).store });
}

export function environmentOf(store: KeyValueStore): StoreEnvironment {
  return keyspaceOf(store).environment;
}

/** Gives a store a keyspace with these clocks and clean-ups, in place of those of the system. */
export function setEnvironment<Store extends KeyValueStore>(store: Store, environment: StoreEnvironment): Store {
  return new Keyspace(store, environment).attachTo(store);
}
