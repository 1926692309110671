/** The encoding of the entries in the Raft log. A follower sends the same bytes to the leader to propose an entry. */
import { decodeRow, encodeRow, type RowReader } from "@aspenjs/codec";
import { limits } from "../limits.ts";

export interface Submission {
  /** The command as JSON, or empty for `undefined`. */
  readonly command: string;
  readonly id: string | undefined;
}

/**
 * The checksums of the outcomes that one node computed for the batches that were not confirmed yet, after it had
 * applied the log up to the index `through`.
 */
export interface Confirmation {
  readonly through: number;
  readonly checksums: readonly (readonly [index: number, checksum: number])[];
}

export type Entry =
  | ({ readonly kind: "confirm"; readonly nodeId: number; readonly session: string } & Confirmation)
  /**
   * Opens a node's new session in place of its session `previous`. The group's first such entry also sets the initial
   * state.
   */
  | {
      readonly kind: "open";
      readonly nodeId: number;
      readonly session: string;
      readonly previous: string | undefined;
      readonly initial: Uint8Array | undefined;
    }
  | {
      readonly kind: "batch";
      readonly nodeId: number;
      readonly session: string;
      readonly sequence: number;
      readonly submissions: readonly Submission[];
    };

const OPEN = 0;
const BATCH = 1;
/** A confirmation is encoded as an `open` entry that replaces a session with this name. No node has such a session. */
const CONFIRMATION = "outcomes/1";
export const SESSION_BYTES_MAX = 32;
export const ENTRY_BYTES_MAX = limits.valueBytesMax + limits.batchBytesMax;

export function encodeEntry(entry: Entry): Uint8Array {
  const { nodeId, session } = entry;
  if (entry.kind === "confirm") {
    return encodeRow([OPEN, nodeId, session, CONFIRMATION, encodeRow([entry.through, entry.checksums])]);
  }
  if (entry.kind === "open") return encodeRow([OPEN, nodeId, session, entry.previous ?? null, entry.initial ?? null]);
  const submissions = entry.submissions.map(({ command, id }) => [command, id ?? null]);
  return encodeRow([BATCH, nodeId, session, entry.sequence, submissions]);
}

/** @throws DecodeError */
export function decodeEntry(bytes: Uint8Array): Entry {
  const row = decodeRow(bytes, ENTRY_BYTES_MAX, 16 * limits.batchCommandsMax);
  const entry = readEntry(row);
  row.end();
  return entry;
}

function readConfirmation(bytes: Uint8Array): Confirmation {
  const row = decodeRow(bytes, limits.valueBytesMax, 16 * limits.checksumsMax);
  const through = row.integer("through");
  const checksums = row.list("checksums", limits.checksumsMax, (items) => {
    const item = items.row("batch");
    const pair = [item.integer("index"), item.integer("checksum")] as const;
    item.end();
    return pair;
  });
  row.end();
  return { through, checksums };
}

function readEntry(row: RowReader): Entry {
  const kind = row.integer("kind", OPEN, BATCH);
  const nodeId = row.integer("nodeId", 1);
  const session = row.text("session", SESSION_BYTES_MAX);
  if (kind === OPEN) {
    const previous = row.optional((cells) => cells.text("previous", SESSION_BYTES_MAX));
    if (previous === CONFIRMATION) {
      return { kind: "confirm", nodeId, session, ...readConfirmation(row.bytes("confirmation", limits.valueBytesMax)) };
    }
    const initial = row.optional((cells) => cells.bytes("initial", limits.valueBytesMax));
    return { kind: "open", nodeId, session, previous, initial };
  }
  const sequence = row.integer("sequence", 1);
  const submissions = row.list("submissions", limits.batchCommandsMax, (items) => {
    const item = items.row("submission");
    const command = item.text("command", limits.valueBytesMax);
    const id = item.optional((cells) => cells.text("id", limits.idBytesMax));
    item.end();
    return { command, id };
  });
  return { kind: "batch", nodeId, session, sequence, submissions };
}
