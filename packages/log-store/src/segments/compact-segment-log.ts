import { stat } from "node:fs/promises";
import type { LogStore, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { A_FUNCTION, anExactObject, optional } from "@aspenjs/runtime/internal";
import { openSegmentLogStore, SEGMENT_FIELDS, type SegmentLogStoreOptions } from "./open-segment-log-store.ts";
import { findSegments } from "./segment-log.ts";
import { CONTEXT_NAMES } from "../store/log-options.ts";

/** Which closed log to compact, and what to purge from it. */
export interface CompactSegmentLogOptions extends SegmentLogStoreOptions {
  /** Called with the open log, to purge the entries that are no longer needed. It must not close the log. */
  readonly prepare?: (store: LogStore) => Promise<StorageOutcome>;
}

/** The size of the log's files before and after a compaction, or the fault that prevented it. */
export type CompactSegmentLogOutcome =
  | { readonly kind: "compacted"; readonly bytesBefore: number; readonly bytesAfter: number }
  | { readonly kind: "fault"; readonly fault: StorageFault };

const checkOptions = anExactObject({ ...SEGMENT_FIELDS, prepare: optional(A_FUNCTION) }, CONTEXT_NAMES);

/** Opens a stopped node's log, lets `prepare` purge it, and removes the files that then have no entries left. */
export async function compactSegmentLog(options: CompactSegmentLogOptions): Promise<CompactSegmentLogOutcome> {
  checkOptions(options, "options");
  const { prepare, ...opening } = options;
  const opened = await openSegmentLogStore({ ...opening, mustExist: true });
  if (opened.kind === "fault") return opened;
  let bytesBefore: number;
  try {
    bytesBefore = await segmentBytesIn(options.directory);
    const prepared = (await prepare?.(opened.store)) ?? STORAGE_DONE;
    if (prepared.kind === "fault") return prepared;
  } finally {
    await opened.store.close();
  }
  return { kind: "compacted", bytesBefore, bytesAfter: await segmentBytesIn(options.directory) };
}

async function segmentBytesIn(directory: string): Promise<number> {
  const found = await Promise.all((await findSegments(directory)).map(({ path }) => stat(path)));
  return found.reduce((sum, { size }) => sum + size, 0);
}
