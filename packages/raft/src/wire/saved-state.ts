/** The snapshot of `openStateMachine`: the row `[format, lastApplied, membership, saved]` behind its digest. */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { logIdToRow, readLogId, readStoredMembership, storedMembershipToRow } from "@aspenjs/codec/internal";
import type { AppliedState } from "@aspenjs/ports";
import { SNAPSHOT_BYTES_MAX, snapshotContent, withSnapshotDigest } from "../machine/snapshot-bytes.ts";

const FORMAT = 1;

export interface SavedState {
  readonly applied: AppliedState;
  /** What the user's `save` has returned. */
  readonly saved: Uint8Array;
}

export function encodeSavedState({ applied: { lastApplied, membership }, saved }: SavedState): Uint8Array {
  return withSnapshotDigest(encodeRow([FORMAT, logIdToRow(lastApplied), storedMembershipToRow(membership), saved]));
}

/** @throws DecodeError */
export function decodeSavedState(bytes: Uint8Array): SavedState {
  const row = decodeRow(snapshotContent(bytes), SNAPSHOT_BYTES_MAX);
  row.integer("format", FORMAT, FORMAT);
  const lastApplied = readLogId(row.row("lastApplied"));
  const membership = readStoredMembership(row.row("membership"));
  const saved = row.bytes("saved", SNAPSHOT_BYTES_MAX);
  row.end();
  return { applied: { lastApplied, membership }, saved };
}
