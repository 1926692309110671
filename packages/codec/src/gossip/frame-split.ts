/**
 * Divides a frame of gossipsub, its protobuf message `RPC`, into frames that together say the same. The frames are those of
 * this process, not input from outside.
 */
import { assert, concatBytes } from "@aspenjs/runtime/internal";

/** What is known of a protobuf message that is a list of independent fields. */
interface Shape {
  /** The number of a field that each part needs. */
  readonly heading?: number;
  /** The fields that can be divided too, by their numbers. */
  readonly lists?: Readonly<Record<number, Shape>>;
}

interface Field {
  readonly number: number;
  /** With its tag and length. */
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
/** A tag of one byte, and a length below 256 MiB. */
const FIELD_HEAD_BYTES_MAX = 5;

/** Leaves out a message that is too large for any frame: its receiver would stop listening. */
export function splitFrame(frame: Uint8Array, frameBytesMax: number): readonly Uint8Array[] {
  return frame.byteLength <= frameBytesMax ? [frame] : split(frame, RPC, frameBytesMax);
}

/** Only the subscriptions and the control messages. */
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
        parts.push([varint(number * 8 + LENGTH_DELIMITED), varint(part.byteLength), part]);
      }
      roomLeft = 0;
    }
  }
  return parts.map((part) => concatBytes([head, ...part]));
}

function fieldsOf(message: Uint8Array): readonly Field[] {
  const fields: Field[] = [];
  let at = 0;
  const nextVarint = (): number => {
    for (let value = 0, weight = 1; ; weight *= 128) {
      const byte = message[at];
      assert(byte !== undefined, "gossipsub writes whole frames");
      at += 1;
      value += (byte % 128) * weight;
      if (byte < 128) return value;
    }
  };
  while (at < message.byteLength) {
    const start = at;
    const tag = nextVarint();
    assert(tag % 8 === LENGTH_DELIMITED, "the lists of gossipsub hold messages, text and bytes");
    const byteLength = nextVarint();
    const content = message.subarray(at, at + byteLength);
    at += byteLength;
    fields.push({ number: Math.floor(tag / 8), bytes: message.subarray(start, at), content });
  }
  return fields;
}

function varint(value: number): Uint8Array {
  return value < 128 ? Uint8Array.of(value) : Uint8Array.of((value % 128) + 128, ...varint(Math.floor(value / 128)));
}
