import type { AddResult, AddStep, KeyValueEntry, TransactionOperation } from "@aspenjs/kv";
import { computedLifetime, integerOf } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, textToBytes, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { bytes, withCodec, type WaitOptions } from "@aspenjs/store-kit";
import { valuesOnly } from "@aspenjs/store-kit/internal";
import {
  assertInteger,
  assertOptions,
  assertWaitOptions,
  type Context,
  escapeName,
  isChanging,
  PREFIX_DEFAULT,
  transaction,
  writeInOrder,
} from "@aspenjs/store-kit/internal/primitives";

const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number;
const BLOCK_MAX = 1_000_000_000;

/** With this option, a counter that exists without a lifetime stays so. An adapter stores an endless block that way. */
export const SPARES_ENDLESS: unique symbol = Symbol.for("aspen.counter.sparesEndless");

/** The options of a counter. */
export interface CounterOptions {
  /**
   * An `add` gives the counter this time to live unless it has one. When that ends, the counter starts at 0 again. Default:
   * never.
   */
  readonly ttlMs?: number;
}

/** The range that a counter must stay in. */
export interface CounterBounds extends WaitOptions {
  readonly min?: number;
  readonly max?: number;
}

/** The value of a counter, and how long it lasts. */
export interface CounterState {
  readonly value: number;
  /** The milliseconds until the counter ends: at least 1, and `Infinity` if it does not expire. */
  readonly ttlMs: number;
}

/** An integer that any number of clients change at once, without conflicts. It starts at 0. */
export interface Counter {
  /** Adds the amount, which is 1 by default and may be negative. @returns the new value */
  add(amount?: number, options?: WaitOptions & { readonly min?: never; readonly max?: never }): Promise<number>;
  /**
   * Adds the amount only if the result stays within the bounds.
   * @returns the new value, or `undefined` if it would be out of bounds and nothing has changed
   */
  add(amount: number, options: CounterBounds): Promise<number | undefined>;
  /**
   * As `add`, and also tells when the counter ends. With `ttlMs`, this counts in fixed windows.
   * @example
   * const { value, ttlMs } = await aspen.counter(`logins/${user}`, { ttlMs: 60_000 }).addWithTtl();
   */
  addWithTtl(amount?: number, options?: WaitOptions): Promise<CounterState>;
  get(options?: WaitOptions): Promise<number>;
  /**
   * Returns the milliseconds until the counter expires: `Infinity` if it never does, `undefined` if it has not begun.
   */
  ttl(options?: WaitOptions): Promise<number | undefined>;
  /** Deletes the counter's key, so that it starts at 0 again. */
  reset(options?: WaitOptions): Promise<void>;
}

/** The options of a sequence. */
export interface SequenceOptions {
  /** How many numbers a client takes at once. Above 1, numbers of different clients are not in order. Default: 1. */
  readonly block?: number;
}

/** Gives out the numbers from 1 on, each at most once. Numbers that a client takes and does not use leave gaps. */
export interface Sequence {
  next(options?: WaitOptions): Promise<number>;
}

/** The key of a client's counter, which holds its value as decimal text. */
export function counterKeyOf(name: string): string {
  return `${PREFIX_DEFAULT}counter/${escapeName("the counter name", name)}/value`;
}

function beginIfAbsent(key: string, ttlMs: number): TransactionOperation {
  const isAbsent = { key, target: "version", operator: "=", number: 0 } as const;
  return transaction([{ kind: "set", key, value: textToBytes("0"), ttlMs }], [isAbsent]);
}

/** Adds an amount to the integer in a key. */
export async function addTo(context: Context, step: Omit<AddStep, "kind">, signal?: AbortSignal): Promise<AddResult> {
  const [result] = await writeInOrder(context, step.key, [{ kind: "add", ...step }], signal);
  assert(result?.kind === "add", "a step has a result of its kind");
  return result;
}

export async function resetNumber(context: Context, key: string, options: WaitOptions | undefined): Promise<void> {
  assertWaitOptions(options);
  const range = { kind: "range", start: key, end: `${key}\u0000` } as const;
  await writeInOrder(context, key, [{ kind: "deleteRange", range }], options?.signal);
}

/**
 * Reads the counter's entry after the client's earlier calls on it. If additions are pending, the read joins their
 * batch. Otherwise reads and additions of a busy counter would alternate, and wait for each other.
 */
async function readInOrder(
  context: Context,
  key: string,
  options: WaitOptions | undefined,
): Promise<KeyValueEntry | undefined> {
  if (isChanging(context, key)) {
    try {
      const [result] = await writeInOrder(context, key, [{ kind: "get", key }], options?.signal);
      assert(result?.kind === "get", "a step has a result of its kind");
      return result.entry;
    } catch (error) {
      // A ticket that allows no transaction may still allow the read.
      if (!AspenError.isCode(error, "forbidden")) throw error;
    }
  }
  return (await context.keyspace.store.get({ key }, valuesOnly(options))).entry;
}

export function createCounter(context: Context, name: string, counterOptions?: CounterOptions): Counter {
  const key = `${context.prefixOf("counter", name)}value`;
  assertOptions(counterOptions, ["ttlMs"]);
  const { ttlMs } = computedLifetime(counterOptions?.ttlMs ?? Infinity);
  const keys = () => withCodec(context.keyspace.store, bytes());
  /** Adds, and returns how long the counter lasts. A counter without a lifetime gets `ttlMs` in a second write. */
  const addTimed = async (step: AddStep, signal: AbortSignal | undefined): Promise<[AddResult, number]> => {
    const { amount, min = amount, max = amount } = step;
    const before = ttlMs !== undefined && amount >= min && amount <= max ? [beginIfAbsent(key, ttlMs)] : [];
    const steps = [...before, step, { kind: "get", key, onlyTtl: true } as const];
    const [read, added] = (await writeInOrder(context, key, steps, signal)).toReversed();
    assert(added?.kind === "add" && read?.kind === "get", "a step has a result of its kind");
    if (ttlMs === undefined || read.ttlMs !== Infinity || SPARES_ENDLESS in { ...counterOptions }) {
      return [added, read.ttlMs ?? Infinity];
    }
    try {
      await keys().touch(key, { ttlMs, ...(signal && { signal }) });
      return [added, ttlMs];
    } catch (cause) {
      if (!(cause instanceof AspenError) || !added.isAdded) throw cause;
      // The amount has been added, so the error must not suggest to the caller that nothing was applied.
      throw new AspenError(cause.code, cause.message, { details: { outcome: "applied" }, retryable: false, cause });
    }
  };
  const add = async (amount = 1, options: CounterBounds = {}): Promise<number | undefined> => {
    assertInteger("the amount", amount, MIN_SAFE_INTEGER, MAX_SAFE_INTEGER);
    assertWaitOptions(options, ["min", "max"]);
    const { signal, ...bounds } = options;
    const step = { kind: "add", key, amount, ...bounds } as const;
    const [{ isAdded, number }] =
      ttlMs === undefined
        ? [await addTo(context, step, signal)]
        : await context.keyspace.delayClose(addTimed(step, signal));
    return isAdded ? number : undefined;
  };
  const addWithTtl: Counter["addWithTtl"] = async (amount = 1, options) => {
    assertInteger("the amount", amount, MIN_SAFE_INTEGER, MAX_SAFE_INTEGER);
    assertWaitOptions(options);
    const [{ number }, leftMs] = await addTimed({ kind: "add", key, amount }, options?.signal);
    return { value: number, ttlMs: leftMs };
  };
  return {
    add: add as Counter["add"],
    addWithTtl: (amount, options) => context.keyspace.delayClose(addWithTtl(amount, options)),
    get: async (options) => {
      assertWaitOptions(options);
      const entry = await readInOrder(context, key, options);
      const number = entry === undefined ? 0 : integerOf(entry.value);
      if (number !== undefined) return number;
      throw new AspenError("unsupported", "the counter's key does not hold an integer", { details: { key } });
    },
    ttl: (options) => keys().ttl(key, options),
    reset: (options) => resetNumber(context, key, options),
  };
}

export function createSequence(context: Context, name: string, sequenceOptions: SequenceOptions = {}): Sequence {
  const key = `${context.prefixOf("sequence", name)}value`;
  assertOptions(sequenceOptions, ["block"]);
  const { block: blockMin = 1 } = sequenceOptions;
  assertInteger("the block", blockMin, 1, BLOCK_MAX);
  let next = 1;
  let last = 0;
  let taking: Promise<void> | undefined;
  let callCount = 0;
  const take = async (): Promise<void> => {
    // One write reserves enough blocks for all waiting calls, so that a burst does not need a round trip for each
    // block.
    const block = Math.ceil(callCount / blockMin) * blockMin;
    try {
      last = (await addTo(context, { key, amount: block })).number;
      next = last - block + 1;
    } finally {
      taking = undefined;
    }
  };
  return {
    next: async (options) => {
      assertWaitOptions(options);
      throwIfAborted(options?.signal);
      if (blockMin === 1) return (await addTo(context, { key, amount: 1 }, options?.signal)).number;
      callCount += 1;
      try {
        for (;;) {
          if (next <= last) return next++;
          await unlessAborted((taking ??= take()), options?.signal);
        }
      } finally {
        callCount -= 1;
      }
    },
  };
}
