import type {
  CallOptions,
  GetStreamRequest,
  KeyValueStore,
  LargeValueStore,
  PutStreamRequest,
  PutStreamResult,
  TransferOptions,
  ValueSource,
  ValueStream,
} from "@aspenjs/kv";
import { assertNoSurplus, blobReaderOf, LARGE_VALUE_METHODS } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { concatBytes } from "@aspenjs/runtime/internal";
import { callOptionsOf } from "../convenience/call-options.ts";
import { publicObject, passThrough, type MethodTable } from "../methods/method-table.ts";
import { keyspaceOf } from "../pipeline/keyspace.ts";
import { VIEW_SIGNATURES } from "./view-signatures.ts";

const NO_BYTES = new Uint8Array();

type Streams = Omit<LargeValueStore, "readBlob">;

/** The inner store checks the arguments of these methods. */
const FORWARDED = passThrough(2);
const METHODS: MethodTable<Streams> = {
  write: FORWARDED,
  get: FORWARDED,
  getMulti: FORWARDED,
  scan: FORWARDED,
  watch: FORWARDED,
  keepLeaseAlive: FORWARDED,
  getLease: FORWARDED,
  listLeases: FORWARDED,
  putStream: LARGE_VALUE_METHODS.putStream,
  getStream: LARGE_VALUE_METHODS.getStream,
};

/**
 * Adds `putStream` and `getStream` to any store, so that applications can be tested without a cluster. Values pass
 * through memory, and the store's own size limit applies.
 */
export function withStreams(store: KeyValueStore): LargeValueStore {
  assertNoSurplus<typeof withStreams>("withStreams", 1, arguments);
  VIEW_SIGNATURES.store.check(store);
  const streams: LargeValueStore = {
    write: (command, options) => store.write(command, options),
    get: (request, options) => store.get(request, options),
    getMulti: (request, options) => store.getMulti(request, options),
    scan: (request, options) => store.scan(request, options),
    keepLeaseAlive: (leaseId, options) => store.keepLeaseAlive(leaseId, options),
    getLease: (request, options) => store.getLease(request, options),
    listLeases: (request, options) => store.listLeases(request, options),
    watch: (request, options) => store.watch(request, options),
    clusterTime: store.clusterTime?.bind(store),
    readBlob: blobReaderOf(store) ?? readNoBlob,
    putStream: (request, options) => putStream(store, request, options),
    getStream: (request, options) => getStream(store, request, options),
  };
  return keyspaceOf(store).attachTo(publicObject(METHODS, streams as Streams) as LargeValueStore);
}

async function readNoBlob(blob: ValueBlob, options?: CallOptions): Promise<never> {
  LARGE_VALUE_METHODS.readBlob.check(blob, options);
  throw new AspenError("not_found", `this store has no blob ${blob.hash}`);
}

async function putStream(
  store: KeyValueStore,
  request: PutStreamRequest,
  options: TransferOptions | undefined,
): Promise<PutStreamResult> {
  const { source, byteLength: _announced, ...target } = request;
  const value = await collect(source);
  options?.onProgress?.(value.byteLength);
  return {
    ...(await store.write({ kind: "set", ...target, value }, callOptionsOf(options))),
    byteLength: value.byteLength,
  };
}

async function getStream(
  store: KeyValueStore,
  request: GetStreamRequest,
  options: TransferOptions | undefined,
): Promise<ValueStream | undefined> {
  const { start = 0, end, ...read } = request;
  const { entry, ...label } = await store.get({ ...read, omitLargeValues: false }, callOptionsOf(options));
  if (entry === undefined) return undefined;
  const { byteLength } = entry.value;
  if (start < 0 || start > (end ?? byteLength) || (end ?? 0) > byteLength) {
    throw new AspenError("invalid_request", `the value has ${byteLength} bytes`);
  }
  const bytes = entry.value.subarray(start, end);
  async function* pieces(): AsyncGenerator<Uint8Array, undefined> {
    if (bytes.byteLength > 0) yield bytes;
  }
  return { ...label, entry: { ...entry, value: NO_BYTES }, byteLength, [Symbol.asyncIterator]: pieces };
}

async function collect(source: ValueSource): Promise<Uint8Array> {
  if (source instanceof Uint8Array) return source;
  const pieces: Uint8Array[] = [];
  for await (const piece of source) {
    if (!(piece instanceof Uint8Array)) throw new AspenError("invalid_request", "a source yields Uint8Arrays");
    // The piece is copied, because the source may reuse its buffer.
    pieces.push(new Uint8Array(piece));
  }
  return concatBytes(pieces);
}
