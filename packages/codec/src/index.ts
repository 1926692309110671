/**
 * Strict binary rows with bounded sizes, the only format in which Aspen's packages store and send values; and the rows
 * of log ids, memberships and log entries, and the peer ids of keys, which several packages use.
 * @packageDocumentation
 */
export { headLength } from "./cbor/cell-head.ts";
export { CellParser } from "./cbor/cell-parser.ts";
export { CellWriter } from "./cbor/cell-writer.ts";
export { DecodeError, type Cell, type Row } from "./cbor/cell.ts";
export { boundGossipFrames } from "./gossip/gossip-frames.ts";
export { peerIdOfPublicKey, PUBLIC_KEY_BYTES } from "./identities/peer-id.ts";
export { LOG_ENTRY_COMMAND, logEntryToRow, readLogEntry } from "./log/log-entry-row.ts";
export {
  logIdToRow,
  membershipToRow,
  nodeRecordToRow,
  readLogId,
  readMembership,
  readNodeRecord,
  readStoredMembership,
  storedMembershipToRow,
} from "./log/membership-row.ts";
export { RowReader } from "./rows/row-reader.ts";
export { decodeRow, encodeRow, encodeRowPieces, rowByteLength, writeRow } from "./rows/row.ts";
export { SlabAllocator } from "./rows/slab-allocator.ts";
export { mustDecode, tryDecode } from "./rows/try-decode.ts";
