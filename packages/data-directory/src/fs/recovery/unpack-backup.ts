import type { BlobStore } from "@aspenjs/blobs";
import { openBlobStore } from "@aspenjs/blobs/fs";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import type { BackupHead, BackupItem, BackupLease } from "@aspenjs/protocol";
import { decodeDocumentCatalog, DOCUMENT_CATALOG_KEY } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Replay, ReplayTarget } from "../../backups/changes/replay.ts";
import { scanBackup } from "../../backups/read-destination.ts";
import { WITHOUT_DOCUMENTS } from "../../migrations/backup-without-documents.ts";
import { dataPaths } from "../../data-paths.ts";
import { assertRoom } from "../directory/disk-room.ts";
import { BootstrapNode, type BootstrapNodeOptions } from "./bootstrap-node.ts";
import { StagedDocuments } from "./staged-documents.ts";

export interface UnpackOptions extends BootstrapNodeOptions {
  readonly source: AsyncIterable<Uint8Array>;
  readonly onBegun?: (head: BackupHead) => void;
  /** Rewrites each batch of the backup's keys and values before the restore stores it. */
  readonly amend?: (entries: readonly KeyValueEntry[]) => readonly KeyValueEntry[];
  readonly additions?: Additions | undefined;
  /** Applies the changes that follow the backup at its destination. */
  readonly replay?: Replay | undefined;
}

/** Sees every entry of a backup and of the changes after it, and then sets entries of its own. */
export interface Additions {
  /** The values are valid only during the call. */
  note(entries: readonly KeyValueEntry[], deletedKeys?: readonly string[]): void;
  entries(): readonly KeyValueEntry[];
}

interface StagedContent {
  readonly blobs: StagedBlobs;
  readonly documents: StagedDocuments;
}

type Items = AsyncGenerator<BackupItem, void>;

/**
 * For estimating the size of the state file: SQLite's pages are not full, and each row also stores revisions and a
 * checksum.
 */
const PAGE_FACTOR = 1.2;
const ROW_BYTES = 40;

/**
 * Builds a node from a backup in the staging directory, which the caller then commits or removes.
 * @throws AspenError as `restoreBackup`
 */
export async function unpackBackup(options: UnpackOptions) {
  const { directory, source, logger, onBegun, additions, replay } = options;
  const items = scanBackup(source);
  const first = await items.next();
  if (first.done === true || first.value.kind !== "head") throw new AspenError("corrupt", "the backup has no head");
  const { head } = first.value;
  onBegun?.(head);
  const stateBytes = PAGE_FACTOR * (head.entryBytes + head.entryCount * ROW_BYTES);
  await assertRoom(directory, "the restore", stateBytes + head.blobBytes + head.documentBytes);
  const node = await BootstrapNode.begin(options);
  const staged = dataPaths(dataPaths(directory).staging);
  const blobs = new StagedBlobs(staged.blobs);
  const documents = new StagedDocuments(staged.documents);
  const content = { blobs, documents };
  try {
    const { digest, listedCount, ...taken } = await takeItems(items, node, content, options);
    const leases = (await replay?.run(head, taken.leases, targetOf(node, content, additions))) ?? taken.leases;
    await blobs.close();
    const { revision, logTimeMs, momentMs: wallMs } = replay?.outcome ?? { ...head, momentMs: head.createdMs };
    const leaseCount = leases.filter(({ isOwnedByKey }) => !isOwnedByKey).length;
    const counts = { keyCount: await node.state.keyCount(logTimeMs), leaseCount };
    if (additions !== undefined) await node.state.change(additions.entries(), []);
    if (listedCount > head.documentCount) logger.log("warn", WITHOUT_DOCUMENTS, { documents: listedCount });
    await documents.sync();
    const contentFolders = [...(blobs.isUsed ? ["blobs"] : []), ...(documents.isUsed ? ["documents"] : [])];
    const created = await node.complete(
      { lastApplied: head.lastApplied, revision, logTimeMs, leases, wallMs },
      replay && ((first) => [replay.noteEntry(first)]),
    );
    return { node, contentFolders, counts, restored: { ...created, head, digest } };
  } catch (error) {
    await Promise.all([blobs.close(), node.state.discard()]);
    throw error;
  }
}

function targetOf(
  { state }: BootstrapNode,
  { blobs, documents }: StagedContent,
  additions: Additions | undefined,
): ReplayTarget {
  return {
    addBlob: (blob, content) => blobs.add(blob, content),
    addDocument: (document, content, isNewest) => documents.add(document, content, isNewest),
    change(puts, deletedKeys) {
      additions?.note(puts, deletedKeys);
      return state.change(puts, deletedKeys);
    },
    update: (keys, rewrite) => state.update("key", keys, rewrite),
    leaseKeyCounts: () => state.leaseKeyCounts(),
  };
}

/**
 * Stores the entries, blobs and documents of the backup.
 * @returns the leases, which are stored last, the backup's digest, and how many documents its catalog lists
 */
async function takeItems(
  items: Items,
  node: BootstrapNode,
  { blobs, documents }: StagedContent,
  { amend, additions, replay }: UnpackOptions,
): Promise<{ readonly leases: readonly BackupLease[]; readonly digest: string; readonly listedCount: number }> {
  const leases: BackupLease[] = [];
  let digest = "";
  let listedCount = 0;
  for await (const item of items) {
    if (item.kind === "entries") {
      const list = item.entries.find(({ key }) => key === DOCUMENT_CATALOG_KEY);
      if (list !== undefined) listedCount = decodeDocumentCatalog(list.value).documents.length;
      additions?.note(item.entries);
      replay?.noteEntries(item.entries);
      await node.state.add(amend?.(item.entries) ?? item.entries);
    } else if (item.kind === "leases") leases.push(...item.leases);
    else if (item.kind === "blob") await blobs.add(item.blob, contentFrom(items, item.blob.byteLength));
    else if (item.kind === "document") await documents.add(item.document, contentFrom(items, item.document.byteLength));
    else if (item.kind === "end") digest = item.digest;
  }
  return { leases, digest, listedCount };
}

/** The blob store of the new node. It is created with the first blob. */
class StagedBlobs {
  isUsed = false;
  readonly #directory: string;
  #store: BlobStore | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  async add({ hash }: ValueBlob, content: AsyncIterable<Uint8Array>): Promise<void> {
    // The node decides which of these blobs it needs, so adding them must not tag them.
    this.#store ??= await openBlobStore({ directory: this.#directory, references: () => [] });
    this.isUsed = true;
    const added = await this.#store.add(content);
    if (added.hash !== hash) throw new AspenError("corrupt", `the backup has wrong content for the blob ${hash}`);
  }

  async close(): Promise<void> {
    const store = this.#store;
    this.#store = undefined;
    await store?.close();
  }
}

/**
 * Yields the next `byteLength` bytes of a blob or a document. `readBackup` ensures that the content follows its header.
 */
async function* contentFrom(items: Items, byteLength: number): AsyncGenerator<Uint8Array, void> {
  for (let missingBytes = byteLength; missingBytes > 0;) {
    const next = await items.next();
    if (next.done === true || next.value.kind !== "content") {
      throw new AspenError("corrupt", "a blob or a document is incomplete");
    }
    missingBytes -= next.value.bytes.byteLength;
    yield next.value.bytes;
  }
}
