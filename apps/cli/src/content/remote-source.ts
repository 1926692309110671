import type { BlobClient } from "@aspenjs/client";
import type { GetStreamRequest, ReadLabel, TransferOptions } from "@aspenjs/kv";
import type { CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";

/** A value or blob that is read from the cluster. */
export interface RemoteSource {
  /** The hash of the blob, or `undefined` for a small value, which is not stored as a blob. */
  readonly hash: string | undefined;
  readonly byteLength: number;
  /** Whether the content is a directory whose files are separate blobs. `hash` is then the hash of their list. */
  readonly isCollection: boolean;
  /** The whole content. */
  readonly pieces: AsyncIterable<Uint8Array>;
  /** Requests the content again from byte `start` on, to resume a download. */
  readFrom(start: number): Promise<AsyncIterable<Uint8Array>>;
}

/**
 * Opens a blob or a stored directory for reading.
 * @throws AspenError `not_found` if there is no such blob
 */
export async function openBlob(blobs: BlobClient, hash: string, options: TransferOptions): Promise<RemoteSource> {
  const directory = await blobs.getDirectory(hash, {}, options);
  if (directory !== undefined) {
    const readFrom = async (start: number) => {
      const rest = await blobs.getDirectory(hash, { start }, options);
      if (rest !== undefined) return rest;
      throw new AspenError("not_found", "the directory was removed meanwhile");
    };
    return { hash, isCollection: true, byteLength: directory.byteLength, pieces: directory, readFrom };
  }
  const content = await blobs.get(hash, {}, options);
  return {
    isCollection: false,
    hash,
    byteLength: content.byteLength,
    pieces: content,
    readFrom: (start) => blobs.get(hash, { start }, options),
  };
}

/** Opens the value of a key for reading, or returns `undefined` if the key does not exist. */
export async function openValue(
  store: CheckedStore,
  request: GetStreamRequest,
  options: TransferOptions,
): Promise<(RemoteSource & ReadLabel) | undefined> {
  const stream = await store.getStream(request, options);
  if (stream === undefined) return undefined;
  const { consistency, appliedIndex, revision } = stream;
  const hash = stream.entry.blob?.hash;
  return {
    consistency,
    appliedIndex,
    revision,
    isCollection: false,
    hash,
    byteLength: stream.byteLength,
    pieces: stream,
    readFrom: async (start) => {
      const rest = await store.getStream({ ...request, start }, options);
      if (rest !== undefined && rest.entry.blob?.hash === hash) return rest;
      throw new AspenError("conflict", `key "${request.key}" has changed meanwhile. Run the command again`);
    },
  };
}
