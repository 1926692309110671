import type { KeyValueEntry } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { ClusterSecret, type BackupHead } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { AspenError, SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { createFile, isPresent, renameOver, rm } from "@aspenjs/runtime/internal/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";
import type { Replay } from "../../backups/changes/replay.ts";
import { dataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { FileOwners } from "../directory/file-owners.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";
import { upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import { randomId, type Founded } from "./bootstrap-node.ts";
import { ContentCounter, type RestoredCounts } from "./restored-counts.ts";
import { unpackBackup, type Additions } from "./unpack-backup.ts";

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
  /** Rewrites each batch of the backup's keys and values before the restore stores it. @internal */
  readonly amend?: (entries: readonly KeyValueEntry[]) => readonly KeyValueEntry[];
  /** Adds entries that the backup does not have. @internal */
  readonly additions?: Additions | undefined;
  /** Applies the changes that follow the backup at its destination. @internal */
  readonly replay?: Replay | undefined;
}

/** The first node of a cluster that was restored from a backup. */
export interface RestoredNode extends Founded {
  readonly head: BackupHead;
  /** What the node has, after any changes that follow the backup. @internal */
  readonly counts: RestoredCounts;
  /** SHA-256 of the backup. */
  readonly digest: string;
  /** Whether other nodes can derive the cluster's id from its secret. If not, they learn the id from a member. */
  readonly isClusterIdOfSecret: boolean;
}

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

async function restore(options: RestoreBackupOptions): Promise<RestoredNode> {
  const { directory, nodeId, logger = SILENT_LOGGER } = options;
  const random = createSystemRandom();
  const { ownSecret } = dataPaths(directory);
  const hasSecret = options.secret !== undefined || (await isPresent(ownSecret));
  const secret = hasSecret ? undefined : ClusterSecret.generate(random);
  // The id is derived only from a newly generated secret. An id that is derived from a given secret may already belong
  // to the old cluster, or to another restore of the same backup.
  const clusterId = secret === undefined ? randomId(random) : clusterIdOf(secret);
  const counter = options.replay && new ContentCounter();
  const additions: Additions | undefined = counter && {
    note(entries, deletedKeys) {
      counter.note(entries, deletedKeys);
      options.additions?.note(entries, deletedKeys);
    },
    entries: () => options.additions?.entries() ?? [],
  };
  const unpacking = { ...options, additions: additions ?? options.additions, nodeId, clusterId, random, logger };
  const { node, contentFolders, counts, restored } = await unpackBackup(unpacking);
  if (secret !== undefined) await placeSecret(directory, secret);
  await node.commit(async () => ({ replaced: ["state", "log", ...contentFolders], removed: [] }));
  await upgradeDirectory(directory, logger);
  const { blobCount, documentCount } = counter?.countsAfter(restored.head) ?? restored.head;
  return { ...restored, counts: { ...counts, blobCount, documentCount }, isClusterIdOfSecret: secret !== undefined };
}

/**
 * Puts a new secret into the data directory. That must precede the commit, because a starting node reads its secret
 * before it completes an interrupted restore, and would generate a different secret.
 */
async function placeSecret(directory: string, secret: ClusterSecret): Promise<void> {
  const { ownSecret, staging } = dataPaths(directory);
  const staged = dataPaths(staging).ownSecret;
  await createFile(staged, `${secret.format()}\n`);
  await (await FileOwners.note(directory)).giveNew(staged);
  await renameOver(staged, ownSecret);
}
