/**
 * Lets views and primitives take part in the order of a client's calls (CO4 to CO7 in the client's SPEC.md). A call that
 * is one request needs nothing from here. A call of several steps, such as `touch`, takes one turn for all of them.
 *
 * The symbols are registered, because a view may come from another copy of this package than its client.
 */
import type { CallOptions } from "../call-options.ts";
import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import type { ReadOptions } from "../reads/read.ts";

/**
 * The key of an option of reads. `values` says that the caller ignores revisions, lifetimes and the log index. Such a read
 * need not wait for a `touch`, and may travel with writes. `none` takes the read out of the order.
 */
export const READ_ORDER: unique symbol = Symbol.for("@aspenjs/api/readOrder");
const STORE_ORDER = Symbol.for("@aspenjs/api/storeOrder");

export interface OrderedOptions extends CallOptions {
  readonly [READ_ORDER]?: "values" | "none";
}

export const VALUES_ONLY: OrderedOptions = Object.freeze({ [READ_ORDER]: "values" as const });

export function valuesOnly(options: CallOptions | undefined): OrderedOptions {
  return options ? { ...options, ...VALUES_ONLY } : VALUES_ONLY;
}

/** Says what a call does with which keys. */
export interface TurnRequest extends ReadOptions {
  readonly access: "readValues" | "readEntries" | "touch" | "write";
  readonly keys: readonly string[];
  readonly ranges?: readonly KeyRange[];
  /** Calls with equal requests that have this field may share a turn. It holds the arguments that must be equal too. */
  readonly sharedBy?: string;
}

/** A turn for writes that are still being collected. */
export interface OpenTurn {
  /** Adds a key to the turn, unless a later call already follows it. Returns whether it did. */
  add(key: string): boolean;
  /** As `StoreOrder.inTurn`. No key may be added from then on. */
  run<Result>(steps: Steps<Result>): Promise<Result>;
  /** Releases this place in the order without running its writes, so that later calls on its keys can go on. */
  end(): void;
}

/** The steps of a call. Each must pass on the options, or it would wait for the end of its own call. */
export type Steps<Result> = (options: CallOptions | undefined) => Promise<Result>;

export interface StoreOrder {
  /** Runs the steps after the earlier calls on these keys, and holds back later calls until they have ended. */
  inTurn<Result>(request: TurnRequest, options: CallOptions | undefined, steps: Steps<Result>): Promise<Result>;
  openTurn(): OpenTurn;
  /** Makes `close` wait for a call that has no turn, and accept all calls meanwhile, because any may be its step. */
  delayClose(call: Promise<unknown>): void;
}

const NO_ORDER: StoreOrder = {
  inTurn: (_request, options, steps) => steps(options),
  openTurn: () => ({ add: () => true, run: (steps) => steps(undefined), end: () => {} }),
  delayClose: () => {},
};

/** @param create runs at the first use, because programs make a namespace for each request */
export function setOrder(store: KeyValueStore, create: () => StoreOrder): void {
  let order: StoreOrder | undefined;
  const value = (asked: KeyValueStore): StoreOrder | undefined => (asked === store ? (order ??= create()) : undefined);
  Object.defineProperty(store, STORE_ORDER, { value, configurable: true });
}

/**
 * Returns the order of the client behind a store. A user's wrapper has none, even if it is a proxy, because it may change
 * keys or drop options. Each step of a call then takes a turn of its own.
 */
export function orderOf(store: KeyValueStore): StoreOrder {
  const carrier = store as { readonly [STORE_ORDER]?: (asked: KeyValueStore) => StoreOrder | undefined };
  return carrier[STORE_ORDER]?.(store) ?? NO_ORDER;
}

/**
 * Lets the client's `close` finish a call that has no turn. The function is `async`, so that Node.js still reports a
 * rejection that the program does not handle.
 */
export async function beforeClose<Result>(store: KeyValueStore, call: Promise<Result>): Promise<Result> {
  orderOf(store).delayClose(call);
  return call;
}
