// For the other packages of Aspen. Any release may change or remove these names.
export { headLength } from "./cbor/cell-head.ts";
export { CellParser } from "./cbor/cell-parser.ts";
export { CellWriter } from "./cbor/cell-writer.ts";
export { decodeBase32, encodeBase32 } from "./encodings/base32.ts";
export {
  ByteCursor,
  encodeVarint,
  VARINT_MAX,
  VARINT_TRUNCATED,
  varintByteLength,
  writeVarint,
} from "./encodings/varint.ts";
export { boundGossipFrames } from "./gossip/gossip-frames.ts";
export { peerIdOfPublicKey, publicKeyOfPeerId, PUBLIC_KEY_BYTES } from "./identities/peer-id.ts";
export { aPath, copyData } from "./arguments/stored-data.ts";
export { copyLogEntry, copyLogId, copyStoredMembership, logChecks } from "./arguments/log-arguments.ts";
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
export { encodeRowPieces, rowByteLength, writeRow } from "./rows/row.ts";
export { SlabAllocator } from "./rows/slab-allocator.ts";
export { mustDecode, tryDecode, tryDecodeRow } from "./rows/try-decode.ts";
