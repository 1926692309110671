/** The public functions for backends (MU1, MU2). The backends of this package call the unchecked ones. */
import { copyLogEntry } from "@aspenjs/codec/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { LogEntry, SnapshotMeta } from "@aspenjs/ports";
import { A_BOOLEAN } from "@aspenjs/runtime/internal";
import { decodeEntries as decodeOwnEntries, type DecodeEntriesOutcome } from "../decoded-entry.ts";
import type { SavedState } from "../replica-state.ts";
import { canonicalChunks as ownChunks, readCanonicalState as readOwnState } from "../snapshots/canonical-state.ts";
import type { CanonicalState } from "../snapshots/canonical-state.ts";
import { isSameSnapshot as isSameOwnSnapshot } from "../snapshots/snapshot-meta.ts";
import { checkBytes, checkIterable, checkKeyValueEntry, checkSavedState, checkSnapshotMeta, LOG } from "./arguments.ts";

/**
 * Decodes all commands of a batch before the first one is applied. If one cannot be decoded, the replica must stop with
 * nothing of the batch applied: were it to skip the command, its state could differ from that of a replica that can
 * decode it. The result shares no bytes with the given entries.
 * @param copiesValues whether the table of keys copies what it stores. If so, short values need no memory of their own
 */
export function decodeEntries(entries: readonly LogEntry[], copiesValues = false): DecodeEntriesOutcome {
  LOG.entries(entries, "entries");
  A_BOOLEAN(copiesValues, "copiesValues");
  return decodeOwnEntries(entries.map(copyLogEntry), copiesValues);
}

/** Yields the canonical bytes of the state: for each row its length, then the encoded row. */
export function canonicalChunks(entries: Iterable<KeyValueEntry>, state: SavedState): Generator<Uint8Array> {
  checkIterable(entries, "entries");
  checkSavedState(state, "state");
  return ownChunks(checkedEntries(entries), state);
}

function* checkedEntries(entries: Iterable<KeyValueEntry>): Generator<KeyValueEntry> {
  for (const entry of entries) {
    checkKeyValueEntry(entry, "an entry");
    yield entry;
  }
}

/**
 * Reads a state back from the bytes of {@link canonicalChunks}.
 * @throws DecodeError
 */
export function readCanonicalState(bytes: Uint8Array): CanonicalState {
  checkBytes(bytes, "bytes");
  return readOwnState(bytes);
}

/** Whether two descriptions are of the same snapshot, so that an interrupted transfer can continue. */
export function isSameSnapshot(left: SnapshotMeta, right: SnapshotMeta): boolean {
  checkSnapshotMeta(left, "left");
  checkSnapshotMeta(right, "right");
  return isSameOwnSnapshot(left, right);
}
