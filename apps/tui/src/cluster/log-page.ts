/** Reads a part of the replicated log. Its cost does not depend on how fast the log grows. */
import type { CallOptions, LogRecord } from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { ClusterClient } from "./resources.ts";

/** A log entry as it is listed. An entry with several writes is shown as its first write and a count of the others. */
export type ShownRecord = LogRecord & { readonly laterWriteCount?: number };

export interface LogPage {
  readonly records: readonly ShownRecord[];
  readonly committedIndex: LogIndex;
}

export interface LogPageRequest {
  /** The index of the first entry to read. If compaction has removed it, the page starts with the oldest entry. */
  readonly from: LogIndex;
  readonly count: number;
}

/** How long the node waits, when it has no entry to send, before it reports its progress instead. */
const PROGRESS_MS = 100;

export async function readLogPage(
  client: ClusterClient,
  request: LogPageRequest,
  options: CallOptions,
): Promise<LogPage> {
  try {
    return await readFrom(client, request, options);
  } catch (error) {
    if (!AspenError.isCode(error, "index_not_available")) throw error;
    const firstIndex = Number(error.details["firstIndex"]);
    if (!(firstIndex > request.from)) throw error;
    return readFrom(client, { ...request, from: firstIndex }, options);
  }
}

async function readFrom(
  { log }: ClusterClient,
  { from, count }: LogPageRequest,
  options: CallOptions,
): Promise<LogPage> {
  await using subscription = await log.subscribe(
    { fromIndex: Math.max(1, from), progressEveryMs: PROGRESS_MS },
    options,
  );
  const records: ShownRecord[] = [];
  let committedIndex = 0;
  for await (const batch of subscription) {
    ({ committedIndex } = batch);
    records.push(...firstOfEachEntry(batch.records).slice(0, count - records.length));
    if (records.length >= count || batch.throughIndex >= committedIndex) break;
  }
  return { records, committedIndex };
}

function firstOfEachEntry(records: readonly LogRecord[]): readonly ShownRecord[] {
  return [...Map.groupBy(records, ({ index }) => index).values()].flatMap(([first, ...later]) =>
    first === undefined || later.length === 0 ? (first ?? []) : { ...first, laterWriteCount: later.length },
  );
}
