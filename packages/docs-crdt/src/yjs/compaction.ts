/** Replaces the stored updates of a Yjs document by one snapshot of their state: DM8 of SPEC.md. */
import { AspenError } from "@aspenjs/api";
import { tryDecode } from "@aspenjs/codec/internal";
import {
  applyUpdate,
  decodeUpdate,
  Doc,
  encodeStateAsUpdate,
  getState,
  Item,
  parseUpdateMeta,
  transact,
  type Transaction,
} from "yjs";
import { ENTRY_OVERHEAD_BYTES, type SharedDocument } from "../document/shared-document.ts";
import { assertKey, encodeEntry, toSigned } from "../entries/entry.ts";
import {
  decodeSpans,
  encodeSnapshot,
  isSnapshotKey,
  joinSpans,
  SNAPSHOT_MARK,
  SPAN_BYTES,
  spanOf,
  type Span,
} from "../snapshots/spans.ts";
import type { StoredUpdate } from "../snapshots/stored-updates.ts";
import { segmentKey, segmentsOf, UPDATE_BYTES_MAX } from "../snapshots/update-segment.ts";
import { newSessionPrefix, segmentWrites } from "./session-log.ts";

/** Below 2, since the size is not measured after every edit. */
const GROWTH_MAX = 1.8;
/** A snapshot that saves less is not worth sending. */
const SAVED_BYTES_MIN = 2_048;
/** A snapshot repeats spans of earlier ones, for copies that were away: this share of its size, or this many. */
const FORMER_SPANS_SHARE = 0.25;
const FORMER_SPANS_MIN = 128;

export class Compaction {
  readonly #document: SharedDocument;
  readonly #prefix: string;
  readonly #doc: Doc;
  readonly #read: () => readonly StoredUpdate[];
  /** About how many bytes can be written or become garbage until a snapshot is due. */
  #slackBytes = 0;
  /** Resolves when no compaction runs. It never rejects. */
  idle: Promise<unknown> = Promise.resolve();

  constructor(document: SharedDocument, prefix: string, doc: Doc, read: () => readonly StoredUpdate[]) {
    this.#document = document;
    this.#prefix = prefix;
    this.#doc = doc;
    this.#read = read;
  }

  noteEdit(update: Uint8Array, { deleteSet }: Transaction): void {
    this.#slackBytes -= 2 * update.byteLength;
    // A deleted character takes up to three bytes from the state.
    for (const ranges of deleteSet.clients.values()) {
      for (const { len } of ranges) this.#slackBytes -= 3 * GROWTH_MAX * len;
    }
  }

  get mayBeDue(): boolean {
    return this.#slackBytes <= 0;
  }

  run(when: "now" | "ifDue"): Promise<void> {
    this.#slackBytes = SAVED_BYTES_MIN;
    const running = this.idle.then(() => this.#run(when));
    this.idle = Promise.allSettled([running]);
    return running;
  }

  async #run(when: "now" | "ifDue"): Promise<void> {
    const stored = this.#read();
    const [storedBytes, stateBytes] = [bytesOf(stored), stateBytesOf(this.#doc)];
    const slackBytes = Math.max(GROWTH_MAX * stateBytes, stateBytes + SAVED_BYTES_MIN) - storedBytes;
    // Copies that see the same edits measure at different times, so that they seldom compact at once.
    this.#slackBytes = Math.max(slackBytes, Math.max(stateBytes, SAVED_BYTES_MIN) / (8 + (this.#doc.clientID % 16)));
    if (when === "ifDue" && slackBytes > 0) return;
    const { state, merged } = merge(stored, this.#doc);
    const entries = merged.flatMap((each) => each.entries);
    if (merged.length <= 1 && entries.every(({ key }) => isSnapshotKey(key))) return;
    const snapshot = encodeSnapshot(state, spansOf(merged, state.byteLength));
    if (snapshot.byteLength > UPDATE_BYTES_MAX) throw tooLargeError(snapshot.byteLength);
    const segments = segmentsOf(snapshot);
    const snapshotBytes = segments.reduce((sum, { bytes }) => sum + bytes.byteLength + ENTRY_OVERHEAD_BYTES, 0);
    if (when === "ifDue" && bytesOf(merged) - snapshotBytes < Math.max(SAVED_BYTES_MIN, snapshotBytes / 4)) return;
    // As old as its content, so that it does not outlive a deletion of the whole Yjs document.
    const timeUs = entries.reduce(
      (newest, each) => Math.max(newest, each.timeUs + (isSnapshotKey(each.key) ? 1 : 0)),
      0,
    );
    const sessionPrefix = newSessionPrefix(this.#document, this.#prefix + SNAPSHOT_MARK);
    assertKey("put", segmentKey(sessionPrefix, 0));
    await this.#document.writeAt(timeUs, segmentWrites(sessionPrefix, 0, segments));
  }
}

/** A snapshot cannot be split: a copy removes the replaced entries as soon as it has the one update that names them. */
function tooLargeError(size: number): AspenError {
  const problem = `a Yjs document of ${size} bytes cannot be compacted, because the limit is ${UPDATE_BYTES_MAX}`;
  const remedy = "Its edits are stored, but deleted content keeps its space. Move large content out with document.put";
  return new AspenError("value_too_large", `${problem}. ${remedy}`, { details: { size, max: UPDATE_BYTES_MAX } });
}

/** In a new Yjs document: the open one may hold deleted text for undo, and edits that are revoked or not stored. */
function merge(stored: readonly StoredUpdate[], { gc, gcFilter }: Doc): { state: Uint8Array; merged: StoredUpdate[] } {
  const doc = new Doc({ gc, gcFilter });
  const readable = stored.filter(({ update }) => isUpdate(update));
  transact(doc, (transaction) => {
    for (const { update } of readable) applyUpdate(doc, update);
    // After remote changes, Yjs would tidy up formatting with deletions of its own.
    transaction.local = true;
  });
  // Updates that wait for others keep their entries. Deletions that wait are part of the state.
  doc.store.pendingStructs = null;
  const merged = readable.filter(({ update }) =>
    [...parseUpdateMeta(update).to].every(([client, clock]) => clock <= getState(doc.store, client)),
  );
  const state = encodeStateAsUpdate(doc);
  doc.destroy();
  return { state, merged };
}

function spansOf(merged: readonly StoredUpdate[], stateBytes: number): readonly Span[] {
  const entries = merged.flatMap((each) => each.entries).sort((left, right) => right.timeUs - left.timeUs);
  const snapshots = merged.filter((each) => each.entries.some(({ key }) => isSnapshotKey(key)));
  const former = joinSpans(snapshots.flatMap(({ update }) => tryDecode(decodeSpans, update) ?? []));
  const formerCount = Math.max(FORMER_SPANS_MIN, (FORMER_SPANS_SHARE * stateBytes) / SPAN_BYTES);
  return joinSpans([...entries.flatMap((entry) => spanOf(toSigned(entry)) ?? []), ...former.slice(0, formerCount)]);
}

function bytesOf(stored: readonly StoredUpdate[]): number {
  return stored.flatMap(({ entries }) => entries).reduce((sum, entry) => sum + encodeEntry(entry).byteLength, 0);
}

/** Without the deleted text that an `UndoManager` keeps. */
function stateBytesOf(doc: Doc): number {
  let byteLength = encodeStateAsUpdate(doc).byteLength;
  for (const structs of doc.store.clients.values()) {
    for (const each of structs) if (each instanceof Item && each.deleted && each.keep) byteLength -= each.length;
  }
  return byteLength;
}

function isUpdate(bytes: Uint8Array): boolean {
  try {
    decodeUpdate(bytes);
    return true;
  } catch {
    // The provider has reported it.
    return false;
  }
}
