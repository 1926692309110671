import type { KeyValueStore } from "@aspenjs/api";

/**
 * The state that the primitives keep for one owner, which is a `Context` or a store. Each part of it is an instance of
 * a class, created at its first use. The owner has no field for each part, because it would then import every
 * primitive: that would be an import cycle, and would put code that a page loads on demand into the page's first load.
 */
export class LazyState<Owner> {
  readonly #owner: Owner;
  readonly #parts = new Map<unknown, unknown>();

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  /** Returns the owner's one instance of this class. */
  get<Part>(Class: new (owner: Owner) => Part): Part {
    if (!this.#parts.has(Class)) this.#parts.set(Class, new Class(this.#owner));
    return this.#parts.get(Class) as Part;
  }
}

/**
 * The state of each store. It cannot be a member of the store, because a store may be the user's own object. It cannot
 * be a member of one `Context` either, because separate calls of `coordinate(store)` must share the store's limited
 * watches.
 */
const STORE_STATES = new WeakMap<KeyValueStore, LazyState<KeyValueStore>>();

/** Returns the state that all contexts on this store share. */
export function stateOfStore(store: KeyValueStore): LazyState<KeyValueStore> {
  const state = STORE_STATES.get(store) ?? new LazyState(store);
  STORE_STATES.set(store, state);
  return state;
}
