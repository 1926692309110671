import { realpath } from "node:fs/promises";
import { crc32 } from "node:zlib";
import type { StorageFault } from "@aspenjs/ports";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { anExactObject, matching, optional } from "@aspenjs/runtime/internal";
import { ifPresent, makeDirectory } from "@aspenjs/runtime/internal/fs";
import { lockDirectory } from "@aspenjs/runtime/internal/locks";
import { limits } from "../limits.ts";
import { loadChainHasher, type ChainHasher } from "../rows/chain-hasher.ts";
import { openRowDisk, type LogStoreIdentity, type OpenLogStoreOutcome } from "../store/open-log-store.ts";
import { CONTEXT_NAMES, DIRECTORY_FIELDS } from "../store/log-options.ts";
import { corruptFault } from "../store/storage-faults.ts";
import { isLmdbNameTaken } from "./lmdb-stand-in.ts";
import { openSegments } from "./open-segments.ts";
import { SegmentDisk, type SegmentDiskOptions } from "./segment-disk.ts";
import { segmentFault } from "./segment-fault.ts";
import { findSegments, readSegmentLog } from "./segment-log.ts";

/** How long to wait for the directory's lock, which a process that is just ending may still hold. */
const LOCK_TIMEOUT_MS = 1_900;

/** Where the files of a log are kept, and which node it belongs to. */
export interface SegmentLogStoreOptions extends LogStoreIdentity {
  /**
   * The directory for the log and nothing else. It is created if missing, must be on a local disk, and holds one store.
   */
  readonly directory: string;
  readonly logger?: Logger;
  /** The size at which the next file begins, 16 MiB by default. Purged entries leave the disk file by file. */
  readonly segmentBytes?: number;
}

const checkSegmentBytes = matching(
  "a positive integer",
  (value) => value === Infinity || (Number.isSafeInteger(value) && Number(value) > 0),
);
export const SEGMENT_FIELDS = { ...DIRECTORY_FIELDS, segmentBytes: optional(checkSegmentBytes) };
const checkOptions = anExactObject(SEGMENT_FIELDS, CONTEXT_NAMES);

/**
 * Opens the log of one node, or creates it. It first reads and verifies the whole log. A log that is damaged, belongs
 * to another store, or is open in another process is a fault, and stays unchanged.
 * @example
 * const opened = await openSegmentLogStore({ directory, storeId: "node-1" });
 * if (opened.kind === "fault") throw new Error(opened.fault.message);
 */
export async function openSegmentLogStore(options: SegmentLogStoreOptions): Promise<OpenLogStoreOutcome> {
  checkOptions(options, "options");
  let release: (() => Promise<void>) | undefined;
  try {
    if (options.mustExist === true && !(await hasSegmentLog(options.directory))) {
      return { kind: "fault", fault: missingFault(options) };
    }
    await makeDirectory(options.directory);
    const directory = await realpath(options.directory);
    release = await lockDirectory(directory, "aspen-log", LOCK_TIMEOUT_MS);
    if (release === undefined) return { kind: "fault", fault: claimedFault(directory) };
    const outcome = await openClaimed({ ...options, directory }, await loadChainHasher(), release);
    if (outcome.kind === "fault") await release();
    return outcome;
  } catch (error) {
    await release?.();
    return { kind: "fault", fault: segmentFault(`cannot open the log in ${options.directory}`, error) };
  }
}

/** Whether the directory has a log in segment files. */
export async function hasSegmentLog(directory: string): Promise<boolean> {
  DIRECTORY_FIELDS.directory(directory, "directory");
  return ((await ifPresent(findSegments(directory))) ?? []).length > 0;
}

async function openClaimed(
  options: SegmentLogStoreOptions,
  hasher: ChainHasher,
  release: () => Promise<void>,
): Promise<OpenLogStoreOutcome> {
  const { directory, storeId, logger = SILENT_LOGGER, segmentBytes = limits.segmentBytes } = options;
  const read = await readSegmentLog(hasher, directory);
  if (read.kind === "damaged") return { kind: "fault", fault: corruptFault(read.problem) };
  if (read.kind === "missing" && (await isLmdbNameTaken(directory))) {
    return { kind: "fault", fault: lostFault(directory) };
  }
  const log = read.kind === "read" ? read.log : undefined;
  const segments = await openSegments(log?.segments ?? [], false);
  const diskOptions: SegmentDiskOptions = {
    ...{ directory, hasher, logger, segmentBytes },
    salt: crc32(storeId),
    onClosed: release,
  };
  const disk = new SegmentDisk(diskOptions, log, segments);
  const outcome = await openRowDisk(hasher, disk, options);
  if (outcome.kind === "fault") {
    await disk.close();
    return outcome;
  }
  const fault = await disk.settle(log);
  if (fault === undefined) return outcome;
  await outcome.store.close();
  return { kind: "fault", fault };
}

function claimedFault(directory: string): StorageFault {
  return { code: "in_use", message: `the log in ${directory} is open already, in this or another process` };
}

function lostFault(directory: string): StorageFault {
  return corruptFault(`the log in ${directory} is in LMDB, or its segments are lost`);
}

function missingFault({ storeId, directory }: SegmentLogStoreOptions): StorageFault {
  return corruptFault(`the log of "${storeId}" must exist, but there is none in ${directory}`);
}
