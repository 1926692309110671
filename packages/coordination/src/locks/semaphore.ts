import type { KeyValueEntry, OperationResult, TransactionCommand } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { assert, throwIfAborted } from "@aspenjs/runtime/internal";
import { json, type WaitOptions } from "@aspenjs/store-kit";
import {
  assertInteger,
  assertOptions,
  assertWaitOptions,
  type Context,
  entriesUnder,
  trackInHandler,
  jsonOrNothing,
  whole,
} from "@aspenjs/store-kit/internal/primitives";
import { findVariant, numberConflict, onlyVariant, variantConflict } from "../variants.ts";
import { type Claimants, claimantsOf } from "./claimants.ts";
import type { Hold, LockHandle } from "./lock-handle.ts";
import { joinWaitQueue, EXCLUSIVE_WEIGHT } from "./wait-queue.ts";

const LIMIT_MAX = EXCLUSIVE_WEIGHT - 1;
const LIMITS_KEPT_MAX = 100;
const LIMIT_KEY = "limit";
const CODEC = json<StoredLimit>();

/** The number of permits that a semaphore has. */
export interface SemaphoreOptions {
  /** The number of permits. All callers at one time must give the same limit, or one that `setLimit` has set. */
  readonly limit: number;
}

/** How many permits to take. The signal ends the wait only. */
export interface AcquireOptions extends WaitOptions {
  /** The number of permits. They are taken together, and later calls do not overtake this one. Default: 1. */
  readonly permits?: number;
}

/** Lets a limited number of holders work at one time. */
export interface Semaphore {
  /** Waits for permits, in the order of arrival. @throws AspenError `conflict` if others use another limit */
  acquire(options?: AcquireOptions): Promise<Hold>;
  /** Takes the permits if they are free and no other caller waits, and otherwise returns `undefined`. */
  tryAcquire(options?: AcquireOptions): Promise<Hold | undefined>;
  /**
   * Changes the limit for everybody. Holders keep their permits when it is lowered. The new limit is stored in a key
   * that stays, and it also applies to applications that still give an earlier limit.
   */
  setLimit(limit: number, options?: WaitOptions): Promise<void>;
  /** Lists the holders and the waiters. After the limit was lowered, holders beyond it are listed as waiters. */
  claimants(options?: WaitOptions): Promise<Claimants & { readonly limit: number }>;
}

interface StoredLimit {
  /** The limit before the first `setLimit`, which stays in the key prefix of the wait queue. The name is stored. */
  readonly line: number;
  /** The current limit, then the earlier limits. */
  readonly limits: readonly number[];
}

export function semaphore(context: Context, name: string, options: SemaphoreOptions): Semaphore {
  const prefix = context.prefixOf("semaphore", name);
  assertOptions(options, ["limit"]);
  assertInteger("the limit of a semaphore", options?.limit, 1, LIMIT_MAX);
  const state = new SemaphoreState(context, `the semaphore "${name}"`, prefix, options.limit);
  return {
    async acquire(how) {
      const handle = await trackInHandler(state.enter(how, true));
      assert(handle !== undefined, "a call that may wait ends with a lock handle");
      return handle;
    },
    tryAcquire: (how) => trackInHandler(state.enter(how, false)),
    setLimit: (limit, how) => state.setLimit(limit, how),
    async claimants(how) {
      assertWaitOptions(how);
      return semaphoreOf(prefix, await entriesUnder(context.store, prefix, how), options.limit);
    },
  };
}

/**
 * Works out the holders, the waiters and the limit of a semaphore.
 * @param entries all entries under the semaphore's prefix
 */
export function semaphoreOf(
  prefix: string,
  entries: readonly KeyValueEntry[],
  limitIfUnused: number,
): Claimants & { readonly limit: number } {
  const claims = entries.filter(({ key }) => key !== prefix + LIMIT_KEY);
  const given = Number.parseInt(claims[0]?.key.slice(prefix.length) ?? "", 10) || limitIfUnused;
  const limit = limitIn(entries.find(({ key }) => key === prefix + LIMIT_KEY))?.limits[0] ?? given;
  return { ...claimantsOf(claims, limit), limit };
}

function limitIn(entry: KeyValueEntry | undefined): StoredLimit | undefined {
  const stored = (entry && jsonOrNothing(entry.value)) as Partial<StoredLimit> | null | undefined;
  return Number.isInteger(stored?.line) && Number.isInteger(stored?.limits?.[0]) ? (stored as StoredLimit) : undefined;
}

function storedLimitOf(entry: KeyValueEntry | undefined): StoredLimit | undefined {
  const stored = limitIn(entry);
  if (entry === undefined || stored !== undefined) return stored;
  throw new AspenError(
    "unsupported",
    `the key "${entry.key}" does not hold the limit of a semaphore; delete it, which loses its value`,
  );
}

class SemaphoreState {
  readonly #context: Context;
  readonly #what: string;
  readonly #prefix: string;
  readonly #key: string;
  readonly #given: number;
  /** The stored limit as last seen. Every write checks that it is still the current one. */
  #seen: KeyValueEntry | undefined;

  constructor(context: Context, what: string, prefix: string, given: number) {
    this.#context = context;
    this.#what = what;
    this.#prefix = prefix;
    this.#key = prefix + LIMIT_KEY;
    this.#given = given;
  }

  async enter(options: AcquireOptions | undefined, mayWait: boolean): Promise<LockHandle | undefined> {
    assertWaitOptions(options, ["permits"]);
    const { permits = 1, ...call } = options ?? {};
    const { signal } = call;
    assertInteger("the number of permits", permits, 1, LIMIT_MAX);
    const key = this.#key;
    if (permits > this.#limitOf(this.#seen)) this.#adopt((await this.#context.store.get({ key }, call)).entry);
    for (;;) {
      const seen = this.#seen;
      const initial = this.#limitOf(seen);
      assertInteger(`the number of permits of ${this.#what}`, permits, 1, initial);
      const outcome = await joinWaitQueue(this.#context, {
        what: this.#what,
        prefix: `${this.#prefix}${this.#initialLimitOf(seen)}/`,
        demand: { permits },
        limit: { initial, key, of: (entry) => this.#limitOf(entry) },
        ...this.#conditions(seen),
        mayWait,
        signal,
      });
      if (outcome.kind !== "comparesFailed") return outcome.kind === "held" ? outcome.handle : undefined;
      await this.#learn(seen, outcome.results);
    }
  }

  async setLimit(limit: number, options: WaitOptions | undefined): Promise<void> {
    assertInteger("the limit of a semaphore", limit, 1, LIMIT_MAX);
    assertWaitOptions(options);
    for (;;) {
      throwIfAborted(this.#context.closing);
      const seen = this.#seen;
      const all = new Set([limit, this.#given, ...(storedLimitOf(seen)?.limits ?? [])]);
      const value = CODEC.encode({ line: this.#initialLimitOf(seen), limits: [...all].slice(0, LIMITS_KEPT_MAX) });
      const success = [{ kind: "set", key: this.#key, value } as const, { kind: "get", key: this.#key } as const];
      const command = { kind: "transaction", ...this.#conditions(seen), success } as const;
      const { succeeded, results } = await this.#context.store.write(command, options);
      const [, written] = results;
      if (succeeded && written?.kind === "get") return this.#adopt(written.entry && { ...written.entry, value });
      await this.#learn(seen, results);
    }
  }

  #limitOf(entry: KeyValueEntry | undefined): number {
    return storedLimitOf(entry)?.limits[0] ?? this.#given;
  }

  #initialLimitOf(entry: KeyValueEntry | undefined): number {
    return storedLimitOf(entry)?.line ?? this.#given;
  }

  #conditions(seen: KeyValueEntry | undefined): Pick<TransactionCommand, "compares" | "failure"> {
    const key = this.#key;
    const initialLimit = this.#initialLimitOf(seen);
    const isCurrent = { key, target: "modRevision", operator: "=", number: seen?.modRevision ?? 0 } as const;
    return {
      compares: [isCurrent, ...onlyVariant(this.#prefix, initialLimit)],
      failure: [{ kind: "get", key }, ...findVariant(this.#prefix, initialLimit)],
    };
  }

  /**
   * Handles a write whose conditions have failed. If `setLimit` has changed the stored limit, this adopts the new one.
   * @throws AspenError `conflict` otherwise, because other callers then use a different limit
   */
  async #learn(seen: KeyValueEntry | undefined, results: readonly OperationResult[]): Promise<void> {
    const [entry] = await whole(this.#context.store, [results[0]?.kind === "get" ? results[0].entry : undefined]);
    if (entry?.modRevision !== seen?.modRevision) return this.#adopt(entry);
    throw variantConflict(`the limit of ${this.#what}`, this.#prefix, this.#given, results);
  }

  #adopt(entry: KeyValueEntry | undefined): void {
    const stored = storedLimitOf(entry);
    const isKnown = this.#seen !== undefined || stored?.line === this.#given || stored?.limits.includes(this.#given);
    if (isKnown === false) throw numberConflict(`the limit of ${this.#what}`, this.#given, this.#limitOf(entry));
    this.#seen = entry;
  }
}
