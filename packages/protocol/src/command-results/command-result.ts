/**
 * Encodes the result of a command. It is sent to clients, and stored in every replica's session table, from which
 * retries are answered. An entry that was not requested and an entry that did not exist are both encoded as null.
 */
import { limits, type CommandResult } from "@aspenjs/kv";
import { WRITE_REFUSALS, type ByTag } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { leaseIdsCell, readLeaseIds } from "../fields/lease.ts";
import { enumCell, integerCell, readEnum } from "../fields/scalars.ts";
import { emptyVariant, kindOf, variantCodec } from "../fields/variant-codec.ts";
import { COMMAND_RESULT_BYTES_MAX, COMMAND_RESULT_CELLS_MAX } from "../limits.ts";
import { readWriteResult, writeResultRow } from "./write-result.ts";

const FORMAT_VERSION = 1;

const SEQUENCE_REFUSALS = ["reused", "acknowledged", "tooFarAhead"] as const;

const codec = variantCodec<ByTag<Exclude<CommandResult, { kind: "batch" }>, "kind">>(kindOf, {
  written: {
    code: 0,
    row: (code, { result }) => [code, writeResultRow(result)],
    read: (row) => ({ kind: "written", result: readWriteResult(row.row("result")) }),
  },
  sessionOpened: {
    code: 1,
    row: (code, { sessionId }) => [code, integerCell("a session id", sessionId, 1)],
    read: (row) => ({ kind: "sessionOpened", sessionId: row.integer("sessionId", 1) }),
  },
  sessionClosed: emptyVariant(2, { kind: "sessionClosed" }),
  sessionExpired: emptyVariant(3, { kind: "sessionExpired" }),
  sequenceRefused: {
    code: 4,
    row: (code, { reason }) => [code, enumCell(SEQUENCE_REFUSALS, reason)],
    read: (row) => ({ kind: "sequenceRefused", reason: readEnum(row, "reason", SEQUENCE_REFUSALS) }),
  },
  refused: {
    code: 5,
    row: (code, { reason }) => [code, enumCell(WRITE_REFUSALS, reason)],
    read: (row) => ({ kind: "refused", reason: readEnum(row, "reason", WRITE_REFUSALS) }),
  },
  leasesTouched: {
    code: 6,
    row: (code, { revision, leaseIds }) => [
      code,
      integerCell("a revision", revision),
      leaseIdsCell(leaseIds, limits.leasesMax),
    ],
    read: (row) => ({
      kind: "leasesTouched",
      revision: row.integer("revision"),
      leaseIds: readLeaseIds(row, limits.leasesMax),
    }),
  },
});

export function encodeCommandResult(result: CommandResult): Uint8Array {
  const bytes = encodeRow([FORMAT_VERSION, ...commandResultRow(result)]);
  assert(bytes.byteLength <= COMMAND_RESULT_BYTES_MAX, "an encoded result fits its bound");
  return bytes;
}

/** @throws DecodeError on anything that `encodeCommandResult` does not write */
export function decodeCommandResult(bytes: Uint8Array): CommandResult {
  const row = decodeRow(bytes, COMMAND_RESULT_BYTES_MAX, COMMAND_RESULT_CELLS_MAX);
  row.integer("version", FORMAT_VERSION, FORMAT_VERSION);
  return readCommandResult(row);
}

/** A result as a row, for messages that contain results. */
export function commandResultRow(result: CommandResult): Row {
  assert(result.kind !== "batch", "each write of a batch is stored and answered with its own result");
  return codec.row(result);
}

/** Reads the row to its end. @throws DecodeError */
export function readCommandResult(row: RowReader): CommandResult {
  return codec.read(row);
}
