import type { EntryPayload, LogEntry } from "@aspenjs/ports";
import { unreachable } from "@aspenjs/runtime/internal";
import type { Row } from "../cbor/cell.ts";
import { limits } from "../limits.ts";
import type { RowReader } from "../rows/row-reader.ts";
import { membershipToRow, readMembership } from "./membership-row.ts";

const PAYLOAD_BLANK = 0;
/**
 * The payload kind of a log entry that holds a command. It is exported for code that reads or writes entries without
 * building a row.
 */
export const LOG_ENTRY_COMMAND = 1;
const PAYLOAD_MEMBERSHIP = 2;

/** Converts a log entry to the row `[term, index, payload kind, payload?]`, its form on disk and in messages. */
export function logEntryToRow(entry: LogEntry): Row {
  const { term, index, payload } = entry;
  switch (payload.kind) {
    case "blank":
      return [term, index, PAYLOAD_BLANK];
    case "command":
      return [term, index, LOG_ENTRY_COMMAND, payload.command];
    case "membership":
      return [term, index, PAYLOAD_MEMBERSHIP, membershipToRow(payload.membership)];
    default:
      return unreachable(payload);
  }
}

export function readLogEntry(row: RowReader): LogEntry {
  const term = row.integer("term");
  const index = row.integer("index", 1);
  const payload = readPayload(row);
  row.end();
  return { term, index, payload };
}

function readPayload(row: RowReader): EntryPayload {
  const kind = row.integer("payload kind", PAYLOAD_BLANK, PAYLOAD_MEMBERSHIP);
  if (kind === PAYLOAD_BLANK) return { kind: "blank" };
  if (kind === LOG_ENTRY_COMMAND) return { kind: "command", command: row.bytes("command", limits.commandBytesMax) };
  return { kind: "membership", membership: readMembership(row.row("membership")) };
}
