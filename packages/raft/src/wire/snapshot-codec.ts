import { decodeRow, encodeRow } from "@aspenjs/codec";
import { logIdToRow, readLogId, readStoredMembership, storedMembershipToRow } from "@aspenjs/codec/internal";
import type { LogIndex, SnapshotMeta, Term } from "@aspenjs/ports";

/**
 * The bytes of `/aspen/snapshot/1`. The leader opens a stream with an offer. The follower answers from which byte on it needs
 * the snapshot, or that it does not need it. Then chunks follow, and at the end the follower reports the outcome.
 */
export interface SnapshotOffer {
  readonly term: Term;
  readonly meta: SnapshotMeta;
}

export interface SnapshotAnswer {
  readonly term: Term;
  /** How many bytes of the snapshot the follower already has, or `undefined` if it does not need the snapshot. */
  readonly offset: number | undefined;
  /** The follower's log is durable and committed up to here. */
  readonly matched: LogIndex;
}

export interface SnapshotReport {
  readonly isInstalled: boolean;
  readonly matched: LogIndex;
  /** Why the snapshot was not installed, for the leader's log output; empty when it was. */
  readonly reason: string;
}

const OFFER_BYTES_MAX = 64 * 1024;
const ANSWER_BYTES_MAX = 1_024;
const REASON_BYTES_MAX = 512;
const DIGEST_BYTES = 32;

export function encodeOffer({ term, meta }: SnapshotOffer): Uint8Array {
  const { lastIncluded, membership, byteLength, digest } = meta;
  return encodeRow([term, logIdToRow(lastIncluded), storedMembershipToRow(membership), byteLength, digest]);
}

export function decodeOffer(bytes: Uint8Array): SnapshotOffer {
  const row = decodeRow(bytes, OFFER_BYTES_MAX);
  const term = row.integer("term");
  const meta: SnapshotMeta = {
    lastIncluded: readLogId(row.row("lastIncluded")),
    membership: readStoredMembership(row.row("membership")),
    byteLength: row.integer("byteLength"),
    digest: row.fixedBytes("digest", DIGEST_BYTES),
  };
  row.end();
  return { term, meta };
}

export function encodeAnswer(answer: SnapshotAnswer): Uint8Array {
  return encodeRow([answer.term, answer.offset ?? null, answer.matched]);
}

export function decodeAnswer(bytes: Uint8Array): SnapshotAnswer {
  const row = decodeRow(bytes, ANSWER_BYTES_MAX);
  const answer = {
    term: row.integer("term"),
    offset: row.optional((cells) => cells.integer("offset")),
    matched: row.integer("matched"),
  };
  row.end();
  return answer;
}

export function encodeReport(report: SnapshotReport): Uint8Array {
  return encodeRow([report.isInstalled, report.matched, report.reason.slice(0, REASON_BYTES_MAX / 4)]);
}

export function decodeReport(bytes: Uint8Array): SnapshotReport {
  const row = decodeRow(bytes, ANSWER_BYTES_MAX);
  const report = {
    isInstalled: row.boolean("isInstalled"),
    matched: row.integer("matched"),
    reason: row.text("reason", REASON_BYTES_MAX),
  };
  row.end();
  return report;
}

/** The term of an offer that a member has requested to replace its damaged state. No leader has this term. */
export const REPAIR_TERM: Term = 0;

/**
 * Encodes a member's request for a snapshot to repair its state. The snapshot must include at least the entry
 * `indexMin`.
 */
export function encodeRepairRequest(indexMin: LogIndex): Uint8Array {
  return encodeRow([indexMin]);
}

export function decodeRepairRequest(bytes: Uint8Array): LogIndex {
  const row = decodeRow(bytes, ANSWER_BYTES_MAX);
  const indexMin = row.integer("indexMin");
  row.end();
  return indexMin;
}
