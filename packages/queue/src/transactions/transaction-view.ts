import { computedLifetime, epochMsOf } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { type AsJson, type Codec, type JsonInput, json, namespacePrefix, text } from "@aspenjs/store-kit";
import { publicClass, sync, passThrough } from "@aspenjs/store-kit/internal";
import {
  assertCodec,
  assertInteger,
  assertOneOf,
  assertOptions,
  decodeWith,
  encodeWith,
} from "@aspenjs/store-kit/internal/primitives";
import type { AddOptions, JobTarget } from "../job-options.ts";
import { QueueHandle } from "../queue-parts.ts";
import type { Draft } from "./draft.ts";
import type { Transaction, TransactionPutOptions } from "./transaction.ts";

const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number;
const TEXT = text();

export function viewOf(draft: Draft): Transaction {
  return new TransactionView(draft, "", TEXT);
}

class TransactionView<Value> implements Transaction<Value> {
  static {
    publicClass(
      {
        get: passThrough(1),
        scan: passThrough(2),
        put: sync(3),
        delete: sync(1),
        add: sync(2),
        enqueue: sync(3),
        namespace: sync(1),
        json: sync(0),
        withCodec: sync(1),
      },
      this.prototype,
    );
  }

  readonly #draft: Draft;
  readonly #prefix: string;
  readonly #codec: Codec<Value>;

  constructor(draft: Draft, prefix: string, codec: Codec<Value>) {
    this.#draft = draft;
    this.#prefix = prefix;
    this.#codec = codec;
  }

  async get(key: string): Promise<Value | undefined> {
    const value = await this.#draft.get(this.#whole(key));
    return value === undefined ? undefined : decodeWith(this.#codec, value, { key });
  }

  async scan(prefix = "", options?: { readonly limit?: number }): Promise<{ key: string; value: Value }[]> {
    assertOptions(options, ["limit"]);
    if (options?.limit !== undefined) assertInteger("the limit", options.limit, 1, MAX_SAFE_INTEGER);
    const pairs = await this.#draft.scan(
      prefix === "" ? this.#prefix : this.#whole(prefix),
      options?.limit ?? Infinity,
    );
    return pairs.map(([whole, value]) => {
      const key = whole.slice(this.#prefix.length);
      return { key, value: decodeWith(this.#codec, value, { key }) };
    });
  }

  put(key: string, value: Value, options: TransactionPutOptions = {}): void {
    assertOptions(options, ["ttlMs", "expiresAt", "lease", "keepLifetime"]);
    assertOneOf("keepLifetime", options.keepLifetime ?? false, [true, false]);
    const { lease, ttlMs, ...rest } = options;
    const binding = { ...(ttlMs === undefined ? {} : computedLifetime(ttlMs)), ...rest };
    if (binding.expiresAt !== undefined) binding.expiresAt = epochMsOf("expiresAt", binding.expiresAt);
    if (lease !== undefined) assertInteger("the id of the lease", lease?.id, 1, MAX_SAFE_INTEGER);
    // The bytes are copied, because the caller may reuse its buffer before the commit.
    const bytes = new Uint8Array(encodeWith(this.#codec, value));
    this.#draft.put(this.#whole(key), bytes, lease === undefined ? binding : { ...binding, leaseId: lease.id });
  }

  delete(key: string): void {
    this.#draft.delete(this.#whole(key));
  }

  add(key: string, amount: number): void {
    assertInteger("the amount", amount, MIN_SAFE_INTEGER, MAX_SAFE_INTEGER);
    this.#draft.add(this.#whole(key), amount);
  }

  enqueue<Job>(queue: JobTarget<Job>, job: Job, options?: AddOptions): void {
    this.#draft.context.epoch?.throwIfAborted();
    const parts = QueueHandle.partsOf(queue);
    if (parts?.context.keyspace !== this.#draft.context.keyspace) {
      throw new AspenError("invalid_request", "enqueue(queue, job) needs a queue of the same client or namespace");
    }
    if (options?.deadlineMs !== undefined || options?.signal !== undefined) {
      throw new AspenError("invalid_request", "enqueue does not wait, so it takes no deadlineMs or signal");
    }
    this.#draft.addJob(parts, job, options);
  }

  namespace(name: string): Transaction<Value> {
    return new TransactionView(this.#draft, this.#prefix + namespacePrefix(name), this.#codec);
  }

  json<Other>(): Transaction<AsJson<Other>, JsonInput<Other>> {
    return this.withCodec(json<Other>());
  }

  withCodec<Other, Input = never>(codec: Codec<Other, Input>): Transaction<Other, Input> {
    assertCodec(codec);
    return new TransactionView(this.#draft, this.#prefix, codec);
  }

  #whole(key: string): string {
    if (typeof key === "string" && key !== "") return this.#prefix + key;
    throw new AspenError("invalid_request", 'a key is a string that is not empty, as in tx.get("accounts/1")');
  }
}
