/**
 * Splits a frame of gossipsub (its protobuf message `RPC`) into smaller frames with the same content. The frames come
 * from this process, so they are not treated as untrusted input.
 */
import { assert, concatBytes } from "@aspenjs/runtime/internal";
import { ByteCursor, encodeVarint } from "../encodings/varint.ts";

/** Describes how to split a protobuf message whose fields are independent of each other. */
interface Shape {
  /** The number of a field that must be repeated in each part, such as the topic. */
  readonly heading?: number;
  /** The fields whose own content can be split too, by field number. */
  readonly lists?: Readonly<Record<number, Shape>>;
}

interface Field {
  readonly number: number;
  /** The whole encoded field, including its tag and length. */
  readonly bytes: Uint8Array;
  readonly content: Uint8Array;
}

const MESSAGES = 2;
const CONTROL = 3;
const IHAVE = 1;
const IWANT = 2;
const IDONTWANT = 5;
const IHAVE_TOPIC = 1;
const RPC: Shape = {
  lists: { [CONTROL]: { lists: { [IHAVE]: { heading: IHAVE_TOPIC }, [IWANT]: {}, [IDONTWANT]: {} } } },
};
const LENGTH_DELIMITED = 2;
/** The longest head of a field: a tag of one byte, and four bytes for a length below 256 MiB. */
const FIELD_HEAD_BYTES_MAX = 5;

/**
 * Splits a frame into frames of at most `frameBytesMax`. A single message that fits no frame is left out, because it
 * would make the receiver stop listening to this peer.
 */
export function splitFrame(frame: Uint8Array, frameBytesMax: number): readonly Uint8Array[] {
  return frame.byteLength <= frameBytesMax ? [frame] : split(frame, RPC, frameBytesMax);
}

/** Returns the frame without its published messages, so that only subscriptions and control messages remain. */
export function withoutMessages(frame: Uint8Array): Uint8Array {
  return concatBytes(fieldsOf(frame).flatMap(({ number, bytes }) => (number === MESSAGES ? [] : [bytes])));
}

function split(message: Uint8Array, { heading, lists }: Shape, bytesMax: number): readonly Uint8Array[] {
  const fields = fieldsOf(message);
  const head = fields.find(({ number }) => number === heading)?.bytes ?? new Uint8Array();
  const room = bytesMax - head.byteLength;
  const parts: Uint8Array[][] = [];
  let roomLeft = 0;
  for (const { number, bytes, content } of fields) {
    if (number === heading) continue;
    const list = lists?.[number];
    if (bytes.byteLength <= roomLeft) {
      parts.at(-1)?.push(bytes);
      roomLeft -= bytes.byteLength;
    } else if (bytes.byteLength <= room) {
      parts.push([bytes]);
      roomLeft = room - bytes.byteLength;
    } else if (list !== undefined) {
      for (const part of split(content, list, room - FIELD_HEAD_BYTES_MAX)) {
        parts.push([encodeVarint(number * 8 + LENGTH_DELIMITED), encodeVarint(part.byteLength), part]);
      }
      roomLeft = 0;
    }
  }
  return parts.map((part) => concatBytes([head, ...part]));
}

function fieldsOf(message: Uint8Array): readonly Field[] {
  const fields: Field[] = [];
  const cursor = new ByteCursor();
  cursor.reset(message);
  while (cursor.offset < message.byteLength) {
    const start = cursor.offset;
    const tag = cursor.varint();
    assert(tag % 8 === LENGTH_DELIMITED, "the lists of gossipsub hold messages, text and bytes");
    const byteLength = cursor.varint();
    assert(byteLength >= 0, "gossipsub writes whole frames");
    const content = cursor.rest().subarray(0, byteLength);
    cursor.offset += byteLength;
    fields.push({ number: Math.floor(tag / 8), bytes: message.subarray(start, cursor.offset), content });
  }
  return fields;
}
