/**
 * Splits a Yjs update into smaller ones that have the same effect together: DM11 of SPEC.md. An update is a list of structs,
 * which are the insertions, followed by the deleted ranges. Yjs has no function for this, so this file writes its format 1.
 */
import { joinBytes } from "@aspenjs/runtime/internal";
import {
  ContentDeleted,
  ContentString,
  ContentType,
  createID,
  decodeUpdate,
  GC,
  Item,
  UpdateEncoderV1,
  type ID,
} from "yjs";

/** One value that fits into no update, such as the bytes of a film. */
export interface OversizedValue {
  readonly id: ID;
  readonly byteLength: number;
}

export type Split =
  | { readonly kind: "split"; readonly updates: readonly Uint8Array[] }
  | { readonly kind: "oversized"; readonly values: readonly OversizedValue[] };

export interface SplitOptions {
  readonly bytesMax: number;
  /** Whether to leave out all content that the update itself deletes. If false, only oversized content is left out. */
  readonly dropsDeleted: boolean;
}

interface EncodedStruct {
  readonly id: ID;
  readonly length: number;
  readonly bytes: Uint8Array;
}

interface Range {
  readonly clock: number;
  readonly len: number;
}

const NUMBER_BYTES_MAX = 8;
/** Room for the five numbers that frame the structs or the deleted ranges in an update. */
const FRAME_BYTES = 5 * NUMBER_BYTES_MAX;

export function splitUpdate(update: Uint8Array, { bytesMax, dropsDeleted }: SplitOptions): Split {
  if (update.byteLength <= bytesMax && !dropsDeleted) return { kind: "split", updates: [update] };
  const roomBytes = bytesMax - FRAME_BYTES;
  const { structs, ds } = decodeUpdate(update);
  const encode = (struct: Item | GC): readonly EncodedStruct[] => {
    const whole = encodeStruct(struct);
    const fits = whole.bytes.byteLength <= roomBytes;
    if (!(struct instanceof Item) || (fits && !dropsDeleted)) return [whole];
    // Deleted content is replaced by a tombstone, except for a nested type, which other structs name as their parent.
    if (!(struct.content instanceof ContentType) && covers(ds.clients.get(struct.id.client) ?? [], struct)) {
      return [encodeStruct(itemLike(struct, 0, new ContentDeleted(struct.length)))];
    }
    return fits || struct.length === 1 ? [whole] : halvesOf(struct).flatMap(encode);
  };
  // The third kind of struct, `Skip`, only marks a gap and is dropped.
  const encoded = structs.filter((struct) => struct instanceof Item || struct instanceof GC).flatMap(encode);
  const oversized = encoded.filter(({ bytes }) => bytes.byteLength > roomBytes);
  if (oversized.length > 0) {
    return { kind: "oversized", values: oversized.map(({ id, bytes }) => ({ id, byteLength: bytes.byteLength })) };
  }
  const rangesMax = Math.floor(roomBytes / (2 * NUMBER_BYTES_MAX));
  const deletions = [...ds.clients].flatMap(([client, ranges]) =>
    Array.from({ length: Math.ceil(ranges.length / rangesMax) }, (_, index) =>
      deletionOf(client, ranges.slice(index * rangesMax, (index + 1) * rangesMax)),
    ),
  );
  return { kind: "split", updates: [...insertionsOf(encoded, roomBytes), ...deletions] };
}

/** Encodes a Yjs update that only deletes these clock ranges of one client. */
export function deletionOf(client: number, ranges: readonly Range[]): Uint8Array {
  return encodeNumbers([0, 1, client, ranges.length, ...ranges.flatMap(({ clock, len }) => [clock, len])]);
}

/** Packs the structs into updates of at most `roomBytes`. Each update has consecutive structs of one client. */
function insertionsOf(structs: readonly EncodedStruct[], roomBytes: number): readonly Uint8Array[] {
  const runs: { readonly id: ID; readonly parts: Uint8Array[]; endClock: number; byteLength: number }[] = [];
  for (const { id, length, bytes } of structs) {
    const run = runs.at(-1);
    if (run?.id.client === id.client && run.endClock === id.clock && run.byteLength + bytes.byteLength <= roomBytes) {
      run.parts.push(bytes);
      run.endClock += length;
      run.byteLength += bytes.byteLength;
    } else {
      runs.push({ id, parts: [bytes], endClock: id.clock + length, byteLength: bytes.byteLength });
    }
  }
  return runs.map(({ id, parts }) =>
    joinBytes([encodeNumbers([1, parts.length, id.client, id.clock]), ...parts, encodeNumbers([0])]),
  );
}

/**
 * Whether one of the deleted ranges contains the whole item.
 * @param ranges must be sorted, and merged where they touch
 */
function covers(ranges: readonly Range[], { id, length }: Item): boolean {
  let from = 0;
  let to = ranges.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((ranges[middle]?.clock ?? 0) <= id.clock) from = middle + 1;
    else to = middle;
  }
  const range = ranges[from - 1];
  return range !== undefined && id.clock + length <= range.clock + range.len;
}

function halvesOf(item: Item): readonly Item[] {
  const left = item.content.copy();
  const middle = item.length >> 1;
  // The split must not fall inside a surrogate pair, because Yjs would destroy that character.
  const isInPair = left instanceof ContentString && (left.str.codePointAt(middle - 1) ?? 0) > 0xff_ff;
  const offset = isInPair ? middle + 1 : middle;
  const right = left.splice(offset);
  return [itemLike(item, 0, left), itemLike(item, offset, right)];
}

/** Creates the Yjs item for the part of `item` that begins at `offset`, with the given content. */
function itemLike(item: Item, offset: number, content: Item["content"]): Item {
  const { client, clock } = item.id;
  const origin = offset === 0 ? item.origin : createID(client, clock + offset - 1);
  const id = createID(client, clock + offset);
  return new Item(id, null, origin, null, item.rightOrigin, item.parent, item.parentSub, content);
}

function encodeStruct(struct: Item | GC): EncodedStruct {
  const encoder = new UpdateEncoderV1();
  struct.write(encoder, 0);
  return { id: struct.id, length: struct.length, bytes: encoder.toUint8Array() };
}

function encodeNumbers(numbers: readonly number[]): Uint8Array {
  const encoder = new UpdateEncoderV1();
  for (const number of numbers) encoder.writeLen(number);
  return encoder.toUint8Array();
}
