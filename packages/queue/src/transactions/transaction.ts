import type { Compare } from "@aspenjs/kv";
import type { AsJson, Codec, JsonInput, JsonValue, WaitOptions } from "@aspenjs/store-kit";
import type { AddOptions, JobTarget } from "../job-options.ts";

/**
 * The lifetime of a key that a transaction puts. Give at most one of these options. Default: until the key is deleted.
 */
export interface TransactionPutOptions {
  readonly ttlMs?: number;
  readonly expiresAt?: Date | number;
  readonly lease?: { readonly id: number };
  readonly keepLifetime?: boolean;
}

/**
 * Reads and changes keys, all at one moment. Reads go to the store and see the transaction's own changes. Changes wait
 * for the commit, so they need no `await`. Values are text, unless the view has another codec.
 */
export interface Transaction<Value = string, Input = never> {
  get(key: string): Promise<Value | undefined>;
  /**
   * Returns the entries with the prefix, in key order. It is also a conflict if another client adds a key among them.
   */
  scan(prefix?: string, options?: { readonly limit?: number }): Promise<{ key: string; value: Value }[]>;
  put(key: string, value: Value | Input, options?: TransactionPutOptions): void;
  delete(key: string): void;
  /** Adds to the integer in a key without reading it, so it causes no conflict. A missing key counts as 0. */
  add(key: string, amount: number): void;
  /** Adds a job to a queue of the same client if the transaction commits. */
  enqueue<Job>(queue: JobTarget<Job>, job: NoInfer<Job>, options?: Omit<AddOptions, "deadlineMs" | "signal">): void;
  /** The same transaction, for the keys that start with `name/`. */
  namespace(name: string): Transaction<Value, Input>;
  /** The same transaction, with values as JSON. */
  json<Other = JsonValue>(): Transaction<AsJson<Other>, JsonInput<Other>>;
  /** The same transaction, with the values of a codec. */
  withCodec<Other, OtherInput = never>(codec: Codec<Other, OtherInput>): Transaction<Other, OtherInput>;
}

/** The options of `transact`. */
export interface TransactOptions extends WaitOptions {
  /**
   * The `guard` of a lock or an election. If it no longer holds, the call fails with `conflict` and changes nothing.
   */
  readonly guard?: Compare;
  /**
   * After this time, a conflict fails the call with `conflict` instead of running the function again. Default: 60,000.
   * If it is given, a request that has no response yet then fails the call with `timeout`. Each request gets at least a
   * second, or `deadlineMs` if that is less.
   */
  readonly deadlineMs?: number;
}
