/**
 * Stores the Yjs edits of one editing session as entries of a shared document. Each session writes under a random
 * prefix of its own, so that no session overwrites the entries of another (DM1 of SPEC.md).
 */
import { PLATFORM_RANDOM } from "@aspenjs/store-kit/internal";
import { mergeUpdates } from "yjs";
import type { DocumentWrite, SharedDocument } from "../document/shared-document.ts";
import { SESSION_BYTES, sessionOf, spanLengthOf } from "../snapshots/spans.ts";
import { encodeSegment, segmentKey, segmentsOf, type UpdateSegment } from "../snapshots/update-segment.ts";

/**
 * Small edits are merged into the newest entry until it has this size. Each merge sends that entry to peers again, so
 * the limit is below the overhead of a new entry.
 */
const TAIL_BYTES_MAX = 192;
/** A new session begins after this entry number, because keys have only eight digits for it. */
const NUMBER_MAX = 90_000_000;

export class SessionLog {
  readonly #document: SharedDocument;
  readonly #prefix: string;
  /** The key prefix of this session's entries. No other session writes keys with this prefix. */
  sessionPrefix: string;
  /** The update in the newest entry, if it is small enough for further edits to be merged into it. */
  #tail: Uint8Array | undefined;
  #nextNumber = 0;

  constructor(document: SharedDocument, prefix: string) {
    this.#document = document;
    this.#prefix = prefix;
    this.sessionPrefix = newSessionPrefix(document, prefix);
  }

  /** Stores all updates or none, and resolves when they are durable. Calls must not overlap. */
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
      // Start a new session: the write may have been stored, and its numbers must never be reused for other content.
      this.#restart();
      throw error;
    }
  }

  #grown(edits: Uint8Array): { readonly number: number; readonly update: Uint8Array } | undefined {
    const tail = this.#tail;
    if (tail === undefined) return undefined;
    const number = this.#nextNumber - tail.byteLength;
    // An entry that a snapshot has replaced must not be written again, because it may hold deleted text.
    if (this.#document.find(segmentKey(this.sessionPrefix, number)) === undefined) return undefined;
    const merged = mergeUpdates([tail, edits]);
    // The update is padded so that each version of the entry is longer than the last, which is how snapshots tell
    // versions apart. Merging neighbouring deletions may otherwise leave the length unchanged.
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
