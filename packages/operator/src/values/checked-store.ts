/**
 * A store as the command line and the dashboard see it. In the types of `@aspenjs/kv` every entry has a `value`, which
 * is empty when the entry only names a large value. Here it has one only after the code has checked that there is no
 * `blob`. These are types alone: any `LargeValueStore` is a `CheckedStore`, but not the other way round.
 */
import type {
  CallOptions,
  GetMultiRequest,
  GetMultiResult,
  GetRequest,
  GetResult,
  GetStreamRequest,
  KeyValueEntry,
  LargeValueStore,
  ScanRequest,
  ScanResult,
  TransferOptions,
  ValueStream,
  Watch,
  WatchBatch,
  WatchRequest,
  WriteCommand,
  WriteResult,
  WriteResultOf,
} from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";

export type CheckedValue = { readonly blob?: undefined; readonly value: Uint8Array } | { readonly blob: ValueBlob };

export type CheckedEntry = Omit<KeyValueEntry, "value" | "blob"> & CheckedValue;

/** A result, a change or a list, with a `CheckedEntry` in place of each entry. */
export type Checked<Data> = Data extends KeyValueEntry
  ? CheckedEntry
  : Data extends object
    ? { readonly [Name in keyof Data]: Checked<Data[Name]> }
    : Data;

type CheckedWatch = Omit<Watch, typeof Symbol.asyncIterator> & AsyncIterable<Checked<WatchBatch>, undefined>;
type CheckedStream = Omit<ValueStream, "entry"> & { readonly entry: Omit<KeyValueEntry, "value"> };

export interface CheckedStore extends Pick<
  LargeValueStore,
  "putStream" | "readBlob" | "keepLeaseAlive" | "getLease" | "listLeases" | "clusterTime"
> {
  write<Command extends WriteCommand>(
    command: Command,
    options?: CallOptions,
  ): Promise<Checked<WriteResultOf<Command>>>;
  /**
   * This overload exists only so that the compiler accepts a store's generic `write` as matching the signature above.
   */
  write(command: WriteCommand, options?: CallOptions): Promise<Checked<WriteResult>>;
  get(request: GetRequest, options?: CallOptions): Promise<Checked<GetResult>>;
  getMulti(request: GetMultiRequest, options?: CallOptions): Promise<Checked<GetMultiResult>>;
  getStream(request: GetStreamRequest, options?: TransferOptions): Promise<CheckedStream | undefined>;
  scan(request: ScanRequest, options?: CallOptions): Promise<Checked<ScanResult>>;
  watch(request: WatchRequest, options?: CallOptions): Promise<CheckedWatch>;
}
