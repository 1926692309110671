import { addDirectoryStream } from "@aspenjs/blobs";
import { openDirectory } from "@aspenjs/blobs/internal";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import type { BlobClient, BlobTag } from "@aspenjs/client";
import {
  decodeValueBlob,
  limits,
  type KeyValueEntry,
  type KeyValueStore,
  type LargeValueStore,
  type MemberBlobVerification,
} from "@aspenjs/kv";
import { encodeValueBlob, withValueBlob } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";

const TAG_PREFIX = "blob-tags/";
const NODE_IDS = [1, 2, 3];

/** Blobs in memory, and the large values of a store that consist of them. A cluster behaves likewise. */
export class MemoryBlobs {
  readonly content = createMemoryBlobStore({ references: () => [] });
  /** What the members answer, one after the other. */
  plannedVerifications: readonly (readonly MemberBlobVerification[])[] = [];
  #verifications: (readonly MemberBlobVerification[])[] = [];
  readonly #store: KeyValueStore;

  constructor(store: KeyValueStore) {
    this.#store = store;
  }

  readonly client: BlobClient = {
    add: async (source, { tag, onProgress, isDirectory = false } = {}) => {
      const blob = isDirectory
        ? await addDirectoryStream(this.content, source as AsyncIterable<Uint8Array>)
        : await this.content.add(source, onProgress === undefined ? {} : { onProgress });
      if (tag !== undefined) await this.client.tags.set(tag, blob.hash);
      return { hash: blob.hash, byteLength: blob.byteLength };
    },
    get: async (hash, range = {}) => {
      const { byteLength } = await this.#existing(hash);
      const pieces = this.content.stream(hash, range);
      return { byteLength, [Symbol.asyncIterator]: () => pieces };
    },
    getDirectory: (hash, { start } = {}) => {
      const sizeOf = async (child: string) => {
        const status = this.content.status(child);
        return status.kind === "absent" ? undefined : status.byteLength;
      };
      return openDirectory({ sizeOf, read: (blob, range) => this.content.stream(blob.hash, range) }, hash, start);
    },
    list: async ({ after, limit = 1_000 } = {}) => {
      const found = this.content.list({ limit: Math.min(limit + 1, 1_000), ...(after === undefined ? {} : { after }) });
      const items = found.slice(0, limit).map(async ({ hash, byteLength }) => {
        return { hash, byteLength, keyCount: await this.#keyCount(hash), state: "complete" as const };
      });
      return { items: await Promise.all(items), isTruncated: found.length > limit };
    },
    status: async (hash) => {
      const status = this.content.status(hash);
      if (status.kind === "absent") return undefined;
      const copies = NODE_IDS.map((nodeId) => ({ nodeId, state: nodeId === 3 ? undefined : status.kind }));
      return { hash, byteLength: status.byteLength, keyCount: await this.#keyCount(hash), copies };
    },
    delete: async (hash) => {
      await this.#existing(hash);
      if ((await this.#keyCount(hash)) > 0) throw new AspenError("conflict", `keys name blob ${hash}`);
      await this.content.delete(hash);
    },
    collect: async ({ isDryRun = false } = {}) => [{ nodeId: 1, ...(await this.content.collectGarbage({ isDryRun })) }],
    startVerification: async () => {
      this.#verifications = [...this.plannedVerifications];
      return this.client.verification();
    },
    verification: async () =>
      (this.#verifications.length > 1 ? this.#verifications.shift() : this.#verifications[0]) ?? [],
    ticket: async (hash) => `a ticket for ${(await this.#existing(hash)).hash}`,
    tags: {
      set: async (name, hash) => {
        const blob = await this.#reference(hash);
        await this.#store.write({ kind: "set", key: TAG_PREFIX + name, value: encodeValueBlob(blob) });
        return { name, ...blob };
      },
      get: async (name) => tagOf((await this.#store.get({ key: TAG_PREFIX + name })).entry),
      list: async () => {
        const { entries } = await this.#store.scan({ range: { kind: "prefix", prefix: TAG_PREFIX }, limit: 1_000 });
        return { items: entries.flatMap((entry) => tagOf(entry) ?? []), isTruncated: false };
      },
      delete: async (name) => {
        const { deletedCount } = await this.#store.write({ kind: "delete", key: TAG_PREFIX + name });
        return deletedCount > 0;
      },
    },
  };

  /** The store as a client shows it. Methods of the store that a test has replaced stay in use. */
  get store(): LargeValueStore {
    const store = this.#store;
    const shown = (entries: readonly KeyValueEntry[]) => entries.map(withValueBlob);
    return {
      write: async (command, options) => {
        const isLarge = command.kind === "set" && command.value.byteLength > limits.valueBytesMax;
        if (!isLarge) return withBlobs(await store.write(command, options));
        const value = encodeValueBlob(await this.client.add(command.value));
        return withBlobs(await store.write({ ...command, value }, options));
      },
      get: async (request, options) => {
        const result = await store.get(request, options);
        return result.entry === undefined ? result : { ...result, entry: withValueBlob(result.entry) };
      },
      getMulti: async (request, options) => {
        const result = await store.getMulti(request, options);
        const entries = result.entries.map(async (stored) => {
          const entry = stored && withValueBlob(stored);
          if (entry?.blob === undefined || request.omitLargeValues === true) return entry;
          return { ...entry, value: await this.content.read(entry.blob.hash) };
        });
        return { ...result, entries: await Promise.all(entries) };
      },
      scan: async (request, options) => {
        const result = await store.scan(request, options);
        return { ...result, entries: shown(result.entries) };
      },
      readBlob: async ({ hash }) => {
        const pieces: Uint8Array[] = [];
        for await (const piece of await this.client.get(hash)) pieces.push(piece);
        return Buffer.concat(pieces);
      },
      putStream: async ({ source, byteLength: _known, ...target }, options) => {
        const added = await this.client.add(source, options);
        const blob = options && "isDirectory" in options ? await this.#reference(added.hash) : added;
        const result = await store.write({ kind: "set", value: encodeValueBlob(blob), ...target });
        return { ...result, byteLength: blob.byteLength };
      },
      getStream: async ({ start = 0, end, ...request }, { onProgress: _onProgress, ...options } = {}) => {
        const { entry, ...label } = await store.get(request, options);
        if (entry === undefined) return undefined;
        const blob = decodeValueBlob(entry.value);
        const byteLength = blob?.byteLength ?? entry.value.byteLength;
        const range = { start, end: end ?? byteLength };
        const pieces =
          blob === undefined ? once(entry.value.subarray(start, end)) : this.content.stream(blob.hash, range);
        const named = { ...withValueBlob(entry), value: new Uint8Array(0) };
        return { ...label, entry: named, byteLength, [Symbol.asyncIterator]: () => pieces };
      },
      keepLeaseAlive: store.keepLeaseAlive.bind(store),
      getLease: store.getLease.bind(store),
      listLeases: store.listLeases.bind(store),
      watch: async (request, options) => {
        const watch = await store.watch(request, options);
        return {
          fromRevision: watch.fromRevision,
          close: () => watch.close(),
          [Symbol.asyncDispose]: () => watch.close(),
          async *[Symbol.asyncIterator]() {
            for await (const batch of watch) yield withBlobs(batch);
          },
        };
      },
    };
  }

  async #reference(hash: string): Promise<ValueBlob> {
    const blob = await this.#existing(hash);
    return (await this.client.getDirectory(hash)) === undefined ? blob : { ...blob, format: "sequence" };
  }

  async #existing(hash: string): Promise<ValueBlob> {
    const status = this.content.status(hash);
    if (status.kind === "absent") throw new AspenError("not_found", `no node has blob ${hash}`);
    return { hash, byteLength: status.byteLength };
  }

  async #keyCount(hash: string): Promise<number> {
    const { entries } = await this.#store.scan({ range: { kind: "prefix", prefix: "" }, limit: 1_000 });
    return entries.filter(({ value }) => decodeValueBlob(value)?.hash === hash).length;
  }
}

/** Results and changes name large values in `blob`, and leave `value` empty. */
function withBlobs<Data>(data: Data): Data {
  if (typeof data !== "object" || data === null) return data;
  if (Array.isArray(data)) return data.map(withBlobs) as Data;
  if ("modRevision" in data) return withValueBlob(data as unknown as KeyValueEntry) as Data;
  return Object.fromEntries(Object.entries(data).map(([name, part]) => [name, withBlobs(part)])) as Data;
}

function tagOf(entry: KeyValueEntry | undefined): BlobTag | undefined {
  const blob = entry && decodeValueBlob(entry.value);
  return entry && blob && { name: entry.key.slice(TAG_PREFIX.length), ...blob };
}

async function* once(value: Uint8Array): AsyncGenerator<Uint8Array, undefined> {
  if (value.byteLength > 0) yield value;
}
