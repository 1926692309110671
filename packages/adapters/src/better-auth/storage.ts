import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import { Items } from "../items.ts";

/** A `SecondaryStorage` of better-auth. Its lifetimes are in seconds. */
export interface AspenStorage {
  readonly get: (key: string) => Promise<string | null>;
  /** Deletes the key and returns its value atomically, so that only one of several concurrent calls gets the value. */
  readonly getAndDelete: (key: string) => Promise<string | null>;
  /** Adds one to the number under the key, and returns the new value. The lifetime counts from the first call. */
  readonly increment: (key: string, ttl: number) => Promise<number>;
  readonly set: (key: string, value: string, ttl?: number) => Promise<void>;
  readonly delete: (key: string) => Promise<void>;
  readonly listKeys: () => Promise<string[]>;
  readonly clear: () => Promise<void>;
}

/**
 * Keeps the sessions, one-time tokens and rate limits of better-auth. The default namespace is `better-auth`.
 * @example
 * const auth = betterAuth({ database, secondaryStorage: aspenStorage(aspen) });
 */
export function aspenStorage(client: ClientSource, options: AdapterOptions = {}): AspenStorage {
  const stored = queuedNamespaceOf(client, options, "better-auth").map((keys) => new Items(keys));
  // These functions do not use `this`, because better-auth calls some of them detached from the object.
  return {
    get: async (key) => (await stored.use((items) => items.get(key)))?.toString() ?? null,
    getAndDelete: async (key) => (await stored.use((items) => items.take(key)))?.toString() ?? null,
    increment: (key, ttl) => stored.use((items) => items.increment(key, ttl * 1_000)),
    set: (key, value, ttl = 0) => stored.use((items) => items.put(key, value, ttl > 0 ? ttl * 1_000 : Infinity)),
    delete: async (key) => void (await stored.use((items) => items.delete(key))),
    listKeys: () => stored.use((items) => items.names()),
    clear: () => stored.use((items) => items.clear()),
  };
}
