import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { AspenError, SILENT_LOGGER, type Logger, type NodeId, type ValueBlob } from "@aspenjs/api";
import type { BlobStore } from "@aspenjs/blobs";
import { openBlobStore } from "@aspenjs/blobs/fs";
import {
  clusterIdOf,
  ClusterSecret,
  readBackup,
  type BackupDocument,
  type BackupHead,
  type BackupItem,
  type BackupLease,
} from "@aspenjs/protocol";
import { decodeDocumentCatalog, DOCUMENT_CATALOG_KEY } from "@aspenjs/protocol/internal";
import {
  createFile,
  isPresent,
  makeDirectory,
  PRIVATE_FILE_MODE,
  renameOver,
  syncDirectory,
  syncFile,
} from "@aspenjs/runtime/internal/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { dataPaths, type DataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { assertRoom } from "../directory/disk-room.ts";
import { FileOwners } from "../directory/file-owners.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";
import { upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import { FoundedNode, randomId, type Founded } from "./founded-node.ts";

/** Which backup to restore, and into which directory. */
export interface RestoreBackupOptions {
  /** The data directory for the first node of the new cluster. It must not hold a node yet. */
  readonly directory: string;
  /** The bytes of a backup. */
  readonly source: AsyncIterable<Uint8Array>;
  /**
   * The secret of the new cluster. By default, a new one is generated and stored in `cluster.secret` in the directory.
   */
  readonly secret?: ClusterSecret | undefined;
  /** Ignored: the new cluster always gets a new id, which keeps the old members and tickets out. */
  readonly clusterId?: string;
  readonly nodeId?: NodeId | undefined;
  /**
   * The store of the new log. The default is "segments", because a backup holds no log, and does not say which store
   * its node had.
   */
  readonly logStore?: LogStoreKind | undefined;
  readonly logger?: Logger;
  readonly onBegun?: (head: BackupHead) => void;
}

/** The first node of a cluster that was restored from a backup. */
export interface RestoredNode extends Founded {
  readonly head: BackupHead;
  /** SHA-256 of the backup. */
  readonly digest: string;
  /** Whether other nodes can derive the cluster's id from its secret. If not, they learn the id from a member. */
  readonly isClusterIdOfSecret: boolean;
}

type Items = AsyncGenerator<BackupItem, void>;

/**
 * For estimating the size of the state file: SQLite's pages are not full, and each row also stores revisions and a
 * checksum.
 */
const PAGE_FACTOR = 1.2;
const ROW_BYTES = 40;

/**
 * Makes the first node of a new cluster from a backup. If anything fails, the directory stays as it was. The files belong to
 * the owner of the directory.
 * @throws AspenError `conflict`: the directory holds a node; `corrupt`, `unsupported`, `invalid_request`: the backup cannot be
 * used; `resource_exhausted`: it would not fit; `disk_full`, `forbidden`
 */
export async function restoreBackup(options: RestoreBackupOptions): Promise<RestoredNode> {
  const { directory } = options;
  const paths = dataPaths(directory);
  const wasMissing = async (path: string): Promise<readonly string[]> => ((await isPresent(path)) ? [] : [path]);
  const created = (await Promise.all([paths.ownSecret, paths.lock, directory].map(wasMissing))).flat();
  await assertWithoutNode(directory);
  const stopped = await StoppedDirectory.lock(directory);
  try {
    await assertWithoutNode(directory);
    const restored = await restore(options);
    await stopped.close();
    return restored;
  } catch (error) {
    // If an identity exists, this process or an earlier holder of the lock has committed the directory, so nothing is
    // removed.
    const isCommitted = await isPresent(paths.identity);
    for (const path of isCommitted ? [] : created) await rm(path, { recursive: true, force: true });
    return stopped.closeAfter(error);
  }
}

async function assertWithoutNode(directory: string): Promise<void> {
  const { identity, log, state, blobs, documents } = dataPaths(directory);
  for (const path of [identity, log, state, blobs, documents]) {
    if (!(await isPresent(path))) continue;
    const message =
      `${directory} holds the data of a node: ${path} exists; restore into an empty directory, ` +
      "and keep this one, or the writes since the backup are lost";
    throw new AspenError("conflict", message);
  }
}

const WITHOUT_DOCUMENTS =
  "the backup lacks the content of its documents, which release 0.3.0 left out once a document had a ticket. They are " +
  'empty. If the directory of an old node is left, use "aspen-node recover" on it instead, which first lists what is lost';

async function restore(options: RestoreBackupOptions): Promise<RestoredNode> {
  const { directory, source, nodeId, logStore, logger = SILENT_LOGGER, onBegun } = options;
  const random = createSystemRandom();
  const items = readBackup(source);
  const first = await items.next();
  if (first.done === true || first.value.kind !== "head") throw new AspenError("corrupt", "the backup has no head");
  const { head } = first.value;
  onBegun?.(head);
  const stateBytes = PAGE_FACTOR * (head.entryBytes + head.entryCount * ROW_BYTES);
  await assertRoom(directory, "the restore", stateBytes + head.blobBytes + head.documentBytes);
  const { ownSecret, staging } = dataPaths(directory);
  const hasSecret = options.secret !== undefined || (await isPresent(ownSecret));
  const secret = hasSecret ? undefined : ClusterSecret.generate(random);
  // The id is derived only from a newly generated secret. The id of a given secret may be that of the old cluster, or
  // of another restore of the same backup.
  const clusterId = secret === undefined ? randomId(random) : clusterIdOf(secret);
  const node = await FoundedNode.begin({ directory, clusterId, nodeId, logStore, random, logger });
  try {
    const staged = dataPaths(staging);
    if (head.documentCount > 0) await makeDirectory(staged.documents);
    const { leases, digest, listedCount } = await takeItems(items, node, staged);
    if (listedCount > head.documentCount) logger.log("warn", WITHOUT_DOCUMENTS, { documents: listedCount });
    if (head.documentCount > 0) await syncDirectory(staged.documents);
    if (secret !== undefined) await placeSecret(directory, secret);
    const replaced = [
      ...["state", "log"],
      ...(head.blobCount > 0 ? ["blobs"] : []),
      ...(head.documentCount > 0 ? ["documents"] : []),
    ];
    const old = { ...head, leases, wallMs: head.createdMs };
    const founded = await node.commit(old, async () => ({ replaced, removed: [] }));
    await upgradeDirectory(directory, logger);
    return { ...founded, head, digest, isClusterIdOfSecret: secret !== undefined };
  } catch (error) {
    await node.state.discard();
    throw error;
  }
}

/**
 * Puts a new secret into the data directory. That must precede the commit, because a starting node reads its secret
 * before it completes an interrupted restore, and would create another one.
 */
async function placeSecret(directory: string, secret: ClusterSecret): Promise<void> {
  const { ownSecret, staging } = dataPaths(directory);
  const staged = dataPaths(staging).ownSecret;
  await createFile(staged, `${secret.format()}\n`);
  await (await FileOwners.note(directory)).giveNew(staged);
  await renameOver(staged, ownSecret);
}

/**
 * Stores the entries, blobs and documents of the backup.
 * @returns the leases, which are stored last, the backup's digest, and how many documents its catalog lists
 */
async function takeItems(
  items: Items,
  node: FoundedNode,
  staging: DataPaths,
): Promise<{ readonly leases: readonly BackupLease[]; readonly digest: string; readonly listedCount: number }> {
  const leases: BackupLease[] = [];
  let blobs: BlobStore | undefined;
  let digest = "";
  let listedCount = 0;
  try {
    for await (const item of items) {
      if (item.kind === "entries") {
        const list = item.entries.find(({ key }) => key === DOCUMENT_CATALOG_KEY);
        if (list !== undefined) listedCount = decodeDocumentCatalog(list.value).documents.length;
        await node.state.add(item.entries);
      } else if (item.kind === "leases") leases.push(...item.leases);
      else if (item.kind === "blob") {
        blobs ??= await openBlobStore({ directory: staging.blobs });
        await takeBlob(items, item.blob, blobs);
      } else if (item.kind === "document") await takeDocument(items, item.document, staging.documents);
      else if (item.kind === "end") digest = item.digest;
    }
  } finally {
    await blobs?.close();
  }
  return { leases, digest, listedCount };
}

async function takeBlob(items: Items, { hash, byteLength }: ValueBlob, blobs: BlobStore): Promise<void> {
  const added = await blobs.add(contentFrom(items, byteLength));
  if (added.hash !== hash) throw new AspenError("corrupt", `the backup has wrong content for the blob ${hash}`);
}

async function takeDocument(items: Items, document: BackupDocument, directory: string): Promise<void> {
  // A document that was never used has no file.
  if (document.byteLength === 0) return;
  const path = join(directory, `${document.documentId}.sqlite`);
  await writeFile(path, contentFrom(items, document.byteLength), { mode: PRIVATE_FILE_MODE });
  await syncFile(path);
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
