/**
 * Makes a node the only voter of a new cluster, when its cluster has lost its majority, or it is the only node and is
 * damaged.
 *
 * The new state and log are built next to the old ones, from copies. Only `commit` changes what the next start finds,
 * and it keeps the old files in a folder of their own. Blobs stay where they are: the old and the new state refer to
 * the same ones.
 */
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import type { LogIndex, LogState, Membership, NodeId, SnapshotReader } from "@aspenjs/ports";
import {
  decodeBackupEntries,
  decodeBackupLeases,
  decodeDocumentCatalog,
  decodeNodeRegistry,
  DOCUMENT_CATALOG_KEY,
  documentEntries,
  encodeDocumentCatalog,
  encodeLogCommand,
  documentsIn,
  NODE_REGISTRY_KEY,
} from "@aspenjs/protocol/internal";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isPresent, replaceFile, rm } from "@aspenjs/runtime/internal/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { dataPaths } from "../../data-paths.ts";
import { faultError } from "../../fault-error.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { assertRoom, bytesOfFiles } from "../directory/disk-room.ts";
import { formatIdentityRecord, logStoreField, type IdentityRecord } from "../directory/identity-record.ts";
import { STATE_PATH } from "../directory/sqlite-records.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";
import { upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import { BootstrapNode, randomId, type Founded, type OldState } from "./bootstrap-node.ts";
import { keepCurrentFiles, storeFiles } from "./kept-files.ts";
import { MissingBlobs, type MissingValues } from "./missing-blobs.ts";
import { findDocuments, type RecoveredDocuments } from "./missing-documents.ts";
import { withOldState, type Losses, type OldStateTask } from "./old-state.ts";
import {
  CATALOG_PATH,
  listDocumentsAgain,
  salvageFiles,
  salvageIdentity,
  type SalvagedFiles,
} from "./salvaged-files.ts";
import { assertNoForeignParts } from "../directory/foreign-parts.ts";
import { DIRECTORY_VERSION } from "../directory/directory-record.ts";

/** Which surviving node is to become the first node of a new cluster. */
export interface PrepareRecoveryOptions {
  /** The data directory of a stopped node. */
  readonly directory: string;
  /** Ignored: the new cluster always gets a new id, which keeps the old members and tickets out. */
  readonly clusterId?: string;
  /** The store of the new log. By default LMDB if that was chosen for the directory, and else segments. */
  readonly logStore?: LogStoreKind | undefined;
  readonly logger?: Logger;
  /** Aborts the preparation. The call then throws the signal's reason. */
  readonly signal?: AbortSignal;
}

/** What the new cluster will have, and what may be lost. */
export interface RecoveryPreview extends RecoveredDocuments {
  readonly nodeId: NodeId;
  /** The id of the old cluster, as far as this node knows. */
  readonly clusterId: string;
  readonly membership: Membership;
  readonly keyCount: number;
  readonly leaseCount: number;
  readonly blobCount: number;
  readonly lastIndex: LogIndex;
  /** How many entries at the end of the log this node does not know to be committed. The recovery keeps them. */
  readonly uncertainEntries: number;
  /** About when this node last heard from a leader, or `undefined` if it does not know. */
  readonly lastNewsMs: number | undefined;
  readonly missing: MissingValues;
  /** Whether the node had found its state damaged, or different from the other nodes' states. */
  readonly isStateDamaged?: boolean;
  /** One sentence for each damaged part, and for each loss that `lostKeys` and `missing` do not name. */
  readonly damage?: readonly string[];
  /** Keys whose stored entries cannot be read. The end of the log may have written some of them again. */
  readonly lostKeys?: readonly string[];
}

/** The first node of a cluster that was recovered from a data directory. */
export interface RecoveredNode extends Founded {
  /** The folder that keeps the identity, log and state from before the recovery. */
  readonly oldFiles: string;
}

/** A recovery that is ready to be committed. It keeps the directory locked until it is committed or discarded. */
export interface PreparedRecovery {
  readonly preview: RecoveryPreview;
  commit(): Promise<RecoveredNode>;
  /** Abandons the recovery, and leaves the directory as it was. */
  discard(): Promise<void>;
}

/** How many copies of the state a recovery needs room for: the working copy and the new state. */
const STATE_COPIES = 2;

/**
 * Prepares a recovery, and returns a preview of it. It reads the whole directory, and changes nothing that a node uses.
 * @throws AspenError `not_found`: no node has used the directory; `conflict`: one uses it now; `resource_exhausted`:
 * the copies would not fit; `disk_full`, `corrupt`, `forbidden`, `unsupported`
 */
export async function prepareRecovery(options: PrepareRecoveryOptions): Promise<PreparedRecovery> {
  const remedy = "recover a member with the built-in stores, or restore a backup, which loses the writes after it";
  await assertNoForeignParts(options.directory, "a recovery", remedy);
  const { stopped, record } = await StoppedDirectory.forRecovery(options.directory, options.logger ?? SILENT_LOGGER);
  return prepare(options, stopped, record).catch((error: unknown) => stopped.closeAfter(error));
}

async function prepare(
  options: PrepareRecoveryOptions,
  stopped: StoppedDirectory,
  identity: IdentityRecord | undefined,
): Promise<PreparedRecovery> {
  const { directory, logger = SILENT_LOGGER } = options;
  const record = identity ?? (await salvageIdentity(directory));
  const losses: Losses = { notes: identity ? [] : ["identity.json is lost, so the node gets a new key"], keys: [] };
  // The size of the log counts too, because the log may hold entries that the state does not have yet.
  await assertRoom(
    directory,
    "the recovery",
    STATE_COPIES * (await bytesOfFiles(directory, await storeFiles(directory))),
  );
  const random = createSystemRandom();
  // The node keeps its key, so that members of the old cluster that dial it find the expected peer, and get a clear
  // refusal.
  const next = {
    ...record,
    version: DIRECTORY_VERSION,
    logStore: logStoreField(options.logStore ?? record.logStore),
    clusterId: randomId(random),
    storeId: randomId(random),
    founding: null,
    isLogExpected: false,
  };
  const node = await BootstrapNode.begin({
    directory,
    clusterId: next.clusterId,
    nodeId: Number(record.nodeId),
    random,
    logger,
    prepare: (staging) => replaceFile(dataPaths(staging).identity, formatIdentityRecord(next)),
  });
  const fail = async (error: unknown): Promise<never> => {
    await node.state.discard();
    return stopped.closeAfter(error);
  };
  const task = { directory, copies: join(dataPaths(directory).staging, "old"), record, losses, signal: options.signal };
  const { old, preview, files } = await takeOldState(task, node).catch(fail);
  const commit = async (): Promise<RecoveredNode> => {
    let oldFiles = "";
    const created = await node.complete(old);
    await node.commit(async (newLog) => {
      const changes = await keepCurrentFiles(
        directory,
        "before-recovery",
        [STATE_PATH, ...newLog, ...files.replaced],
        files,
      );
      oldFiles = join(directory, changes.folder);
      return changes;
    });
    await upgradeDirectory(directory, logger);
    await stopped.close();
    return { ...created, oldFiles };
  };
  const discard = async (): Promise<void> => {
    await node.state.discard();
    await stopped.close();
  };
  return { preview, commit: () => commit().catch(fail), discard };
}

interface TakenState {
  readonly old: OldState;
  readonly files: SalvagedFiles;
  readonly preview: RecoveryPreview;
}

/** Reconstructs the old state, copies its entries into the new node, and salvages damaged documents and blobs. */
async function takeOldState(task: OldStateTask, node: BootstrapNode): Promise<TakenState> {
  const { directory, copies, record, losses, signal } = task;
  const paths = dataPaths(directory);
  try {
    const { reader, inList, summary } = await withOldState(task, async (machine, log) => {
      const catalog = machine.get(DOCUMENT_CATALOG_KEY);
      return {
        inList: catalog && new Set(decodeDocumentCatalog(catalog.value).documents.map(({ documentId }) => documentId)),
        summary: summaryOf(record, log, machine),
        reader: await openWithDeadlines(machine),
      };
    });
    try {
      const { keyCount, blobs } = reader.contents;
      const { documents: known, namesById } = await documentsIn(reader);
      const found = losses.notes.length > 0 ? await listDocumentsAgain(task, known, namesById) : [];
      const documents = [...known, ...found];
      // The catalog has two state entries for each document. Damage may have destroyed either, so the missing ones are
      // recreated.
      const lost = [
        ...documents
          .filter(({ documentId }) => inList?.has(documentId) !== true && !namesById.has(documentId))
          .map((row) => documentEntries(row)[0]),
        ...found.map((row) => documentEntries(row)[1]),
      ];
      if (inList === undefined && documents.length > 0) {
        lost.push({ key: DOCUMENT_CATALOG_KEY, value: encodeDocumentCatalog({ documents: [], removedIds: [] }) });
      }
      await node.state.add(lost.map((entry) => ({ ...entry, createRevision: 1, modRevision: 1, version: 1 })));
      const files = await salvageFiles(task, documents);
      const catalogOwner = files.replaced.includes(CATALOG_PATH) ? dataPaths(paths.staging) : paths;
      const missing = await MissingBlobs.find(catalogOwner.blobs, blobs);
      await takeEntries(reader, node, missing, signal);
      const leases = reader.contents.leaseParts.flatMap(decodeBackupLeases);
      const preview = {
        ...summary,
        ...(await findDocuments(paths.documents, documents)),
        keyCount,
        leaseCount: leases.length,
        blobCount: blobs.length,
        missing: missing.values,
        damage: [...new Set(losses.notes)],
        lostKeys: losses.keys,
        isStateDamaged: await isPresent(join(paths.state, "state.damage")),
      };
      return { old: { ...reader.contents, leases, wallMs: summary.lastNewsMs }, preview, files };
    } finally {
      await reader.close();
    }
  } finally {
    await rm(copies, { recursive: true, force: true });
  }
}

/** Raises the working copy to write level 7 first, because a reader below that level has no deadlines. */
async function openWithDeadlines(machine: KeyValueStateMachine): Promise<SnapshotReader> {
  const { term, index } = machine.appliedState.lastApplied;
  const action = { kind: "raiseWriteLevel", level: WRITE_LEVELS.deadlines } as const;
  const command = encodeLogCommand({ logTimeMs: machine.logTimeMs, action });
  const outcome = await machine.apply([{ term, index: index + 1, payload: { kind: "command", command } }]);
  if (outcome.kind !== "applied") throw faultError(outcome.fault);
  assert(machine.openReader !== undefined, "a state in SQLite can be read for a backup");
  return machine.openReader();
}

async function takeEntries(
  reader: SnapshotReader,
  node: BootstrapNode,
  missing: MissingBlobs,
  signal?: AbortSignal,
): Promise<void> {
  for (let page = await reader.entriesAfter(""); page !== undefined; page = await reader.entriesAfter(page.lastKey)) {
    signal?.throwIfAborted();
    const entries = decodeBackupEntries(page.part);
    await node.state.add(entries);
    missing.noteEntries(entries);
  }
}

function summaryOf({ nodeId, clusterId }: IdentityRecord, log: LogState | undefined, machine: KeyValueStateMachine) {
  return {
    nodeId: Number(nodeId),
    clusterId,
    membership: machine.appliedState.membership.membership,
    lastIndex: machine.appliedState.lastApplied.index,
    uncertainEntries: log === undefined ? 0 : Math.max(0, log.last.index - log.committed),
    lastNewsMs: lastNewsMs(machine),
  };
}

/**
 * Estimates when this node last heard from a leader, from the node registry. The leader records there at least once a
 * minute when it last saw each node.
 */
function lastNewsMs(machine: KeyValueStateMachine): number | undefined {
  const registry = machine.get(NODE_REGISTRY_KEY);
  if (registry === undefined) return undefined;
  const seen = decodeNodeRegistry(registry.value).nodes.flatMap(({ lastSeenWallMs }) => lastSeenWallMs ?? []);
  return seen.length === 0 ? undefined : Math.max(...seen);
}
