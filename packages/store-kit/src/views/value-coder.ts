import type {
  CallOptions,
  KeyChange,
  KeyValueEntry,
  KeyValueStore,
  ReadConsistency,
  ReadOptions,
  ScanRequest,
  TransactionOperation,
  WatchBatch,
  WatchRequest,
  WriteCommand,
  WriteResult,
  WriteResultOf,
} from "@aspenjs/kv";
import { blobReaderOf, mapResult, withWholeValues, wrongCall } from "@aspenjs/kv/internal";
import { AspenError, AssertionFailure, type ErrorCode, type ErrorDetails } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { bytes, type Codec } from "../codecs/codec.ts";
import { text } from "../codecs/text-codec.ts";
import { detailsOf } from "../pipeline/call.ts";
import type { Keyspace } from "../pipeline/keyspace.ts";
import type { TypedEntry, TypedWatchBatch } from "./typed-requests.ts";

const RETURNING_KINDS: ReadonlySet<string> = new Set(["get", "scan", "move", "compareAndSwap", "compareAndDelete"]);

/** The fields of a read that say which values its result must contain. */
type ValueOptions = Pick<WatchRequest, "omitLargeValues" | "withPrevious"> & ReadOptions;

/** The data of a view: a prefix, a codec and a consistency. It converts values, and its errors name the key. */
export class ValueCoder<Value> {
  readonly keyspace: Keyspace;
  readonly store: KeyValueStore;
  readonly codec: Codec<Value>;
  /** The default of the view for reads that have the option `consistency` (AV6). */
  readonly consistency: ReadConsistency | undefined;
  protected readonly read: ValueOptions | undefined;

  constructor(keyspace: Keyspace, codec: Codec<Value>, consistency?: ReadConsistency, read?: ValueOptions) {
    this.read = read;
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
  forRead(read: ValueOptions): ValueCoder<Value> {
    if (read.omitLargeValues === true) {
      throw wrongCall("a typed view cannot omit values", 'view.store.get({ key: "a", omitLargeValues: true })');
    }
    return read.withPrevious === true ? new ValueCoder(this.keyspace, this.codec, this.consistency, read) : this;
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
    if (changes.some((change) => this.lacksPrevious(change))) {
      const problem = `the previous values of revision ${revision} were too large for the history`;
      const remedy = `Watch from revision ${revision + 1}, or watch the store with omitLargeValues to go on without them`;
      throw new AspenError("value_too_large", `${problem}. ${remedy}`, { details: { revision } });
    }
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

  /** Whether the watch needs the previous entry of a key that had one, and the history has not kept it. */
  protected lacksPrevious(change: KeyChange): boolean {
    if (this.read?.withPrevious !== true || this.read.omitLargeValues === true) return false;
    return change.previous === undefined && (change.kind === "delete" || change.entry.version > 1);
  }
}

/**
 * The coder for the request objects of clients and namespaces. It writes text or bytes, and returns the bytes of the
 * store, with the content of large values.
 */
export class StoredValues extends ValueCoder<Uint8Array> {
  constructor(keyspace: Keyspace, read?: ValueOptions) {
    super(keyspace, bytes(), undefined, read);
  }

  override encode(key: string, value: Uint8Array | string): Uint8Array {
    return super.encode(key, typeof value === "string" ? text().encode(value) : value);
  }

  override forRead(read: ValueOptions): StoredValues {
    return read.omitLargeValues === true || read.withPrevious === true ? new StoredValues(this.keyspace, read) : this;
  }

  override assertScan(): void {}

  override entries<Entry extends KeyValueEntry | undefined>(
    entries: readonly Entry[],
    options?: CallOptions,
    details?: ErrorDetails,
  ): Promise<Entry[]> {
    if (!entries.some((entry) => this.#needsContent(entry))) return Promise.resolve([...entries]);
    return super.entries(entries, options, details) as Promise<Entry[]>;
  }

  override batch(batch: WatchBatch): Promise<WatchBatch> {
    const isWhole = batch.changes.every(
      (change) =>
        !this.lacksPrevious(change) &&
        !this.#needsContent(change.previous) &&
        (change.kind === "delete" || !this.#needsContent(change.entry)),
    );
    return isWhole ? Promise.resolve(batch) : (super.batch(batch) as Promise<WatchBatch>);
  }

  /** Makes a write. One that returns no entries, such as an ordinary `set`, costs no further promise. */
  write<Command extends WriteCommand>(command: Command, options?: CallOptions): Promise<WriteResultOf<Command>> {
    const writing = this.store.write(command, options);
    if (!mayReturnEntries(command) || detailsOf(options).omitsLargeValues === true) return writing;
    return writing.then((result) => this.#wholeResult(result, options)) as Promise<WriteResultOf<Command>>;
  }

  #wholeResult(result: WriteResult, options: CallOptions | undefined): WriteResult | Promise<WriteResult> {
    const large: KeyValueEntry[] = [];
    mapResult(result, { entry: (entry) => void (this.#needsContent(entry) && large.push(entry)) });
    if (large.length === 0) return result;
    // A compare returns an entry only after a conflict.
    const details =
      result.kind === "compare" ? { outcome: "not_applied" } : { outcome: "applied", revision: result.revision };
    return this.entries(large, options, details).then((whole) => {
      const byReference = new Map(large.map((entry, position) => [entry, whole[position]]));
      return mapResult(result, { entry: (entry) => byReference.get(entry) });
    });
  }

  #needsContent(entry: KeyValueEntry | undefined): boolean {
    return entry?.blob !== undefined && this.read?.omitLargeValues !== true;
  }
}

function mayReturnEntries(step: WriteCommand | TransactionOperation): boolean {
  if (step.kind === "transaction") return step.success.some(mayReturnEntries) || step.failure.some(mayReturnEntries);
  return RETURNING_KINDS.has(step.kind) || ("returnPrevious" in step && step.returnPrevious === true);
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
