import { openDirectory, parseBlobHash, type BlobReads } from "@aspenjs/blobs/internal";
import type {
  BlobCollection,
  CallOptions,
  KeyValueEntry,
  KeyValueStore,
  MemberBlobVerification,
  StoredBlob,
  StoredBlobStatus,
  TransferOptions,
  ValueSource,
} from "@aspenjs/kv";
import { assertUserKey, BLOB_SHARE_PREFIX, encodeContinuation } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
// This import avoids the package's main entry, which would make every command of the command line load the blob store.
import { decodeClientTicket, protocolLimits } from "@aspenjs/protocol";
import { bindCallbacks, bytesToHex } from "@aspenjs/runtime/internal";
import { issueTicketRequest } from "../arguments/request-validation.ts";
import type { CallPipeline } from "../pipeline/call-pipeline.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import type {
  AddBlobOptions,
  BlobClient,
  BlobContent,
  BlobList,
  BlobListRequest,
  BlobRange,
  BlobTag,
  BlobTags,
} from "./blob-client.ts";
import { readBlob, resolveRange } from "./read-blob.ts";
import type { ValueReferences } from "./value-references.ts";
import type { ValueStreams } from "./value-streams.ts";
import { writeBlob } from "./write-blob.ts";
import { isKeyOfOneTicket, SHARE_ID_BYTES } from "../arguments/blob-share-keys.ts";

/** A tag is stored as a key with this prefix. */
const TAG_PREFIX = "blob-tags/";

/**
 * Returns the key that keeps a blob alive for this ticket alone, or `undefined` if the text is not such a blob ticket.
 */
export function shareKeyOf(ticket: string): string | undefined {
  const outcome = decodeClientTicket(ticket.trim());
  const [key = "", ...others] = outcome.kind === "accepted" ? outcome.ticket.keyPrefixes : [];
  return others.length === 0 && isKeyOfOneTicket(key) ? key : undefined;
}

export interface RemoteBlobsParts {
  readonly driver: CallDriver;
  readonly pipeline: CallPipeline;
  readonly streams: ValueStreams;
  readonly references: ValueReferences;
  /** The store that holds the tags, which are ordinary keys. */
  readonly store: KeyValueStore;
  readonly random: Random;
}

export class RemoteBlobs implements BlobClient {
  readonly tags: BlobTags;
  readonly #driver: CallDriver;
  readonly #pipeline: CallPipeline;
  readonly #streams: ValueStreams;
  readonly #references: ValueReferences;
  readonly #random: Random;

  constructor({ driver, pipeline, streams, references, store, random }: RemoteBlobsParts) {
    this.#random = random;
    this.#driver = driver;
    this.#pipeline = pipeline;
    this.#streams = streams;
    this.#references = references;
    this.tags = new RemoteBlobTags({ references, store }, (hash, options) =>
      pipeline.runSubRequests(options, (subOptions) => this.#nameable(hash, subOptions)),
    );
  }

  async add(source: ValueSource, { tag, ...options }: AddBlobOptions = {}): Promise<ValueBlob> {
    if (tag !== undefined) assertTagName(tag);
    const isStream = !(source instanceof Uint8Array);
    return this.#pipeline.runSubRequests(options, async (subOptions) => {
      const blob = writeBlob(this.#streams, isStream ? source : new Uint8Array(source), subOptions);
      if (tag === undefined) await this.#tagByHash(await blob, subOptions);
      else await this.#references.set({ key: TAG_PREFIX + tag }, blob, subOptions, isStream);
      return blob;
    });
  }

  /** Keeps a blob until `delete`, with a tag that is named by the blob's hash. */
  async #tagByHash(blob: ValueBlob, options: CallOptions): Promise<void> {
    try {
      await this.#references.set({ key: TAG_PREFIX + blob.hash }, blob, options);
    } catch (cause) {
      if (!AspenError.isCode(cause, "forbidden")) throw cause;
      const problem = `the blob is not kept, because the ticket may not write its tag ${TAG_PREFIX}${blob.hash}`;
      const remedy = "Give it a tag that the ticket covers, or store the content as the value of a key";
      throw new AspenError("forbidden", `${problem}. ${remedy}`, { details: cause.details, cause });
    }
  }

  async get(hash: string, range: BlobRange = {}, options?: TransferOptions): Promise<BlobContent> {
    const blob = await this.#existing(hash, options);
    resolveRange(range, blob.byteLength);
    const pieces = readBlob(this.#streams, blob, range, bindCallbacks(options));
    return { byteLength: blob.byteLength, [Symbol.asyncIterator]: () => pieces };
  }

  getDirectory(
    hash: string,
    { start }: Pick<BlobRange, "start"> = {},
    options: TransferOptions = {},
  ): Promise<BlobContent | undefined> {
    // `onProgress` is dropped, because the progress of each file's blob says nothing about the whole directory.
    const { onProgress: _each, ...call } = options;
    const reads: BlobReads = {
      sizeOf: async (child) => (await this.#readableStatus(child, call))?.byteLength,
      read: (blob, range) => readBlob(this.#streams, blob, range, call),
    };
    return openDirectory(reads, parseBlobHash(hash), start);
  }

  async list({ after, limit }: BlobListRequest = {}, options?: CallOptions): Promise<BlobList<StoredBlob>> {
    const request = {
      kind: "listBlobs",
      after: after === undefined ? undefined : parseBlobHash(after),
      limit: pageLimit(limit),
    } as const;
    const { blobs, isTruncated } = await this.#driver.call(request, options);
    return { items: blobs, isTruncated };
  }

  async status(hash: string, options?: CallOptions): Promise<StoredBlobStatus | undefined> {
    return this.#driver.call({ kind: "blobStatus", hash: parseBlobHash(hash) }, options);
  }

  /** Returns `undefined` also for a blob that the ticket does not reach, which a read reports like a missing one. */
  async #readableStatus(hash: string, options: CallOptions | undefined): Promise<StoredBlobStatus | undefined> {
    try {
      return await this.status(hash, options);
    } catch (error) {
      if (AspenError.isCode(error, "forbidden") && error.details["hash"] !== undefined) return undefined;
      throw error;
    }
  }

  async delete(given: string, options?: CallOptions): Promise<void> {
    const hash = parseBlobHash(given);
    return this.#pipeline.runSubRequests(options, async (subOptions) => {
      // The first attempt leaves the tag alone, so that a ticket that may not delete blobs changes nothing.
      try {
        await this.#deleteContent(hash, subOptions);
      } catch (error) {
        const tag = AspenError.isCode(error, "conflict") ? await this.tags.get(hash, subOptions) : undefined;
        if (tag?.hash !== hash) throw error;
        await this.#deleteWithTag(tag, subOptions);
      }
    });
  }

  /** Deletes the tag of `add` and then its blob. The tag is set again if something else still needs the blob. */
  async #deleteWithTag({ name, ...blob }: BlobTag, options: CallOptions): Promise<void> {
    await this.tags.delete(name, options);
    try {
      await this.#deleteContent(blob.hash, options);
    } catch (error) {
      if (AspenError.isCode(error, "conflict")) await this.#tagByHash(blob, options);
      throw error;
    }
  }

  async #deleteContent(hash: string, options: CallOptions): Promise<void> {
    const request = { kind: "deleteBlob", hash } as const;
    const isDeleted = await this.#driver.run({ ...options, repeatability: "repeatable" }, async (call) => {
      const count = await this.#driver.request(call, request.kind, () => request);
      // An earlier attempt whose response was lost may have deleted the blob, so a count of zero is then a success too.
      return count > 0 || call.policy.mayHaveTakenEffect;
    });
    if (isDeleted) return;
    throw new AspenError("not_found", `no node has blob ${request.hash}`);
  }

  async collect(
    { isDryRun = false }: { readonly isDryRun?: boolean } = {},
    options?: CallOptions,
  ): Promise<readonly BlobCollection[]> {
    return this.#driver.call({ kind: "collectBlobs", isDryRun }, options);
  }

  async startVerification(options?: CallOptions): Promise<readonly MemberBlobVerification[]> {
    return this.#driver.call({ kind: "verifyBlobs", isStarting: true }, options);
  }

  async verification(options?: CallOptions): Promise<readonly MemberBlobVerification[]> {
    return this.#driver.call({ kind: "verifyBlobs", isStarting: false }, options);
  }

  async ticket(hash: string, { ttlMs, ...options }: CallOptions & { readonly ttlMs?: number } = {}): Promise<string> {
    return this.#pipeline.runSubRequests(options, (subOptions) => this.#ticket(hash, ttlMs, subOptions));
  }

  async #ticket(hash: string, ttlMs: number | undefined, options: CallOptions): Promise<string> {
    const blob = await this.#nameable(hash, options);
    // Each ticket gets its own key, which keeps the blob alive and expires with the ticket. The ticket allows the key
    // as a prefix, and the key's fixed length ensures that the key of no other ticket begins with it.
    const key = `${BLOB_SHARE_PREFIX}${blob.hash}/${bytesToHex(this.#random.bytes(SHARE_ID_BYTES))}`;
    const request = issueTicketRequest({
      access: "read",
      keyPrefixes: [key],
      ...(ttlMs === undefined ? {} : { ttlMs }),
    });
    // The ticket is issued before the key is set, so that a rejected ticket leaves no key, and the key does not expire
    // first.
    const ticket = await this.#driver.call(request, options);
    await this.#references.set({ key, ...(ttlMs === undefined ? {} : { ttlMs }) }, blob, options);
    return ticket;
  }

  /**
   * Returns the reference to store in a key. A directory is marked as a sequence, so that the key keeps its files alive
   * too.
   */
  async #nameable(hash: string, options: CallOptions | undefined): Promise<ValueBlob> {
    const blob = await this.#existing(hash, options);
    return (await this.getDirectory(hash, {}, options)) === undefined ? blob : { ...blob, format: "sequence" };
  }

  async #existing(hash: string, options: CallOptions | undefined): Promise<ValueBlob> {
    const status = await this.#readableStatus(hash, options);
    if (status !== undefined) return { hash: status.hash, byteLength: status.byteLength };
    throw new AspenError("not_found", `no node has blob ${hash}, or the ticket does not reach it`);
  }
}

/** Looks up a blob by its hash. @throws AspenError `not_found` */
type FindBlob = (hash: string, options: CallOptions | undefined) => Promise<ValueBlob>;

class RemoteBlobTags implements BlobTags {
  readonly #references: ValueReferences;
  readonly #store: KeyValueStore;
  readonly #existing: FindBlob;

  constructor({ references, store }: Pick<RemoteBlobsParts, "references" | "store">, existing: FindBlob) {
    this.#references = references;
    this.#store = store;
    this.#existing = existing;
  }

  async set(name: string, hash: string, options?: CallOptions): Promise<BlobTag> {
    assertTagName(name);
    const blob = this.#existing(hash, options);
    await this.#references.set({ key: TAG_PREFIX + name }, blob, options);
    return { name, ...(await blob) };
  }

  async get(name: string, options?: CallOptions): Promise<BlobTag | undefined> {
    assertTagName(name);
    const entry = await this.#references.get(TAG_PREFIX + name, options);
    return entry && tagOf(entry);
  }

  async list(
    { after, limit, prefix = "" }: BlobListRequest & { readonly prefix?: string } = {},
    options?: CallOptions,
  ): Promise<BlobList<BlobTag>> {
    const range = { kind: "prefix", prefix: TAG_PREFIX + prefix } as const;
    const continuation =
      after === undefined ? {} : { continuation: encodeContinuation({ after: TAG_PREFIX + after, reverse: false }) };
    const page = await this.#store.scan({ range, limit: pageLimit(limit), ...continuation }, options);
    return { items: page.entries.flatMap((entry) => tagOf(entry) ?? []), isTruncated: page.isTruncated };
  }

  async delete(name: string, options?: CallOptions): Promise<boolean> {
    assertTagName(name);
    const { deletedCount } = await this.#store.write({ kind: "delete", key: TAG_PREFIX + name }, options);
    return deletedCount > 0;
  }
}

/**
 * Returns the tag that an entry stands for, or `undefined` if an application has overwritten the key with an inline
 * value.
 */
function tagOf({ key, blob }: KeyValueEntry): BlobTag | undefined {
  return blob && { name: key.slice(TAG_PREFIX.length), ...blob };
}

function assertTagName(name: string): void {
  if (name === "") throw new AspenError("invalid_request", "a tag needs a name");
  assertUserKey(TAG_PREFIX + name);
}

function pageLimit(limit: number = protocolLimits.listedBlobsMax): number {
  if (Number.isInteger(limit) && limit >= 1 && limit <= protocolLimits.listedBlobsMax) return limit;
  throw new AspenError("invalid_request", `a page has 1 to ${protocolLimits.listedBlobsMax} items, not ${limit}`);
}
