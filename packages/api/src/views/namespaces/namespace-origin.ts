import type { KeyValueStore } from "../../key-value-store.ts";

/** The underlying store of a namespace, and the prefix of the namespace's keys in it. */
export interface Origin {
  readonly store: KeyValueStore;
  readonly prefix: string;
}

const ORIGINS = new WeakMap<KeyValueStore, Origin>();

export function setOrigin(namespace: KeyValueStore, origin: Origin): void {
  ORIGINS.set(namespace, origin);
}

/** Returns the underlying store and prefix of a namespace. Any other store is returned itself, with an empty prefix. */
export function originOf(store: KeyValueStore): Origin {
  return ORIGINS.get(store) ?? { store, prefix: "" };
}
