import {
  limits,
  type CallOptions,
  type GetLeaseRequest,
  type GetLeaseResult,
  type GetMultiRequest,
  type GetMultiResult,
  type GetRequest,
  type GetResult,
  type GetStreamRequest,
  type LargeValueStore,
  type LeaseId,
  type LeaseStatus,
  type ListLeasesRequest,
  type ListLeasesResult,
  type PutStreamRequest,
  type PutStreamResult,
  type ReadOptions,
  type ScanRequest,
  type ScanResult,
  type TransferOptions,
  type ValueStream,
  type Watch,
  type WatchRequest,
  type WriteCommand,
  type WriteResultOf,
} from "@aspenjs/kv";
import {
  assertLeaseBinding,
  assertLeaseId,
  assertUserKey,
  assertWatchRequest,
  assertWriteCommand,
  blobReaderOf,
  withValueBlob,
  withWholeValues,
} from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import type { GetKeyRequest } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { bindCallbacks } from "@aspenjs/runtime/internal";
import { tellEnvironment, withSpreadExpiry, type StoreEnvironment } from "@aspenjs/store-kit/internal";
import { copyOf } from "../arguments/copy-argument.ts";
import { withoutLargeValues, withValueBlobs } from "../arguments/large-values.ts";
import {
  getKeyRequest,
  getLeaseStatusRequest,
  getMultiKeysRequest,
  listLeaseStatusesRequest,
  scanKeysRequest,
} from "../arguments/request-validation.ts";
import { readBlob, resolveRange } from "../blobs/read-blob.ts";
import type { ValueReferences } from "../blobs/value-references.ts";
import type { ValueStreams } from "../blobs/value-streams.ts";
import { writeBlob } from "../blobs/write-blob.ts";
import { asSubRequest } from "../calls/call-table.ts";
import type { CallPipeline } from "../pipeline/call-pipeline.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import type { WatchMultiplexer } from "../streams/watch-multiplexer.ts";
import type { WriteSession } from "../writes/write-session.ts";

export interface KeyRequestsParts {
  readonly driver: CallDriver;
  readonly environment: StoreEnvironment;
  readonly session: WriteSession;
  readonly pipeline: CallPipeline;
  readonly watches: WatchMultiplexer;
  readonly streams: ValueStreams;
  readonly references: ValueReferences;
}

type Fallback = ReadOptions["fallback"];

const NO_BYTES = new Uint8Array(0);

/** Converts the methods of a store into requests for the pipeline, and moves their large values. */
export class KeyRequests implements LargeValueStore {
  readonly #driver: CallDriver;
  readonly #environment: StoreEnvironment;
  readonly #session: WriteSession;
  readonly #pipeline: CallPipeline;
  readonly #watches: WatchMultiplexer;
  readonly #streams: ValueStreams;
  readonly #references: ValueReferences;

  constructor({ driver, environment, session, pipeline, watches, streams, references }: KeyRequestsParts) {
    this.#driver = driver;
    this.#environment = environment;
    this.#session = session;
    this.#pipeline = pipeline;
    this.#watches = watches;
    this.#streams = streams;
    this.#references = references;
  }

  /** This method is not `async`, because each extra promise measurably slows a write. */
  write<Command extends WriteCommand>(given: Command, options?: CallOptions): Promise<WriteResultOf<Command>> {
    try {
      const command = withSpreadExpiry(given);
      this.#pipeline.assertOpen(options);
      tellEnvironment(this.#environment, command, options);
      const { inlineValueBytesMax } = this.#streams.options.connections;
      const storing = withoutLargeValues(command, inlineValueBytesMax, {
        store: (value) => writeBlob(this.#streams, value, options),
        find: (key) => this.#references.get(key, options),
      });
      if (storing === undefined) assertWriteCommand(command);
      return this.#pipeline.write(command, options, storing && { command: storing }) as Promise<WriteResultOf<Command>>;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  async putStream(request: PutStreamRequest, options?: TransferOptions): Promise<PutStreamResult> {
    const { source, byteLength, ...target } = request;
    assertUserKey(target.key);
    assertLeaseBinding(target);
    this.#pipeline.assertOpen(options);
    const isStream = !(source instanceof Uint8Array);
    const blob = writeBlob(this.#streams, isStream ? source : new Uint8Array(source), {
      ...options,
      ...(byteLength === undefined ? {} : { byteLength }),
    });
    return { ...(await this.#references.set(target, blob, options, isStream)), byteLength: (await blob).byteLength };
  }

  /**
   * Returns the key's entry and the store's revision. The method uses `then` instead of `await`, which would
   * allocate one more promise. That matters when an embedded node's cache answers in a few microseconds.
   */
  get(request: GetRequest, options?: CallOptions): Promise<GetResult> {
    try {
      const { fallback, omitLargeValues } = request;
      const checked = getKeyRequest(request);
      return this.#pipeline.read(checked, options, fallback).then((result) => {
        const entry = result.entry && withValueBlob(result.entry);
        if (entry?.blob === undefined) return result;
        return omitLargeValues === true
          ? { ...result, entry }
          : this.#withLargeValue(result, checked, fallback, options);
      });
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #withLargeValue(
    first: GetResult,
    request: GetKeyRequest,
    fallback: Fallback,
    options: CallOptions | undefined,
  ): Promise<GetResult> {
    const read = (): Promise<GetResult> => this.#pipeline.read(request, options, fallback);
    return readTwice(first, read, async (found) => {
      const [whole] = await withWholeValues([found.entry && withValueBlob(found.entry)], blobReaderOf(this), options);
      return { ...found, entry: whole };
    });
  }

  async getStream(request: GetStreamRequest, options?: TransferOptions): Promise<ValueStream | undefined> {
    const { start, end } = request;
    const { entry: stored, ...label } = await this.#pipeline.read(getKeyRequest(request), options, request.fallback);
    if (stored === undefined) return undefined;
    const entry = withValueBlob(stored);
    const byteLength = entry.blob?.byteLength ?? entry.value.byteLength;
    const range = resolveRange(
      { ...(start === undefined ? {} : { start }), ...(end === undefined ? {} : { end }) },
      byteLength,
    );
    const pieces =
      entry.blob === undefined
        ? piecesOf(entry.value.subarray(range.start, range.end))
        : readBlob(this.#streams, entry.blob, range, bindCallbacks(options));
    return { ...label, entry: { ...entry, value: NO_BYTES }, byteLength, [Symbol.asyncIterator]: () => pieces };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<GetMultiResult> {
    const { fallback, omitLargeValues } = request;
    const checked = getMultiKeysRequest(request);
    const read = async (): Promise<GetMultiResult> => {
      const result = await this.#pipeline.read(checked, options, fallback);
      return { ...result, entries: result.entries.map((entry) => entry && withValueBlob(entry)) };
    };
    const wholeValues = async (result: GetMultiResult): Promise<GetMultiResult> => {
      return { ...result, entries: await withWholeValues(result.entries, blobReaderOf(this), options) };
    };
    const result = await read();
    return omitLargeValues === true ? result : readTwice(result, read, wholeValues);
  }

  async scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult> {
    const result = await this.#pipeline.read(scanKeysRequest(request), options, request.fallback);
    return { ...result, entries: withValueBlobs(result.entries) };
  }

  async keepLeaseAlive(leaseId: LeaseId, options?: CallOptions): Promise<LeaseStatus> {
    assertLeaseId(leaseId);
    return this.#pipeline.renew(leaseId, options);
  }

  async clusterTime(options?: CallOptions): Promise<number | undefined> {
    return this.#driver.run({ ...options, repeatability: "repeatable" }, (call) => this.#session.time.read(call));
  }

  async getLease(request: GetLeaseRequest, options?: CallOptions): Promise<GetLeaseResult> {
    return this.#pipeline.read(getLeaseStatusRequest(request), options, request.fallback);
  }

  async listLeases(request?: ListLeasesRequest, options?: CallOptions): Promise<ListLeasesResult> {
    return this.#pipeline.read(listLeaseStatusesRequest(request ?? {}), options, request?.fallback);
  }

  async watch(request: WatchRequest, options?: CallOptions): Promise<Watch> {
    assertWatchRequest(request);
    return this.#watches.open(copyOf(request), options);
  }

  async readBlob(blob: ValueBlob, options?: CallOptions): Promise<Uint8Array> {
    const { byteLength } = blob;
    const max = limits.largeValuesBytesMax;
    if (byteLength > max) {
      const message = `the value has ${byteLength} bytes, more than one call returns. Read it with getStream`;
      throw new AspenError("value_too_large", message, { details: { size: byteLength, max } });
    }
    // The download completes a read, so it may begin while the client finishes its calls.
    return this.#pipeline.runSubRequests(asSubRequest(options), (subOptions) => this.#download(blob, subOptions));
  }

  async #download(blob: ValueBlob, options: CallOptions | undefined): Promise<Uint8Array> {
    const value = new Uint8Array(blob.byteLength);
    let offset = 0;
    for await (const piece of readBlob(this.#streams, blob, {}, options)) {
      value.set(piece, offset);
      offset += piece.byteLength;
    }
    return value;
  }
}

/**
 * Fetches the large values of a read. If their content is gone, because the key was overwritten and its old blob
 * collected, the key is read once more.
 */
async function readTwice<Result>(
  first: Result,
  read: () => Promise<Result>,
  withContent: (result: Result) => Promise<Result>,
): Promise<Result> {
  try {
    return await withContent(first);
  } catch (error) {
    if (!AspenError.isCode(error, "not_found")) throw error;
    return withContent(await read());
  }
}

async function* piecesOf(value: Uint8Array): AsyncGenerator<Uint8Array, undefined> {
  if (value.byteLength > 0) yield value;
}
