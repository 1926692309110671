/**
 * Strict binary rows with bounded sizes, the only format in which Aspen's packages store and send values; and the rows
 * of log ids, memberships and log entries, and the peer ids of keys, which several packages use.
 * @packageDocumentation
 */
export { DecodeError, type Cell, type Row } from "./cbor/cell.ts";
export { RowReader } from "./rows/row-reader.ts";
export { decodeRow, encodeRow } from "./rows/row.ts";
