import type { ReadConsistency } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { namespacePrefix, type Namespace } from "@aspenjs/store-kit";
import { consistencyOf, queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import { Items, mapInSteps } from "../items.ts";
import type { Lazy } from "../lazy.ts";

/**
 * Keeps the entries of one Keyv. The default namespace is `keyv`; each namespace of Keyv is another one inside it.
 * @example
 * const cache = new Keyv({ store: new KeyvAspen(aspen), ttl: 60_000 });
 */
export class KeyvAspen {
  /** The store claims the dialect of etcd, because Keyv 5 iterates only over stores whose dialect it knows. */
  readonly opts: { dialect: string } = { dialect: "etcd" };
  readonly #root: Lazy<Namespace>;
  readonly #consistency: ReadConsistency | undefined;
  #items: Lazy<Items>;
  #namespace: string | undefined;
  #hasNewOwner = false;
  #isKeyv6 = false;

  constructor(
    client: ClientSource,
    options: AdapterOptions & {
      /** With `stale`, an embedded instance reads values from its own memory. Default: `linearizable`. */
      readonly consistency?: ReadConsistency;
    } = {},
  ) {
    this.#root = queuedNamespaceOf(client, options, "keyv", ["consistency"]);
    this.#consistency = consistencyOf(options);
    this.#items = this.#itemsIn("@");
  }

  /**
   * Only Keyv 6 reads this property, which reveals the version. When a store declares no capabilities, Keyv 6 passes
   * lifetimes as durations, as Keyv 5 does.
   */
  get capabilities(): undefined {
    this.#isKeyv6 = true;
    return undefined;
  }

  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(name: string | undefined) {
    // Rejects a store that two Keyv 6 caches share. Keyv 5 may share one, because it puts its namespace into each key.
    if (this.#isKeyv6 && this.#hasNewOwner && this.#namespace !== undefined && name !== this.#namespace) {
      throw new AspenError(
        "invalid_request",
        "two caches would get each other's entries; give each Keyv a new KeyvAspen(aspen)",
      );
    }
    this.#items = this.#itemsIn(`@${encodeURIComponent(name ?? "")}`);
    this.#namespace = name;
    this.#hasNewOwner = false;
  }

  /** A Keyv calls this when it adopts the store. The store emits no events, since each call reports its own error. */
  on(_event: string, _listener: (error: never) => void): this {
    this.#hasNewOwner = true;
    return this;
  }

  /** Does nothing, because the store emits no events. */
  once(_event: string, _listener: (error: never) => void): this {
    return this;
  }

  /** Does nothing, because the store has no connection of its own. The client stays open. */
  async disconnect(_force?: boolean): Promise<void> {}

  async get<Value = string>(key: string): Promise<Value | undefined> {
    return (await this.#items.use((items) => items.get(key)))?.toString() as Value | undefined;
  }

  async getMany<Value = string>(keys: readonly string[]): Promise<(Value | undefined)[]> {
    return (await this.#items.use((items) => items.getMany(keys))).map(
      (content) => content?.toString() as Value | undefined,
    );
  }

  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    if (typeof value !== "string") {
      throw new AspenError("invalid_request", "the value must be text; leave Keyv's serialization on");
    }
    await this.#items.use((items) => items.put(key, value, ttlMs || Infinity));
    return true;
  }

  /** Returns `true` for each entry. The result type is generic because Keyv 5 declares another type than it uses. */
  async setMany<Result = boolean[]>(
    entries: readonly { key: string; value: unknown; ttl?: number }[],
  ): Promise<Result> {
    return (await mapInSteps(entries, ({ key, value, ttl }) => this.set(key, value, ttl))) as Result;
  }

  async has(key: string): Promise<boolean> {
    return this.#items.use((items) => items.has(key));
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return mapInSteps(keys, (key) => this.has(key));
  }

  async delete(key: string): Promise<boolean> {
    return this.#items.use((items) => items.delete(key));
  }

  /** Returns whether each key existed, or for Keyv 5 whether any did. */
  async deleteMany<Result = boolean>(keys: readonly string[]): Promise<Result> {
    const results = await mapInSteps(keys, (key) => this.delete(key));
    return (this.#isKeyv6 ? results : results.includes(true)) as Result;
  }

  async clear(): Promise<void> {
    await this.#items.use((items) => items.clear());
  }

  async *iterator(): AsyncGenerator<[key: string, value: string], void> {
    yield* await this.#items.use((items) => items.texts());
  }

  #itemsIn(name: string): Lazy<Items> {
    // This call only validates the name, so that a namespace that is too long fails when the Keyv is constructed.
    namespacePrefix(name);
    return this.#root.map((root) => new Items(root.namespace(name), this.#consistency));
  }
}
