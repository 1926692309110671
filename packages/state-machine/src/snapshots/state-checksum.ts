import { encodeRow } from "@aspenjs/codec";
import type { KeyValueEntry } from "@aspenjs/kv";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { canonicalEntriesOf } from "../migrations/canonical-entries.ts";
import type { SavedState } from "../replica-state.ts";
import { Blake3, pieceHasher } from "./blake3.ts";
import { canonicalRows } from "./canonical-state.ts";

/** A cache of row digests, keyed by the object that each row encodes. Those objects must never be mutated. */
export type RowDigests = WeakMap<object, Uint8Array>;

/**
 * BLAKE3 over the BLAKE3 digests of all canonical rows, in their order, as lower-case hex.
 * @param known remembers digests from one checksum to the next, since most rows stay the same
 */
export function stateChecksum(
  entries: Iterable<KeyValueEntry>,
  state: SavedState,
  known?: RowDigests,
): Promise<string> {
  return canonicalChecksum(canonicalEntriesOf([...entries]), state, known);
}

/** As `stateChecksum`, for entries that are canonical already. It does not hold them in memory. */
export async function canonicalChecksum(
  entries: Iterable<KeyValueEntry>,
  state: SavedState,
  known?: RowDigests,
): Promise<string> {
  const whole = await Blake3.create();
  const hash = await pieceHasher();
  for (const { source, row } of canonicalRows(entries, state)) {
    let digest = known?.get(source);
    if (digest === undefined) {
      digest = hash(encodeRow(row()));
      known?.set(source, digest);
    }
    whole.update(digest);
  }
  return bytesToHex(whole.digest());
}
