/**
 * A snapshot of a Yjs document lists the entries that it replaces as spans (DM7 of SPEC.md). Each editing session
 * numbers what it writes, and a span is a range of one session's numbers.
 */
import { DecodeError } from "@aspenjs/codec";
import { joinBytes } from "@aspenjs/runtime/internal";
import { spanOfClientIdUpdate } from "../migrations/client-id-updates.ts";
import type { SignedEntry } from "../entries/entry.ts";
import { segmentIn, type UpdateSegment } from "./update-segment.ts";

/** The updates that one editing session has written under the numbers from `from` up to, but excluding, `before`. */
export interface Span {
  readonly session: number;
  readonly from: number;
  readonly before: number;
}

/**
 * Matches `PREFIX/SESSION/NUMBER`. A session has 15 digits, preceded by `00` for a snapshot. For the form with up to
 * 10 digits, see `migrations/client-id-updates.ts`.
 */
const UPDATE_KEY = /^(.*\/)(?:(00)?([12]\d{14})|\d{1,10})\/(\d{8})$/s;
export const SNAPSHOT_MARK = "00";
export const SESSION_BYTES = 6;
export const SPAN_BYTES = SESSION_BYTES + 8;
const FORMAT = 1;
/** The size of a snapshot's trailer: four bytes for the number of spans, and one for the format. */
const END_BYTES = 5;

/** Parses the key `PREFIX/SESSION/NUMBER` of a Yjs update. The returned prefix includes its final slash. */
export function placeOf(
  key: string,
): { prefix: string; isSnapshot: boolean; session: number | undefined; number: number } | undefined {
  const [, prefix, mark, session, number] = UPDATE_KEY.exec(key) ?? [];
  if (prefix === undefined) return undefined;
  return { prefix, isSnapshot: mark !== undefined, session: Number(session) || undefined, number: Number(number) };
}

/** Whether this is the key of a part of a Yjs snapshot. Such an entry may remove entries with other keys. */
export function isSnapshotKey(key: string): boolean {
  return placeOf(key)?.isSnapshot === true;
}

/** Derives a session id from the first six bytes. The top bit is set, so that the id always has 15 digits. */
export function sessionOf(bytes: Uint8Array): number {
  return 2 ** 47 + (bytes.subarray(0, SESSION_BYTES).reduce((sum, byte) => 256 * sum + byte, 0) % 2 ** 47);
}

/**
 * Returns how many of its session's numbers an entry takes. A whole update takes one for each byte, so that the
 * versions of a growing entry have different spans. A part of a split update takes one.
 */
export function spanLengthOf({ partCount, bytes }: UpdateSegment): number {
  return partCount === 1 ? bytes.byteLength : 1;
}

/** Returns the span of the entry with this key. */
export function spanAt(key: string, hash: Uint8Array, length: number): Span {
  const { session, number = 0 } = placeOf(key) ?? {};
  if (session === undefined) return spanOfClientIdUpdate(sessionOf(hash));
  return { session, from: number, before: number + length };
}

/** Returns the span of an entry, or `undefined` unless the entry holds a Yjs update or a part of one. */
export function spanOf({ entry, hash }: SignedEntry): Span | undefined {
  const segment = placeOf(entry.key) && segmentIn(entry);
  return segment && spanAt(entry.key, hash, spanLengthOf(segment));
}

/** Merges the spans of each session that touch or overlap. Sessions keep the order in which they first appear. */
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

/** Appends the spans to the update. Yjs ignores trailing bytes, so the result is still a valid update. */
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
    const from = view.getUint32(offset + SESSION_BYTES);
    const before = view.getUint32(offset + SESSION_BYTES + 4);
    return { session: sessionOf(snapshot.subarray(offset)), from, before };
  });
}
