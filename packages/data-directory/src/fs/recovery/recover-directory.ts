/**
 * Makes a node whose cluster has lost its majority the only voter of a new cluster.
 *
 * The new state and log are built next to the old ones, from copies. Only `commit` changes what the next start finds,
 * and it keeps the old files in a folder of their own. Blobs stay where they are: both clusters name the same ones.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import {
  AspenError,
  SILENT_LOGGER,
  type KeyValueStateMachine,
  type Logger,
  type LogIndex,
  type LogStore,
  type Membership,
  type NodeId,
  type SnapshotContents,
  type SnapshotReader,
} from "@aspenjs/api";
import { leasePagesOf } from "@aspenjs/api/internal";
import { assert } from "@aspenjs/runtime/internal";
import { replaceFile } from "@aspenjs/runtime/internal/fs";
import { decodeBackupEntries, decodeNodeRegistry, NODE_REGISTRY_KEY } from "@aspenjs/protocol/internal";
import { stateFileNames } from "@aspenjs/state-machine/internal/sqlite";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { dataPaths, type DataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { currentVersion, upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import { assertRoom, bytesOfFiles } from "../directory/disk-room.ts";
import { formatIdentityRecord, logStoreField, logStoreOf, type IdentityRecord } from "../directory/identity-record.ts";
import { logFileNames, openNodeLog } from "../directory/node-log.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";
import { faultError } from "../../fault-error.ts";
import { FoundedNode, randomId, type Founded, type OldState } from "./founded-node.ts";
import { copyFiles, keepCurrentFiles, storeFiles } from "./kept-files.ts";
import { MissingBlobs, type MissingValues } from "./missing-blobs.ts";
import { findDocuments, type RecoveredDocuments } from "./missing-documents.ts";

/** Which surviving node is to become the first node of a new cluster. */
export interface PrepareRecoveryOptions {
  /** The data directory of a stopped node. */
  readonly directory: string;
  /** Ignored: the new cluster always gets a new id, which keeps the old members and tickets out. */
  readonly clusterId?: string;
  /** The store of the new log. By default LMDB if that was chosen for the directory, and else segments. */
  readonly logStore?: LogStoreKind | undefined;
  readonly logger?: Logger;
  /** Ends the preparation, which then throws the reason. */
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
  /** Entries at the end of the log that this node does not know to be committed. They are kept. */
  readonly uncertainEntries: number;
  /** About when this node last got news from a leader; `undefined` if it does not know. */
  readonly lastNewsMs: number | undefined;
  readonly missing: MissingValues;
  /** The node had found its state damaged, or different from that of the others. */
  readonly isStateDamaged?: boolean;
}

/** The first node of a cluster that was recovered from a data directory. */
export interface RecoveredNode extends Founded {
  /** What the data directory had before. */
  readonly oldFiles: string;
}

/** Has the directory locked until it is committed or discarded. */
export interface PreparedRecovery {
  readonly preview: RecoveryPreview;
  commit(): Promise<RecoveredNode>;
  /** Leaves the directory as it was. */
  discard(): Promise<void>;
}

const READ_BYTES = 1_048_576;
const LEASES_PER_READ = 10_000;
/** The copies of the state that exist at the same time. */
const STATE_COPIES = 2;

/**
 * Reads the whole directory, and changes nothing that a node uses.
 * @throws AspenError `not_found`: no node has used the directory; `conflict`: one uses it now; `resource_exhausted`: the
 * copies would not fit; `disk_full`, `corrupt`, `forbidden`, `unsupported`
 */
export async function prepareRecovery(options: PrepareRecoveryOptions): Promise<PreparedRecovery> {
  const stopped = await StoppedDirectory.ofNode(options.directory, options.logger ?? SILENT_LOGGER);
  return prepare(options, stopped).catch((error: unknown) => stopped.closeAfter(error));
}

async function prepare(options: PrepareRecoveryOptions, stopped: StoppedDirectory): Promise<PreparedRecovery> {
  const { directory, logger = SILENT_LOGGER } = options;
  const { state, log } = dataPaths(directory);
  const record = await stopped.readIdentity();
  const stateBytes = await bytesOfFiles(state, stateFileNames(state));
  const logBytes = await bytesOfFiles(log, await logFileNames(log));
  // The log may hold entries that the state does not have yet.
  await assertRoom(directory, "the recovery", STATE_COPIES * (stateBytes + logBytes));
  const random = createSystemRandom();
  // Members of the old cluster that reach this node get a clear refusal, because they find the peer that they look for.
  const next = {
    ...record,
    version: currentVersion(),
    logStore: logStoreField(options.logStore ?? record.logStore),
    clusterId: randomId(random),
    storeId: randomId(random),
    founding: null,
    isLogExpected: false,
  };
  const node = await FoundedNode.begin({
    ...{ directory, clusterId: next.clusterId, nodeId: Number(record.nodeId), random, logger },
    prepare: (staging) => replaceFile(dataPaths(staging).identity, formatIdentityRecord(next)),
  });
  const fail = async (error: unknown): Promise<never> => {
    await node.state.discard();
    return stopped.closeAfter(error);
  };
  const { old, preview } = await takeOldState(options, record, node).catch(fail);
  const commit = async (): Promise<RecoveredNode> => {
    let oldFiles = "";
    const founded = await node.commit(old, async (newLog) => {
      const changes = await keepCurrentFiles(directory, "before-recovery", ["state/state.sqlite", ...newLog]);
      oldFiles = join(directory, changes.folder);
      return changes;
    });
    await upgradeDirectory(directory, logger);
    await stopped.close();
    return { ...founded, oldFiles };
  };
  const discard = async (): Promise<void> => {
    await node.state.discard();
    await stopped.close();
  };
  return { preview, commit: () => commit().catch(fail), discard };
}

interface TakenState {
  readonly old: OldState;
  readonly preview: RecoveryPreview;
}

/** Gives the entries to the new node. */
async function takeOldState(
  options: PrepareRecoveryOptions,
  record: IdentityRecord,
  node: FoundedNode,
): Promise<TakenState> {
  const { directory, signal } = options;
  const paths = dataPaths(directory);
  const copies = join(paths.staging, "old");
  try {
    const all = await storeFiles(directory);
    // With the mark the copy would refuse all reads. What is read here is verified.
    const files = all.filter((path) => path !== "state/state.damage");
    const isStateDamaged = files.length < all.length;
    await copyFiles(directory, copies, files);
    const { reader, preview } = await snapshotOldState(paths, dataPaths(copies), record, signal);
    try {
      const missing = await MissingBlobs.find(paths.blobs, reader.contents.blobs);
      await takeEntries(reader, node, missing, signal);
      const leases: OldState["leases"][number][] = [];
      for await (const page of leasePagesOf(reader, LEASES_PER_READ)) leases.push(...page);
      return {
        old: { ...reader.contents, leases, wallMs: preview.lastNewsMs },
        preview: { ...preview, missing: missing.values, isStateDamaged },
      };
    } finally {
      await reader.close();
    }
  } finally {
    await rm(copies, { recursive: true, force: true });
  }
}

interface OldSnapshot {
  readonly reader: SnapshotReader;
  readonly preview: Omit<RecoveryPreview, "missing">;
}

/**
 * Applies the rest of the log to a copy of the state. Only the reader's temporary file remains of the copies, since the next one needs
 * space.
 */
async function snapshotOldState(
  paths: DataPaths,
  copies: DataPaths,
  record: IdentityRecord,
  signal?: AbortSignal,
): Promise<OldSnapshot> {
  const { storeId } = record;
  const log = await openNodeLog({ directory: copies.log, logStore: logStoreOf(record), storeId, mustExist: true });
  try {
    const state = await openSqliteStateMachine({ directory: copies.state, log });
    if (state.kind === "fault") throw faultError(state.fault);
    const { machine } = state;
    try {
      await applyRest(log, machine, signal);
      const documents = await findDocuments(paths.documents, machine);
      assert(machine.openReader !== undefined, "a state in SQLite can be read for a backup");
      const reader = await machine.openReader();
      return { reader, preview: { ...previewOf(record, log, machine, reader.contents), ...documents } };
    } finally {
      await machine.close();
    }
  } finally {
    await log.close();
    for (const name of stateFileNames(copies.state)) await rm(join(copies.state, name), { force: true });
    await rm(copies.log, { recursive: true, force: true });
  }
}

/**
 * All entries, also those that this node does not know to be committed: an acknowledged write may be among them, and no other
 * node is left that could have decided otherwise.
 */
async function applyRest(log: LogStore, machine: KeyValueStateMachine, signal?: AbortSignal): Promise<void> {
  const { purged, last } = log.state;
  const applied = machine.appliedState.lastApplied.index;
  if (applied < purged.index) {
    const message = `the state ends at entry ${applied}, and the log begins after entry ${purged.index}`;
    throw new AspenError("corrupt", `${message}: recover from the directory of another node`);
  }
  for (let next = applied + 1; next <= last.index;) {
    signal?.throwIfAborted();
    const read = log.read(next, last.index + 1, READ_BYTES);
    if (read.kind === "fault") throw faultError(read.fault);
    if (read.kind === "purged") throw new AspenError("corrupt", `the log lacks entry ${next}`);
    const outcome = await machine.apply(read.entries);
    if (outcome.kind !== "applied") throw faultError(outcome.fault);
    next += read.entries.length;
  }
}

async function takeEntries(
  reader: SnapshotReader,
  node: FoundedNode,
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

function previewOf(
  { nodeId, clusterId }: IdentityRecord,
  log: LogStore,
  machine: KeyValueStateMachine,
  { keyCount, leases, leaseCount = leases.length, blobs }: SnapshotContents,
): Omit<RecoveryPreview, keyof RecoveredDocuments | "missing"> {
  const { last, committed } = log.state;
  return {
    nodeId: Number(nodeId),
    clusterId,
    membership: machine.appliedState.membership.membership,
    ...{ keyCount, leaseCount, blobCount: blobs.length, lastIndex: last.index },
    uncertainEntries: Math.max(0, last.index - committed),
    lastNewsMs: lastNewsMs(machine),
  };
}

/** The leader notes at least once a minute when it has last heard of each node. */
function lastNewsMs(machine: KeyValueStateMachine): number | undefined {
  const registry = machine.get(NODE_REGISTRY_KEY);
  if (registry === undefined) return undefined;
  const seen = decodeNodeRegistry(registry.value).nodes.flatMap(({ lastSeenWallMs }) => lastSeenWallMs ?? []);
  return seen.length === 0 ? undefined : Math.max(...seen);
}
