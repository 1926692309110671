/** What two copies send each other. Keeps the invariant DX5 of SPEC.md. */
import { decodeRow, DecodeError, encodeRow, type Cell, type Row, type RowReader } from "@aspenjs/codec";
import { joinBytes } from "@aspenjs/runtime/internal";
import { SHORT_HASH_BYTES } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { KEY_BYTES } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import { compareBytes, NO_BYTES, sharedLength } from "../rows/byte-order.ts";

const PART_KINDS = ["fingerprint", "hashes", "wanted"] as const;

/**
 * About the entries of one range.
 * `fingerprint`: the sender has a set with this fingerprint.
 * `hashes`: the sender has exactly these entries.
 * `wanted`: the sender asks for these entries.
 */
export interface RangePart {
  readonly kind: (typeof PART_KINDS)[number];
  readonly range: IdRange;
  /** The start of the fingerprint, or those of hashes one after another. */
  readonly hashes: Uint8Array;
}

export interface SyncMessage {
  /** Encoded entries that the receiver lacks. */
  readonly entries: readonly Uint8Array[];
  /** In ascending order, without overlaps. */
  readonly parts: readonly RangePart[];
}

/** A key in which each U+0000 takes two bytes, the kind of place, and an author. */
const ID_BYTES_MAX = 2 * limits.keyBytesMax + 2 + KEY_BYTES;
/** A message is full when an entry exceeds the target. Checking more signatures at once would hold up the node. */
const ENTRIES_BYTES_MAX = limits.messageBytesTarget + limits.entryBytesMax;
/** No entry is shorter. */
const ENTRY_BYTES_MIN = 128;
/** A part has up to 16 cells, as `decodeRow` counts them. */
export const MESSAGE_CELLS_MAX = 49_152;

export function messageCells({ entries, parts }: SyncMessage): Row {
  let last: Uint8Array = NO_BYTES;
  return [
    entries,
    parts.map(({ kind, range: { from, before }, hashes }) => {
      const gap = compareBytes(last, from) === 0 ? [] : idCells(from, last);
      last = before;
      return [PART_KINDS.indexOf(kind), ...gap, ...idCells(before, from), hashes];
    }),
  ];
}

/** An id without the bytes that it shares with the one before it. */
function idCells(id: Uint8Array, last: Uint8Array): readonly Cell[] {
  const length = sharedLength(last, id);
  return [length, id.subarray(length)];
}

/** @throws DecodeError */
export function readMessage(row: RowReader): SyncMessage {
  const entries = row.list("entries", ENTRIES_BYTES_MAX / ENTRY_BYTES_MIN, (items) =>
    items.bytes("entry", limits.entryBytesMax),
  );
  const byteLength = entries.reduce((sum, entry) => sum + entry.byteLength, 0);
  if (byteLength > ENTRIES_BYTES_MAX) throw new DecodeError(`message.entries: longer than ${ENTRIES_BYTES_MAX} bytes`);
  let last: Uint8Array = NO_BYTES;
  let idsByteLength = 0;
  const parts = row.list("parts", limits.messagePartsMax, (items) => {
    const part = readPart(items, last);
    last = part.range.before;
    idsByteLength += part.range.from.byteLength + last.byteLength;
    // Ids can be much longer than what the message has of them.
    if (idsByteLength > limits.messageBytesMax) throw new DecodeError("message.parts: the ids are too long");
    return part;
  });
  return { entries, parts };
}

function readPart(items: RowReader, last: Uint8Array): RangePart {
  const cells = items.row("part");
  const kind = PART_KINDS[cells.integer("kind", 0, PART_KINDS.length - 1)] ?? "fingerprint";
  // Most ranges begin where the one before them ends.
  const from = cells.remaining > 3 ? readId(cells, last) : last;
  const before = readId(cells, from);
  const hashes = cells.bytes("hashes", limits.messageBytesMax);
  cells.end();
  if (
    hashes.byteLength % SHORT_HASH_BYTES !== 0 ||
    (kind === "fingerprint" && hashes.byteLength !== SHORT_HASH_BYTES)
  ) {
    throw new DecodeError(`message.part.hashes: each has ${SHORT_HASH_BYTES} bytes`);
  }
  return { kind, range: { from, before }, hashes };
}

/** Ids in a message ascend, so that ranges neither overlap nor are empty. */
function readId(cells: RowReader, last: Uint8Array): Uint8Array {
  const length = cells.integer("sharedLength", 0, last.byteLength);
  const rest = cells.bytes("rest", ID_BYTES_MAX - length);
  const id = joinBytes([last.subarray(0, length), rest]);
  if (compareBytes(last, id) >= 0) throw new DecodeError("message.parts: the ranges are not in order");
  if (sharedLength(last, id) !== length) throw new DecodeError("message.parts: an id repeats what it shares");
  return id;
}

export function encodeMessage(message: SyncMessage): Uint8Array {
  return encodeRow(messageCells(message));
}

/** @throws DecodeError */
export function decodeMessage(bytes: Uint8Array): SyncMessage {
  const row = decodeRow(bytes, limits.messageBytesMax, MESSAGE_CELLS_MAX);
  const message = readMessage(row);
  row.end();
  return message;
}
