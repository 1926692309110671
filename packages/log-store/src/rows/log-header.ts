/**
 * The header holds everything that a store knows besides its entries, as one row with a checksum. So term and vote
 * always change together, and so do the purge point and the chain hash at it.
 *
 * Invariant:
 *   LH1  A row is live if and only if `purged.index < index <= last.index` of the latest header. Other rows are left
 *        over from a truncation, a purge or a reset, and are never read.
 */
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { SlabAllocator } from "@aspenjs/codec/internal";
import { LOG_ID_ZERO, HARD_STATE_ZERO, type LogState } from "@aspenjs/ports";
import { someBytes } from "@aspenjs/runtime/internal";
import { CHAIN_GENESIS, checkHasher, HASH_BYTES, isSameHash, type ChainHasher } from "./chain-hasher.ts";
import { limits } from "../limits.ts";

const HEADER_VERSION = 1;
const checkBytes = someBytes();
const slabs = new SlabAllocator(8_192);

/** What a disk keeps besides the rows. It is written in the same transaction as they are. */
export interface LogHeader {
  /** The id that the operator has chosen for this log. A log with another id belongs to another node. */
  readonly storeId: string;
  readonly state: LogState;
  /** The chain hash of the last purged entry. It is `CHAIN_GENESIS` if nothing was purged, and after a reset. */
  readonly base: Uint8Array;
  /** Chain hash of the last entry; `base` when the log is empty. */
  readonly tip: Uint8Array;
}

export function emptyHeader(storeId: string): LogHeader {
  const state = { hardState: HARD_STATE_ZERO, purged: LOG_ID_ZERO, last: LOG_ID_ZERO, committed: 0 };
  return { storeId, state, base: CHAIN_GENESIS, tip: CHAIN_GENESIS };
}

/** Encodes a header as one version byte, its row, and the BLAKE3 hash of both. */
export function encodeHeader(hasher: ChainHasher, header: LogHeader): Uint8Array {
  const { hardState, purged, last, committed } = header.state;
  const row = encodeRow([
    header.storeId,
    hardState.term,
    hardState.vote ?? null,
    purged.term,
    purged.index,
    header.base,
    committed,
    last.term,
    last.index,
    header.tip,
  ]);
  const bytes = slabs.take(1 + row.byteLength + HASH_BYTES);
  bytes[0] = HEADER_VERSION;
  bytes.set(row, 1);
  bytes.set(hasher.digest(bytes.subarray(0, 1 + row.byteLength)), 1 + row.byteLength);
  return bytes;
}

/**
 * Reads a header that {@link encodeHeader} has written.
 * @throws DecodeError when the checksum, the version or the order of the log ids is wrong
 */
export function decodeHeader(hasher: ChainHasher, bytes: Uint8Array): LogHeader {
  checkHasher(hasher, "hasher");
  checkBytes(bytes, "bytes");
  const bodyBytes = bytes.byteLength - HASH_BYTES;
  if (bodyBytes < 1) throw new DecodeError("header: too short");
  const body = bytes.subarray(0, bodyBytes);
  if (!isSameHash(hasher.digest(body), bytes.subarray(bodyBytes))) throw new DecodeError("header: wrong checksum");
  if (body[0] !== HEADER_VERSION) throw new DecodeError(`header: version ${body[0]} is not known`);
  const row = decodeRow(body.subarray(1), limits.headerBytesMax);
  const storeId = row.text("storeId", limits.storeIdBytesMax);
  const hardState = { term: row.integer("term"), vote: row.optional((cells) => cells.integer("vote", 1)) };
  const purged = { term: row.integer("purged term"), index: row.integer("purged index") };
  const base = row.fixedBytes("base", HASH_BYTES).slice();
  const committed = row.integer("committed");
  const last = { term: row.integer("last term"), index: row.integer("last index") };
  const tip = row.fixedBytes("tip", HASH_BYTES).slice();
  row.end();
  if (purged.index > committed || committed > last.index) {
    throw new DecodeError(
      `header: purged ${purged.index}, committed ${committed}, last ${last.index} are out of order`,
    );
  }
  return { storeId, state: { hardState, purged, last, committed }, base, tip };
}
