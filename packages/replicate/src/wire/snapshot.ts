/** A snapshot, as it is stored and sent: the SHA-256 of a row, and that row. */
import { decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { logIdToRow, readLogId, readStoredMembership, storedMembershipToRow } from "@aspenjs/codec/internal";
import type { AppliedState } from "@aspenjs/ports";
import { SNAPSHOT_BYTES_MAX, snapshotContent, withSnapshotDigest } from "@aspenjs/raft/internal";
import { limits } from "../limits.ts";
import { SESSION_BYTES_MAX } from "./entry.ts";

const OUTCOME_KINDS = ["applied", "refused", "conflict", "forgotten"] as const;

/** The outcome of applying a command. `text` is the JSON of its result, or the reason for a refusal. */
export interface Outcome {
  readonly kind: (typeof OUTCOME_KINDS)[number];
  readonly text: string;
  /** What `apply` threw. Not part of the replicated state. */
  readonly cause?: unknown;
}

/** One run of a node (its session), with the number and the outcomes of its last applied batch of commands. */
export interface Session {
  readonly session: string;
  readonly sequence: number;
  readonly outcomes: readonly Outcome[];
}

export interface Remembered {
  /** The checksum of the command, to detect that its id is reused for a different command. */
  readonly checksum: number;
  readonly outcome: Outcome;
}

export interface Snapshot extends AppliedState {
  /** The user's serialized state. It is `undefined` until the group's first session has set the initial state. */
  readonly saved: Uint8Array | undefined;
  readonly isChecked: boolean;
  readonly sessions: readonly (readonly [nodeId: number, Session])[];
  /** The remembered command ids with their outcomes, the oldest first. */
  readonly ids: readonly (readonly [id: string, Remembered])[];
}

const SESSIONS_MAX = 4 * limits.peersMax;
const CELLS_MAX = 20 * (limits.idsMax + SESSIONS_MAX * limits.batchCommandsMax);

export function encodeSnapshot({ lastApplied, membership, saved, isChecked, sessions, ids }: Snapshot): Uint8Array {
  const row = encodeRow([
    logIdToRow(lastApplied),
    storedMembershipToRow(membership),
    saved ?? null,
    isChecked,
    sessions.map(([nodeId, { session, sequence, outcomes }]) => [nodeId, session, sequence, outcomes.map(outcomeRow)]),
    ids.map(([id, { checksum, outcome }]) => [id, checksum, outcomeRow(outcome)]),
  ]);
  return withSnapshotDigest(row);
}

/** @throws DecodeError */
export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const row = decodeRow(snapshotContent(bytes), SNAPSHOT_BYTES_MAX, CELLS_MAX);
  return whole(row, () => ({
    lastApplied: readLogId(row.row("lastApplied")),
    membership: readStoredMembership(row.row("membership")),
    saved: row.optional((cells) => cells.bytes("saved", SNAPSHOT_BYTES_MAX)),
    isChecked: row.boolean("isChecked"),
    sessions: row.list("sessions", SESSIONS_MAX, (items) => whole(items.row("session"), readSession)),
    ids: row.list("ids", limits.idsMax, (items) => whole(items.row("id"), readId)),
  }));
}

function outcomeRow({ kind, text }: Outcome): Row {
  return [kind, text];
}

function readSession(row: RowReader): readonly [number, Session] {
  const nodeId = row.integer("nodeId", 1);
  const session = row.text("session", SESSION_BYTES_MAX);
  const sequence = row.integer("sequence");
  return [nodeId, { session, sequence, outcomes: row.list("outcomes", limits.batchCommandsMax, readOutcome) }];
}

function readId(row: RowReader): readonly [string, Remembered] {
  return [row.text("id", limits.idBytesMax), { checksum: row.integer("checksum"), outcome: readOutcome(row) }];
}

function readOutcome(cells: RowReader): Outcome {
  return whole(cells.row("outcome"), (row) => ({
    kind: row.word("kind", OUTCOME_KINDS),
    text: row.text("text", limits.valueBytesMax),
  }));
}

function whole<Value>(row: RowReader, read: (row: RowReader) => Value): Value {
  const value = read(row);
  row.end();
  return value;
}
