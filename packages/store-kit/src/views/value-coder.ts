import type {
  CallOptions,
  KeyValueEntry,
  KeyValueStore,
  ReadConsistency,
  ScanRequest,
  ValueOptions,
  WatchBatch,
} from "@aspenjs/kv";
import { blobReaderOf, withWholeValues, wrongCall } from "@aspenjs/kv/internal";
import { AspenError, AssertionFailure, type ErrorCode, type ErrorDetails } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { bytes, type Codec } from "../codecs/codec.ts";
import { text } from "../codecs/text-codec.ts";
import type { Keyspace } from "../pipeline/keyspace.ts";
import type { TypedEntry, TypedWatchBatch } from "./typed-requests.ts";

/** The data of a view: a prefix, a codec and a consistency. It converts values, and its errors name the key. */
export class ValueCoder<Value> {
  readonly keyspace: Keyspace;
  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
  /** The default of the view for reads that have the option `consistency` (AV6). */
  readonly consistency: ReadConsistency | undefined;

  constructor(keyspace: Keyspace, codec: Codec<Value>, consistency?: ReadConsistency) {
    this.consistency = consistency;
    this.keyspace = keyspace;
    this.store = keyspace.store;
    this.codec = codec;
  }

  /** @throws AspenError `invalid_request` */
  encode(key: string, value: Value): Uint8Array {
    try {
      const encoded = this.codec.encode(value);
      if (encoded instanceof Uint8Array) return encoded;
      throw wrongCall("the value is not a Uint8Array", 'bytes().put("key", bytes), or text().put("key", "text")');
    } catch (error) {
      throw codecError(error, "invalid_request", "the value cannot be written", { key });
    }
  }

  /** @throws AspenError `unsupported` */
  decode(key: string, stored: Uint8Array, details?: ErrorDetails): Value {
    try {
      return this.codec.decode(stored);
    } catch (error) {
      throw codecError(
        error,
        "unsupported",
        "the value cannot be read",
        { key, ...details },
        ` (key ${JSON.stringify(key)})`,
      );
    }
  }

  /**
   * Returns the coder for the results of a read.
   * @throws AspenError `invalid_request` for `omitLargeValues`, because the codec would decode such a value as an empty one
   */
  forRead({ omitLargeValues }: ValueOptions): ValueCoder<Value> {
    if (omitLargeValues !== true) return this;
    throw wrongCall("a typed view cannot omit values", 'view.store.get({ key: "a", omitLargeValues: true })');
  }

  /**
   * Rejects `keysOnly` from callers without type checks, because the codec would decode the omitted values as empty
   * ones.
   */
  assertScan({ keysOnly }: Pick<ScanRequest, "range" | "keysOnly">): void {
    if (keysOnly !== true) return;
    throw new AspenError("invalid_request", "a typed scan needs values; scan the untyped store for keys alone");
  }

  /** The entries with decoded values. Reads the content of large values first. */
  entries(
    entries: readonly KeyValueEntry[],
    options?: CallOptions,
    details?: ErrorDetails,
  ): Promise<TypedEntry<Value>[]>;
  entries(
    entries: readonly (KeyValueEntry | undefined)[],
    options?: CallOptions,
    details?: ErrorDetails,
  ): Promise<(TypedEntry<Value> | undefined)[]>;
  async entries(
    entries: readonly (KeyValueEntry | undefined)[],
    options?: CallOptions,
    details: ErrorDetails = {},
  ): Promise<(TypedEntry<Value> | undefined)[]> {
    const whole = await withWholeValues(entries, blobReaderOf(this.store), options).catch((error: unknown) => {
      throw codecError(error, "internal", "a large value cannot be read", details);
    });
    return whole.map((entry) => entry && { ...entry, value: this.decode(entry.key, entry.value, details) });
  }

  async batch({ revision, changes }: WatchBatch): Promise<TypedWatchBatch<Value>> {
    const entries = changes.flatMap((change) => [change.kind === "put" ? change.entry : undefined, change.previous]);
    const typed = await this.entries(entries, undefined, { revision }).catch((error: unknown) => {
      if (!AspenError.isCode(error, "not_found")) throw error;
      const message = "a large value was overwritten long ago, and its content is gone; read the keys again";
      throw new AspenError("lagged", message, { details: { lastRevision: revision - 1 }, cause: error });
    });
    return {
      revision,
      changes: changes.map((change, position) => {
        const entry = typed[2 * position];
        const previous = typed[2 * position + 1];
        const before = previous === undefined ? {} : { previous };
        if (change.kind === "delete") return { kind: "delete", key: change.key, ...before };
        assert(entry !== undefined, "every entry is returned with its type");
        return { kind: "put", entry, ...before };
      }),
    };
  }
}

/** The coder for the request objects of clients and namespaces. It writes text or bytes, and returns what the store returns. */
export class StoredValues extends ValueCoder<Uint8Array> {
  constructor(keyspace: Keyspace) {
    super(keyspace, bytes());
  }

  override encode(key: string, value: Uint8Array | string): Uint8Array {
    return super.encode(key, typeof value === "string" ? text().encode(value) : value);
  }

  override forRead(): this {
    return this;
  }

  override assertScan(): void {}

  override entries<Entry>(entries: readonly Entry[]): Promise<Entry[]> {
    return Promise.resolve([...entries]);
  }

  override batch(batch: WatchBatch): Promise<WatchBatch> {
    return Promise.resolve(batch);
  }
}

export function isSameBytes(left: Uint8Array | undefined, right: Uint8Array | undefined): boolean {
  if (left === undefined || right === undefined) return left === right;
  return left.length === right.length && left.every((byte, position) => byte === right[position]);
}

function codecError(error: unknown, code: ErrorCode, what: string, details: ErrorDetails, where = ""): AspenError {
  if (error instanceof AssertionFailure) throw error;
  if (!(error instanceof AspenError)) return new AspenError(code, what + where, { details, cause: error });
  const { message, retryable } = error;
  return new AspenError(error.code, message + where, {
    details: { ...error.details, ...details },
    retryable,
    cause: error,
  });
}
