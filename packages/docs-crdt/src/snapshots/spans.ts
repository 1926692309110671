/** How a snapshot of a Yjs document names the entries that it replaces: DM7 of SPEC.md. */
import { DecodeError } from "@aspenjs/codec";
import { joinBytes } from "@aspenjs/runtime/internal";
import type { SignedEntry } from "../entries/entry.ts";
import { segmentIn, type UpdateSegment } from "./update-segment.ts";

/** A part of what one session has written, from a number up to another one. */
export interface Span {
  readonly session: number;
  readonly from: number;
  readonly before: number;
}

/** Sessions of earlier releases are client ids of Yjs, which have up to 10 digits. */
const UPDATE_KEY = /^(.*\/)(?:(00)?([12]\d{14})|\d{1,10})\/(\d{8})$/s;
export const SNAPSHOT_MARK = "00";
export const SESSION_BYTES = 6;
export const SPAN_BYTES = SESSION_BYTES + 8;
const FORMAT = 1;
/** The number of spans, and the format. */
const END_BYTES = 5;

/** The parts of a key `PREFIX/SESSION/NUMBER`. The prefix ends with its slash. */
export function placeOf(
  key: string,
): { prefix: string; isSnapshot: boolean; session: number | undefined; number: number } | undefined {
  const [, prefix, mark, session, number] = UPDATE_KEY.exec(key) ?? [];
  if (prefix === undefined) return undefined;
  return { prefix, isSnapshot: mark !== undefined, session: Number(session) || undefined, number: Number(number) };
}

/** Whether an entry with this key may remove entries with other keys. */
export function isSnapshotKey(key: string): boolean {
  return placeOf(key)?.isSnapshot === true;
}

/** A number of 15 digits, made of the first bytes. */
export function sessionOf(bytes: Uint8Array): number {
  return 2 ** 47 + (bytes.subarray(0, SESSION_BYTES).reduce((sum, byte) => 256 * sum + byte, 0) % 2 ** 47);
}

/** An update in one entry takes a number for each byte, so that a span tells the versions of a growing entry apart. */
export function spanLengthOf({ partCount, bytes }: UpdateSegment): number {
  return partCount === 1 ? bytes.byteLength : 1;
}

/** An entry of an earlier release may change without growing, so its hash stands for its session. */
export function spanAt(key: string, hash: Uint8Array, length: number): Span {
  const { session, number = 0 } = placeOf(key) ?? {};
  if (session === undefined) return { session: sessionOf(hash), from: 0, before: 1 };
  return { session, from: number, before: number + length };
}

/** `undefined` unless the entry holds an update or a part of one. */
export function spanOf({ entry, hash }: SignedEntry): Span | undefined {
  const segment = placeOf(entry.key) && segmentIn(entry);
  return segment && spanAt(entry.key, hash, spanLengthOf(segment));
}

/** Joins the spans that touch. Sessions keep the order in which they first appear. */
export function joinSpans(spans: readonly Span[]): readonly Span[] {
  const joined: Span[] = [];
  for (const ofSession of Map.groupBy(spans, ({ session }) => session).values()) {
    for (const span of ofSession.sort((left, right) => left.from - right.from)) {
      const last = joined.at(-1);
      if (last?.session !== span.session || last.before < span.from) joined.push(span);
      else if (last.before < span.before) joined[joined.length - 1] = { ...last, before: span.before };
    }
  }
  return joined;
}

/** Appends the spans to the update. Yjs ignores trailing bytes, so release 0.3.0 can still read it. */
export function encodeSnapshot(update: Uint8Array, spans: readonly Span[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(spans.length * SPAN_BYTES + END_BYTES));
  let offset = 0;
  for (const { session, from, before } of spans) {
    view.setBigUint64(offset, BigInt(session) << 16n);
    view.setUint32(offset + SESSION_BYTES, from);
    view.setUint32(offset + SESSION_BYTES + 4, before);
    offset += SPAN_BYTES;
  }
  view.setUint32(offset, spans.length);
  view.setUint8(offset + 4, FORMAT);
  return joinBytes([update, new Uint8Array(view.buffer)]);
}

/** @throws DecodeError */
export function decodeSpans(snapshot: Uint8Array): readonly Span[] {
  const view = new DataView(snapshot.buffer, snapshot.byteOffset, snapshot.byteLength);
  const end = snapshot.byteLength - END_BYTES;
  if (end < 0 || snapshot.at(-1) !== FORMAT) throw new DecodeError("snapshot: unknown format");
  const length = view.getUint32(end);
  if (length * SPAN_BYTES > end) throw new DecodeError("snapshot: more spans than bytes");
  return Array.from({ length }, (_, index) => {
    const offset = end - (length - index) * SPAN_BYTES;
    const [from, before] = [view.getUint32(offset + SESSION_BYTES), view.getUint32(offset + SESSION_BYTES + 4)];
    return { session: sessionOf(snapshot.subarray(offset)), from, before };
  });
}
