/**
 * Encodes and decodes the messages of the reconciliation. Their size is bounded, and nothing is allocated for a length
 * before the bytes are there (DX5 of SPEC.md).
 */
import { decodeRow, DecodeError, encodeRow, type Cell, type Row, type RowReader } from "@aspenjs/codec";
import { joinBytes } from "@aspenjs/runtime/internal";
import { SHORT_HASH_BYTES } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { KEY_BYTES } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import { compareBytes, NO_BYTES, sharedLength } from "../rows/byte-order.ts";

const PART_KINDS = ["fingerprint", "hashes", "wanted"] as const;

/**
 * A statement about the entries in one range of ids. With the kind `fingerprint`, the sender's entries have this
 * fingerprint. With `hashes`, the sender has exactly these entries. With `wanted`, it asks for these entries.
 */
export interface RangePart {
  readonly kind: (typeof PART_KINDS)[number];
  readonly range: IdRange;
  /** One shortened fingerprint, or the shortened hashes of entries one after another. */
  readonly hashes: Uint8Array;
}

export interface SyncMessage {
  /** Encoded entries that the receiver lacks. */
  readonly entries: readonly Uint8Array[];
  /** The statements about ranges, in ascending order and without overlaps. */
  readonly parts: readonly RangePart[];
}

/** The longest entry id: a key in which each U+0000 is escaped as two bytes, two bytes for the kind, and an author. */
const ID_BYTES_MAX = 2 * limits.keyBytesMax + 2 + KEY_BYTES;
/**
 * The entries of a message exceed the target size by at most one entry. The limit keeps signature checks from blocking
 * the node for long.
 */
const ENTRIES_BYTES_MAX = limits.messageBytesTarget + limits.entryBytesMax;
/** A lower bound for the size of an encoded entry, which limits how many entries a message can claim to have. */
const ENTRY_BYTES_MIN = 128;
/** The limit on the cells that `decodeRow` accepts in a message. It counts up to 16 for each range part. */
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

/** Encodes an id with prefix compression: how many bytes it shares with the previous id, and then the rest. */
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
    // Ids are prefix-compressed, so a small message could expand into very long ones.
    if (idsByteLength > limits.messageBytesMax) throw new DecodeError("message.parts: the ids are too long");
    return part;
  });
  return { entries, parts };
}

function readPart(items: RowReader, last: Uint8Array): RangePart {
  const cells = items.row("part");
  const kind = PART_KINDS[cells.integer("kind", 0, PART_KINDS.length - 1)] ?? "fingerprint";
  // The start of a range is encoded only if it differs from the end of the previous range.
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

/** Reads a prefix-compressed id. It must be greater than `last`, so that ranges neither overlap nor are empty. */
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
