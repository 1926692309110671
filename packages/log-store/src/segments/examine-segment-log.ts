/**
 * Examines the log of a node that is not running. It only reads the files, and takes no lock. It verifies the same as
 * opening the log does, by the same code.
 */
import type { StorageFault } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { assert, isError } from "@aspenjs/runtime/internal";
import { isMissingFile } from "@aspenjs/runtime/internal/fs";
import { loadChainHasher, type ChainHasher } from "../rows/chain-hasher.ts";
import { decodeHeader, type LogHeader } from "../rows/log-header.ts";
import type { RowDisk } from "../rows/row-disk.ts";
import { PROGRESS_ENTRIES, type ExamineLogOptions, type LogExamination } from "../store/log-examination.ts";
import { checkExamineOptions } from "../store/log-options.ts";
import { openRowDisk } from "../store/open-log-store.ts";
import { problemOf } from "../store/storage-faults.ts";
import { openSegments } from "./open-segments.ts";
import { readSegmentLog, type SegmentLog } from "./segment-log.ts";
import { SegmentRows } from "./segment-rows.ts";

/** Verifies the log of a node that is not running, and changes nothing. */
export async function examineSegmentLog(options: ExamineLogOptions): Promise<LogExamination> {
  checkExamineOptions(options, "options");
  const { directory, onProgress = () => {} } = options;
  try {
    const hasher = await loadChainHasher();
    const read = await readSegmentLog(hasher, directory);
    return read.kind === "read" ? await verify(read.log, hasher, onProgress) : read;
  } catch (error) {
    if (!(isError(error) && "syscall" in error)) throw error;
    return isMissingFile(error) ? { kind: "missing" } : { kind: "unreadable", problem: error.message };
  }
}

async function verify(
  log: SegmentLog,
  hasher: ChainHasher,
  onProgress: (entriesDone: number, entriesTotal: number) => void,
): Promise<LogExamination> {
  const segments = await openSegments(log.segments, true);
  const files = new SegmentRows(segments, log.endPosition);
  const headerRead = files.read(log.header);
  assert(headerRead.kind === "row", "the header has been read before");
  const header = decodeHeader(hasher, headerRead.bytes);
  const outcome = await openRowDisk(hasher, readOnlyDisk(log, files, header, onProgress), header);
  if (outcome.kind === "fault") {
    for (const segment of segments) await segment.close();
    return examinationOf(outcome.fault);
  }
  const { store } = outcome;
  const membership = store.membershipsAfter?.(0).at(-1)?.membership;
  await store.close();
  const { state } = store;
  const entryCount = state.last.index - state.purged.index;
  return { kind: "intact", storeId: header.storeId, state, termRuns: store.termRuns(), entryCount, membership };
}

function examinationOf(fault: StorageFault): LogExamination {
  return { kind: fault.code === "corrupt" ? "damaged" : "unreadable", problem: problemOf(fault) };
}

function readOnlyDisk(
  log: SegmentLog,
  files: SegmentRows,
  { state: { purged, last } }: LogHeader,
  onProgress: (entriesDone: number, entriesTotal: number) => void,
): RowDisk {
  return {
    hasDeadRows: false,
    readHeader: () => files.read(log.header),
    readRow: (index) => {
      const done = index - purged.index;
      if (done % PROGRESS_ENTRIES === 0) onProgress(done, last.index - purged.index);
      const location = log.rows.at(index);
      return location === undefined ? { kind: "missing" } : files.read(location);
    },
    isEmpty: () => log.rows.isEmpty,
    adopt: () => {},
    commit: () => Promise.resolve(STORAGE_DONE),
    inspect: () => Promise.resolve(undefined),
    pause: () => Promise.resolve(),
    close: async () => {
      for (const segment of files.segments) await segment.close();
    },
  };
}
