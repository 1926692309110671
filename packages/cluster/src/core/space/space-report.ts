/** The response to a request on `/aspen/space/1`, which members send to each other. */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import type { NodeSpace } from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";

export interface SpaceReport {
  readonly space: NodeSpace;
  /** The last log entry that the measurement in `space` includes. */
  readonly appliedIndex: LogIndex;
  /** As in `Budget`. The response to an empty request lacks it, and so does that of a member without write level 7. */
  readonly spareBytes?: number;
}

/** A request for the report with `spareBytes`. */
export const SPACE_REQUEST: Uint8Array = Uint8Array.of(1);

const REPORT_BYTES_MAX = 256;

/** Encodes a report. Negative room is sent as zero, because nothing fits in either case. */
export function encodeSpaceReport({ space, appliedIndex, spareBytes }: SpaceReport): Uint8Array {
  const { status, limit, reserveBytes, roomBytes, quota } = space;
  const sizes = [reserveBytes, roomBytes, quota?.quotaBytes ?? 0, quota?.usedBytes ?? 0];
  if (spareBytes !== undefined) sizes.push(spareBytes);
  return encodeRow([appliedIndex, status, limit, ...sizes.map((bytes) => Math.max(0, Math.floor(bytes)))]);
}

/** Decodes a member's report of its disk space. @throws DecodeError */
export function decodeSpaceReport(bytes: Uint8Array): SpaceReport {
  const row = decodeRow(bytes, REPORT_BYTES_MAX);
  const appliedIndex = row.integer("appliedIndex");
  const space = {
    status: row.word("status", ["ok", "reclaiming", "full"] as const),
    limit: row.word("limit", ["reserve", "quota"] as const),
    reserveBytes: row.integer("reserveBytes"),
    roomBytes: row.integer("roomBytes"),
  };
  const quota = { quotaBytes: row.integer("quotaBytes"), usedBytes: row.integer("usedBytes") };
  const spare = row.remaining > 0 && { spareBytes: row.integer("spareBytes") };
  row.end();
  return { appliedIndex, space: { ...space, quota: quota.quotaBytes === 0 ? undefined : quota }, ...spare };
}
