/**
 * Examines the data directory of a stopped node: whether it holds everything that the node needs, and whether its parts
 * belong together.
 *
 * Invariants
 * KE1  Nothing in the directory is changed: no byte, no name, no time stamp. Only two cases put a temporary file there
 *      for a moment: no file in it is private, or this user can write no other directory.
 * KE2  Log and state are read under a lock that keeps nodes from starting. While a node runs, they are not examined.
 * KE3  Everything that a start would refuse is reported as damage, and so is damage that a start would not notice.
 *      A part in the user's own backend cannot be read, and is reported as an omission.
 */
import { access, constants } from "node:fs/promises";
import { examineBlobStore, type BlobStoreExamination } from "@aspenjs/blobs/fs";
import type { Revision } from "@aspenjs/kv";
import type { LogId, LogIndex, Membership, NodeId, Term } from "@aspenjs/ports";
import { isPresent, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { FileLock } from "@aspenjs/state-machine/internal/sqlite";
import { examineSnapshots, examineSqliteState, type StateExaminationStep } from "@aspenjs/state-machine/sqlite";
import { isFileClaimed } from "@aspenjs/runtime/internal/locks";
import { dataPaths, type DataPaths } from "../../data-paths.ts";
import { limits } from "../../limits.ts";
import { availableBytes } from "../directory/data-directory.ts";
import { logStoreOf } from "../directory/identity-record.ts";
import { examineNodeLog } from "../directory/node-log.ts";
import { readableMembership } from "../directory/sqlite-records.ts";
import { blobFindings } from "./blob-findings.ts";
import { examineDocuments, type ExaminedDocuments } from "./examine-documents.ts";
import type { Finding } from "./finding.ts";
import { fitFindings, FOREIGN, type ExaminedParts } from "./fit-findings.ts";
import { examineIdentity, secretFindings, type IdentityExamination } from "./identity-examination.ts";
import { permissionFindings } from "./permission-findings.ts";
import { readForeignParts } from "../directory/foreign-parts.ts";

export interface ExaminationTask {
  readonly directory: string;
  /** An empty directory for temporary copies, which the caller creates and removes. */
  readonly scratchDirectory: string;
}

/** Which part of a data directory is being examined, and how much of it is done. */
export type ExaminationProgress =
  | { readonly step: "log"; readonly entriesDone: number; readonly entriesTotal: number }
  | { readonly step: "blobs"; readonly bytesDone: number; readonly bytesTotal: number }
  | { readonly step: "documents"; readonly documentsDone: number; readonly documentsTotal: number }
  | { readonly step: StateExaminationStep | "snapshots" };

/** The range of entries and the term that an examination found in the log. */
export interface ExaminedLog {
  readonly purged: LogId;
  readonly last: LogId;
  readonly committed: LogIndex;
  readonly term: Term;
  /** The last membership in the log, committed or not; `undefined` if it has none. */
  readonly membership?: Membership | undefined;
}

/** What an examination found in the state: its log position, size and checksum. */
export interface ExaminedState {
  readonly lastApplied: LogId;
  readonly membership: Membership;
  readonly revision: Revision;
  readonly keyCount: number;
  readonly byteLength: number;
  /** The checksum of the state, which is equal on all nodes that have applied the same entries. */
  readonly checksum: string;
}

/** The number and total size of the blobs (large values) that this node has completely. */
export interface ExaminedBlobs {
  readonly blobCount: number;
  readonly byteLength: number;
}

/** The result of examining a data directory. A part is `undefined` if it is missing, damaged or was not examined. */
export interface DirectoryExamination {
  readonly directory: string;
  readonly nodeId: NodeId | undefined;
  /** The format version of the data directory. */
  readonly version: number | undefined;
  readonly log: ExaminedLog | undefined;
  readonly state: ExaminedState | undefined;
  readonly blobs?: ExaminedBlobs | undefined;
  readonly documents?: ExaminedDocuments | undefined;
  /** The membership of a damaged state, if it is still readable. */
  readonly damagedMembership?: Membership | undefined;
  /** All findings, ordered by severity, with damage first. */
  readonly findings: readonly Finding[];
}

type Stores = Pick<DirectoryExamination, "log" | "state" | "blobs" | "documents" | "findings">;

const SEVERITIES: readonly Finding["severity"][] = ["damage", "omission", "notice"];
/**
 * Installing a snapshot needs room for two copies of the state: the received snapshot, and the new state made from it.
 */
const INSTALLATION_COPIES = 2;
const NO_STORES: Stores = { log: undefined, state: undefined, findings: [] };
const NO_SNAPSHOTS = { latestEnd: undefined, interruptedPaths: [], damagedPaths: [] };
const IN_USE: Stores = { ...NO_STORES, findings: [{ severity: "omission", kind: "inUse" }] };

/**
 * Examines a data directory. It blocks its thread for a long time, so `examineDataDirectory` runs it in a separate
 * process.
 */
export async function examine(
  task: ExaminationTask,
  onProgress: (progress: ExaminationProgress) => void,
): Promise<DirectoryExamination> {
  const { directory } = task;
  const paths = dataPaths(directory);
  const obstacle = await findObstacle(directory, paths);
  if (obstacle !== undefined) {
    return { directory, nodeId: undefined, version: undefined, ...NO_STORES, findings: [obstacle] };
  }
  const identity = await examineIdentity(paths);
  const permissions = await permissionFindings(directory, paths);
  const stores = await examineStores(task, paths, identity, onProgress);
  const disk = await diskFindings(directory, stores.state?.byteLength ?? 0);
  const findings = [
    ...identity.findings,
    ...(await secretFindings(paths)),
    ...permissions,
    ...stores.findings,
    ...disk,
  ];
  return {
    directory,
    nodeId: identity.record === undefined ? undefined : Number(identity.record.nodeId),
    version: identity.version,
    blobs: undefined,
    documents: undefined,
    ...stores,
    ...(findings.some(({ kind }) => kind === "stateDamaged") && { damagedMembership: readableMembership(directory) }),
    findings: SEVERITIES.flatMap((severity) => findings.filter((finding) => finding.severity === severity)),
  };
}

/** The reason why nothing can be examined, if there is one. */
async function findObstacle(directory: string, paths: DataPaths): Promise<Finding | undefined> {
  if (!(await isPresent(directory))) return { severity: "notice", kind: "neverStarted" };
  for (const path of [directory, paths.identity, paths.lock, paths.log, paths.state, paths.blobs, paths.documents]) {
    const code = await access(path, constants.R_OK).catch(systemErrorCode);
    if (code === "EACCES" || code === "EPERM") return { severity: "omission", kind: "notPermitted", path };
  }
  return undefined;
}

/**
 * Examines the stores under a lock that keeps nodes from starting, and skips them if a node is running (KE2). Files of
 * another format version are skipped too, because only their own release can read them.
 */
async function examineStores(
  task: ExaminationTask,
  paths: DataPaths,
  { record, version }: IdentityExamination,
  onProgress: (progress: ExaminationProgress) => void,
): Promise<Stores> {
  // A node creates the lock file before anything else, so without that file no node is running.
  const hasLock = await isPresent(paths.lock);
  const lock = hasLock ? FileLock.forReading(paths.lock) : undefined;
  if (hasLock && lock === undefined) return IN_USE;
  try {
    if (await isFileClaimed(paths.lock)) return IN_USE;
    if (record === undefined && version !== undefined) return NO_STORES;
    return await examineParts(task, paths, record, onProgress);
  } finally {
    lock?.release();
  }
}

async function examineParts(
  { scratchDirectory }: ExaminationTask,
  paths: DataPaths,
  identity: IdentityExamination["record"],
  onProgress: (progress: ExaminationProgress) => void,
): Promise<Stores> {
  const foreign = await readForeignParts(paths);
  const log = foreign.includes("log")
    ? FOREIGN
    : await examineNodeLog(identity && logStoreOf(identity), {
        directory: paths.log,
        onProgress: (entriesDone, entriesTotal) => onProgress({ step: "log", entriesDone, entriesTotal }),
      });
  const state = foreign.includes("state")
    ? FOREIGN
    : await examineSqliteState({
        directory: paths.state,
        scratchDirectory,
        onProgress: (step) => onProgress({ step }),
      });
  onProgress({ step: "snapshots" });
  const snapshots = foreign.includes("state") ? NO_SNAPSHOTS : await examineSnapshots(paths.state);
  const findings: Finding[] = [...fitFindings({ paths, identity, log, state, snapshots })];
  const { interruptedPaths, damagedPaths } = snapshots;
  if (interruptedPaths.length > 0) {
    findings.push({ severity: "notice", kind: "snapshotInterrupted", paths: interruptedPaths });
  }
  if (damagedPaths.length > 0) findings.push({ severity: "notice", kind: "snapshotDamaged", paths: damagedPaths });
  const blobs = await examineBlobStore({
    directory: paths.blobs,
    scratchDirectory,
    onProgress: (bytesDone, bytesTotal) => onProgress({ step: "blobs", bytesDone, bytesTotal }),
  });
  findings.push(...blobFindings(paths.blobs, blobs));
  const { documents, findings: documentFindings } = await examineDocuments(
    paths.documents,
    scratchDirectory,
    (documentsDone, documentsTotal) => onProgress({ step: "documents", documentsDone, documentsTotal }),
  );
  findings.push(...documentFindings);
  return { log: examinedLog(log), state: examinedState(state), blobs: examinedBlobs(blobs), documents, findings };
}

function examinedLog(log: ExaminedParts["log"]): ExaminedLog | undefined {
  if (log.kind !== "intact") return undefined;
  const { purged, last, committed, hardState } = log.state;
  return { purged, last, committed, term: hardState.term, membership: log.membership };
}

function examinedState(state: ExaminedParts["state"]): ExaminedState | undefined {
  if (state.kind !== "intact") return undefined;
  const { lastApplied, membership, revision, entryCount, byteLength, checksum } = state;
  return { lastApplied, membership: membership.membership, revision, keyCount: entryCount, byteLength, checksum };
}

function examinedBlobs(blobs: BlobStoreExamination): ExaminedBlobs | undefined {
  if (blobs.kind !== "examined") return undefined;
  return { blobCount: blobs.blobCount, byteLength: blobs.byteLength };
}

async function diskFindings(directory: string, stateBytes: number): Promise<readonly Finding[]> {
  const leftBytes = await availableBytes(directory);
  if (leftBytes < limits.diskBytesMin) return [{ severity: "omission", kind: "diskFull", availableBytes: leftBytes }];
  const neededBytes = INSTALLATION_COPIES * stateBytes;
  if (leftBytes >= neededBytes) return [];
  return [{ severity: "notice", kind: "diskNearlyFull", availableBytes: leftBytes, neededBytes }];
}
