/** The edits of one session as entries of a shared document: DM1 of SPEC.md. */
import { PLATFORM_RANDOM } from "@aspenjs/api/internal";
import { mergeUpdates } from "yjs";
import type { DocumentWrite, SharedDocument } from "../document/shared-document.ts";
import { SESSION_BYTES, sessionOf, spanLengthOf } from "../snapshots/spans.ts";
import { encodeSegment, segmentKey, segmentsOf, type UpdateSegment } from "../snapshots/update-segment.ts";

/** Each edit sends the newest entry again, so it grows only to less than what another entry would cost. */
const TAIL_BYTES_MAX = 192;
/** Numbers have eight digits. */
const NUMBER_MAX = 90_000_000;

export class SessionLog {
  readonly #document: SharedDocument;
  readonly #prefix: string;
  /** Only this log writes below it. */
  sessionPrefix: string;
  /** The update of the newest entry. */
  #tail: Uint8Array | undefined;
  #nextNumber = 0;

  constructor(document: SharedDocument, prefix: string) {
    this.#document = document;
    this.#prefix = prefix;
    this.sessionPrefix = newSessionPrefix(document, prefix);
  }

  /** Stores all updates or none. One call at a time. Resolves when they are durable. */
  async append(updates: readonly Uint8Array[]): Promise<void> {
    if (this.#nextNumber > NUMBER_MAX) this.#restart();
    const writes = updates.flatMap((edits) => {
      const grown = updates.length === 1 ? this.#grown(edits) : undefined;
      const { number, update } = grown ?? { number: this.#nextNumber, update: edits };
      const segments = segmentsOf(update);
      this.#tail = update.byteLength < TAIL_BYTES_MAX ? update : undefined;
      this.#nextNumber = segments.reduce((sum, segment) => sum + spanLengthOf(segment), number);
      return segmentWrites(this.sessionPrefix, number, segments);
    });
    try {
      await this.#document.write(writes);
    } catch (error) {
      // The write may have been stored, and a span must never stand for two contents.
      this.#restart();
      throw error;
    }
  }

  #grown(edits: Uint8Array): { readonly number: number; readonly update: Uint8Array } | undefined {
    const tail = this.#tail;
    if (tail === undefined) return undefined;
    const number = this.#nextNumber - tail.byteLength;
    // What a snapshot has replaced must not come back: it may hold deleted text.
    if (this.#document.get(segmentKey(this.sessionPrefix, number)) === undefined) return undefined;
    const merged = mergeUpdates([tail, edits]);
    // Neighbouring deletions merge into the same length, but each version needs a longer span.
    const update = new Uint8Array(Math.max(merged.byteLength, tail.byteLength + 1));
    update.set(merged);
    return update.byteLength <= TAIL_BYTES_MAX ? { number, update } : undefined;
  }

  #restart(): void {
    this.sessionPrefix = newSessionPrefix(this.#document, this.#prefix);
    this.#tail = undefined;
    this.#nextNumber = 0;
  }
}

export function newSessionPrefix({ random = PLATFORM_RANDOM }: SharedDocument, prefix: string): string {
  return `${prefix}${sessionOf(random.bytes(SESSION_BYTES))}/`;
}

export function segmentWrites(
  sessionPrefix: string,
  first: number,
  segments: readonly UpdateSegment[],
): DocumentWrite[] {
  return segments.map((segment) => ({
    kind: "put",
    key: segmentKey(sessionPrefix, first + segment.part),
    value: encodeSegment(segment),
  }));
}
