import {
  AspenError,
  type BlobCollection,
  type CallOptions,
  type KeyValueEntry,
  type KeyValueStore,
  type MemberBlobVerification,
  type Random,
  type StoredBlob,
  type StoredBlobStatus,
  type TransferOptions,
  type ValueBlob,
  type ValueSource,
} from "@aspenjs/api";
import { assertUserKey, BLOB_SHARE_PREFIX, encodeContinuation } from "@aspenjs/api/internal";
import type { BlobReads } from "@aspenjs/blobs";
// Through the main entry, every command of the command line would load the blob store.
import { openDirectory, parseBlobHash } from "@aspenjs/blobs/internal";
import { decodeClientTicket, protocolLimits } from "@aspenjs/protocol";
import { bindCallbacks, bytesToHex } from "@aspenjs/runtime/internal";
import type { CallDriver } from "../calls/call-driver.ts";
import { issueTicketRequest } from "../calls/request-validation.ts";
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

/** Prefixes of the keys of tags, and of blobs that a ticket shares. */
const TAG_PREFIX = "blob-tags/";
const SHARE_ID_BYTES = 16;
/** The tickets of release 0.2.0 for one blob have a common key, which ends with the hash. */
const OWN_SHARE_KEY = new RegExp(`^${BLOB_SHARE_PREFIX}[0-9a-f]{64}/[0-9a-f]{${2 * SHARE_ID_BYTES}}$`);

/** The key by which this ticket alone keeps a blob. `undefined` for any other text. */
export function shareKeyOf(ticket: string): string | undefined {
  const outcome = decodeClientTicket(ticket.trim());
  const [key = "", ...others] = outcome.kind === "accepted" ? outcome.ticket.keyPrefixes : [];
  return others.length === 0 && OWN_SHARE_KEY.test(key) ? key : undefined;
}

export interface RemoteBlobsParts {
  readonly driver: CallDriver;
  readonly streams: ValueStreams;
  readonly references: ValueReferences;
  /** For tags, which are keys. */
  readonly store: KeyValueStore;
  readonly random: Random;
}

export class RemoteBlobs implements BlobClient {
  readonly tags: BlobTags;
  readonly #driver: CallDriver;
  readonly #streams: ValueStreams;
  readonly #references: ValueReferences;
  readonly #random: Random;

  constructor({ driver, streams, references, store, random }: RemoteBlobsParts) {
    this.#random = random;
    this.#driver = driver;
    this.#streams = streams;
    this.#references = references;
    this.tags = new RemoteBlobTags({ references, store }, (hash, options) => this.#nameable(hash, options));
  }

  async add(source: ValueSource, { tag, ...options }: AddBlobOptions = {}): Promise<ValueBlob> {
    if (tag !== undefined) assertTagName(tag);
    const blob = writeBlob(this.#streams, source, options);
    if (tag !== undefined) await this.#references.set({ key: TAG_PREFIX + tag }, blob, options);
    return blob;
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
    // The progress of single blobs says nothing of the whole.
    const { onProgress: _each, ...call } = options;
    const reads: BlobReads = {
      sizeOf: async (child) => (await this.status(child, call))?.byteLength,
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

  async delete(hash: string, options?: CallOptions): Promise<void> {
    const request = { kind: "deleteBlob", hash: parseBlobHash(hash) } as const;
    const isDeleted = await this.#driver.run({ ...options, repeatability: "repeatable" }, async (call) => {
      const count = await this.#driver.request(call, request.kind, () => request);
      // An attempt whose answer came too late leaves nothing for the next one to delete.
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
    const blob = await this.#nameable(hash, options);
    // Each ticket has a key of its own, which ends with it. Its length is fixed, so no other key begins with it.
    const key = `${BLOB_SHARE_PREFIX}${blob.hash}/${bytesToHex(this.#random.bytes(SHARE_ID_BYTES))}`;
    const request = issueTicketRequest({
      access: "read",
      keyPrefixes: [key],
      ...(ttlMs === undefined ? {} : { ttlMs }),
    });
    // In this order, a ticket that is refused leaves no key, and the key does not end before the ticket.
    const ticket = await this.#driver.call(request, options);
    await this.#references.set({ key, ...(ttlMs === undefined ? {} : { ttlMs }) }, blob, options);
    return ticket;
  }

  /** A key that names a directory keeps its files, too. */
  async #nameable(hash: string, options: CallOptions | undefined): Promise<ValueBlob> {
    const blob = await this.#existing(hash, options);
    return (await this.getDirectory(hash, {}, options)) === undefined ? blob : { ...blob, format: "sequence" };
  }

  async #existing(hash: string, options: CallOptions | undefined): Promise<ValueBlob> {
    const status = await this.status(hash, options);
    if (status !== undefined) return { hash: status.hash, byteLength: status.byteLength };
    throw new AspenError("not_found", `no node has blob ${hash}, or the ticket does not reach it`);
  }
}

/** @throws AspenError `not_found` */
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

/** A tag names nothing once another program has set its key to a small value. */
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
