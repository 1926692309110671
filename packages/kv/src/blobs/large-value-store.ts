import type { ValueBlob } from "@aspenjs/ports";
import type { CallOptions } from "../call-options.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import type { LeaseBinding } from "../leases/lease.ts";
import type { GetRequest, ReadLabel } from "../reads/read.ts";
import type { SetResult } from "../writes/write-command.ts";

/**
 * Options of a call that moves content of any size. Its deadline is for progress: the call fails with `timeout` when
 * nothing has moved for `deadlineMs`, however long the whole takes.
 */
export interface TransferOptions extends CallOptions {
  /** Called with the bytes that have moved so far. */
  readonly onProgress?: (movedBytes: number) => void;
}

/** Content, whole or piece by piece. */
export type ValueSource = Uint8Array | AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Sets a key to the bytes of a stream, which may be larger than memory. */
export interface PutStreamRequest extends LeaseBinding {
  readonly key: string;
  readonly source: ValueSource;
  /** The size of the content, if it is known. A node without room for it then rejects the call at once. */
  readonly byteLength?: number;
}

/** The result of setting a key from a stream, with the number of bytes that were stored. */
export interface PutStreamResult extends SetResult {
  readonly byteLength: number;
}

/** Asks for the value of a key, or for a range of its bytes, as a stream. */
export interface GetStreamRequest extends GetRequest {
  /** The first byte to return. Default: 0. */
  readonly start?: number;
  /** The offset after the last byte to return. Default: the end of the value. */
  readonly end?: number;
}

/** A value that is read piece by piece. It stays the value of this revision, even when the key changes meanwhile. */
export interface ValueStream extends ReadLabel, AsyncIterable<Uint8Array> {
  /** The entry of the key. Its `value` is empty, because the content comes from the stream. */
  readonly entry: KeyValueEntry;
  /** The size of the whole value. */
  readonly byteLength: number;
}

/** A store with values of any size. `write` and `get` handle large values like small ones, in memory. */
export interface LargeValueStore extends KeyValueStore {
  /** Sets a key to content that need not fit in memory. Readers see the old value until all of it is stored. */
  putStream(request: PutStreamRequest, options?: TransferOptions): Promise<PutStreamResult>;
  /** Opens the value of a key as a stream. Resolves with `undefined` if the key does not exist. */
  getStream(request: GetStreamRequest, options?: TransferOptions): Promise<ValueStream | undefined>;
  /** Reads a large value that an entry names in `blob`. */
  readBlob(blob: ValueBlob, options?: CallOptions): Promise<Uint8Array>;
}
