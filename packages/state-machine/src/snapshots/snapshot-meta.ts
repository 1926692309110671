import { decodeRow, encodeRow } from "@aspenjs/codec";
import { storedMembershipToRow } from "@aspenjs/codec/internal";
import { isSameLogId, type LogId, type SnapshotMeta } from "@aspenjs/ports";
import { stateMachineLimits } from "../limits.ts";
import { BLAKE3_BYTES } from "./blake3.ts";
import { readMembership } from "./membership-row.ts";

const FORMAT_VERSION = 1;

/** Encodes the description of a snapshot as the row `[version, term, index, membership, byteLength, digest]`. */
export function encodeSnapshotMeta(meta: SnapshotMeta): Uint8Array {
  const { lastIncluded, membership, byteLength, digest } = meta;
  return encodeRow([
    FORMAT_VERSION,
    lastIncluded.term,
    lastIncluded.index,
    storedMembershipToRow(membership),
    byteLength,
    digest,
  ]);
}

/** @throws DecodeError */
export function decodeSnapshotMeta(bytes: Uint8Array): SnapshotMeta {
  const row = decodeRow(bytes, stateMachineLimits.snapshotMetaBytesMax);
  row.integer("version", FORMAT_VERSION, FORMAT_VERSION);
  const meta = {
    lastIncluded: { term: row.integer("term"), index: row.integer("index") },
    membership: readMembership(row.row("membership")),
    byteLength: row.integer("byteLength"),
    digest: row.fixedBytes("digest", BLAKE3_BYTES),
  };
  row.end();
  return meta;
}

/** Whether two descriptions are of the same snapshot, so that an interrupted transfer can continue. */
export function isSameSnapshot(left: SnapshotMeta, right: SnapshotMeta): boolean {
  const leftBytes = encodeSnapshotMeta(left);
  const rightBytes = encodeSnapshotMeta(right);
  return (
    leftBytes.byteLength === rightBytes.byteLength && leftBytes.every((byte, position) => byte === rightBytes[position])
  );
}

/** Why a snapshot must not replace a state that has applied the log up to `lastApplied`; `undefined` when it may. */
export function snapshotOrderProblem({ lastIncluded }: SnapshotMeta, lastApplied: LogId): string | undefined {
  if (lastIncluded.index < lastApplied.index) {
    return `it ends at index ${lastIncluded.index}, but the state has applied index ${lastApplied.index}`;
  }
  if (lastIncluded.term < lastApplied.term) {
    return `it ends in term ${lastIncluded.term}, but the state has applied an entry of term ${lastApplied.term}`;
  }
  if (lastIncluded.index === lastApplied.index && !isSameLogId(lastIncluded, lastApplied)) {
    return `its entry at index ${lastApplied.index} is not the one that the state has applied`;
  }
  return undefined;
}
