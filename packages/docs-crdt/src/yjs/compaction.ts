/**
 * Replaces the stored updates of a Yjs document by one snapshot of their state.
 *
 * Every edit adds an update, so the stored size grows even when text is deleted. Deleting the old entries would not
 * help, because each deletion is an entry too. Instead, the snapshot lists the updates that it contains as spans, which
 * are ranges of each editing session's numbers, and every replica that gets it removes those updates itself. The
 * snapshot has all insertions and deletions of the updates that it lists (DM8 of SPEC.md).
 */
import { tryDecode } from "@aspenjs/codec/internal";
import { AspenError } from "@aspenjs/runtime";
import { firstWhere } from "@aspenjs/runtime/internal";
import {
  applyUpdate,
  ContentDeleted,
  createDeleteSetFromStructStore,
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

/**
 * A compaction is due when the stored updates are this many times as large as the state. The promise to users is a
 * factor of 2, and this is lower because the size is not measured after every edit.
 */
const GROWTH_MAX = 1.8;
/** A snapshot that saves fewer bytes than this is not worth sending to peers. */
const SAVED_BYTES_MIN = 2_048;
/**
 * A snapshot repeats the spans (lists of replaced updates) of earlier snapshots, for replicas that were offline. They
 * may take this share of its size, but at least `FORMER_SPANS_MIN` spans are allowed.
 */
const FORMER_SPANS_SHARE = 0.25;
const FORMER_SPANS_MIN = 128;

/**
 * When to write a snapshot. `ifDue` writes one if it saves enough space, and `ifDueOrDeleted` also if the stored updates
 * contain deleted content (DM12 of SPEC.md).
 */
export type CompactionTime = "now" | "ifDue" | "ifDueOrDeleted";

export class Compaction {
  readonly #document: SharedDocument;
  readonly #prefix: string;
  readonly #doc: Doc;
  readonly #read: () => readonly StoredUpdate[];
  /** An estimate of how many more bytes can be written or deleted before a compaction may be due. */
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
    // Deleting a character shrinks the state by up to three bytes, which brings the next compaction closer.
    for (const ranges of deleteSet.clients.values()) {
      for (const { len } of ranges) this.#slackBytes -= 3 * GROWTH_MAX * len;
    }
  }

  get mayBeDue(): boolean {
    return this.#slackBytes <= 0;
  }

  run(when: CompactionTime): Promise<void> {
    this.#slackBytes = SAVED_BYTES_MIN;
    const running = this.idle.then(() => this.#run(when));
    this.idle = Promise.allSettled([running]);
    return running;
  }

  async #run(when: CompactionTime): Promise<void> {
    const stored = this.#read();
    const storedBytes = bytesOf(stored);
    const stateBytes = stateBytesOf(this.#doc);
    const slackBytes = Math.max(GROWTH_MAX * stateBytes, stateBytes + SAVED_BYTES_MIN) - storedBytes;
    // The minimum interval depends on the client id, so that replicas with the same edits seldom compact at once.
    this.#slackBytes = Math.max(slackBytes, Math.max(stateBytes, SAVED_BYTES_MIN) / (8 + (this.#doc.clientID % 16)));
    const erasesDeleted = when === "ifDueOrDeleted" && this.#doc.gc;
    if (when !== "now" && !erasesDeleted && slackBytes > 0) return;
    const { state, merged, deletions } = merge(stored, this.#doc);
    const isForced = when === "now" || (erasesDeleted && merged.some(({ update }) => hasContentIn(update, deletions)));
    if (!isForced && slackBytes > 0) return;
    const entries = merged.flatMap((each) => each.entries);
    if (merged.length <= 1 && entries.every(({ key }) => isSnapshotKey(key))) return;
    const snapshot = encodeSnapshot(state, spansOf(merged, state.byteLength));
    if (snapshot.byteLength > UPDATE_BYTES_MAX) throw tooLargeError(snapshot.byteLength);
    const segments = segmentsOf(snapshot);
    const snapshotBytes = segments.reduce((sum, { bytes }) => sum + bytes.byteLength + ENTRY_OVERHEAD_BYTES, 0);
    if (!isForced && bytesOf(merged) - snapshotBytes < Math.max(SAVED_BYTES_MIN, snapshotBytes / 4)) return;
    // The snapshot is dated like its newest update, not now, so that a later deletion of the Yjs document covers it.
    const timeUs = entries.reduce(
      (newest, each) => Math.max(newest, each.timeUs + (isSnapshotKey(each.key) ? 1 : 0)),
      0,
    );
    const sessionPrefix = newSessionPrefix(this.#document, this.#prefix + SNAPSHOT_MARK);
    assertKey("put", segmentKey(sessionPrefix, 0));
    await this.#document.writeAt(timeUs, segmentWrites(sessionPrefix, 0, segments));
  }
}

/**
 * The error for a state that exceeds the limit of one update. A snapshot cannot be split into several updates, because
 * a replica removes the replaced entries as soon as it has the one update that lists them.
 */
function tooLargeError(size: number): AspenError {
  const problem = `a Yjs document of ${size} bytes cannot be compacted, because the limit is ${UPDATE_BYTES_MAX}`;
  const remedy = "Its edits are stored, but deleted content keeps its space. Move large content out with document.put";
  return new AspenError("value_too_large", `${problem}. ${remedy}`, { details: { size, max: UPDATE_BYTES_MAX } });
}

type DeleteSet = ReturnType<typeof createDeleteSetFromStructStore>;

interface Merge {
  readonly state: Uint8Array;
  /** The updates that the state contains. */
  readonly merged: readonly StoredUpdate[];
  readonly deletions: DeleteSet;
}

/**
 * Merges the stored updates in a new Yjs document. The open one cannot be used, because it may hold deleted text for
 * undo, and edits that are revoked or not stored.
 */
function merge(stored: readonly StoredUpdate[], { gc, gcFilter }: Doc): Merge {
  const doc = new Doc({ gc, gcFilter });
  const readable = stored.filter(({ update }) => isUpdate(update));
  transact(doc, (transaction) => {
    for (const { update } of readable) applyUpdate(doc, update);
    // The transaction is marked as local, because after remote changes Yjs tidies up formatting with its own deletions.
    transaction.local = true;
  });
  // Insertions that Yjs cannot apply yet, for lack of earlier ones, are left out of the snapshot and keep their
  // entries. Deletions that it cannot apply yet are included in the snapshot.
  doc.store.pendingStructs = null;
  const merged = readable.filter(({ update }) =>
    [...parseUpdateMeta(update).to].every(([client, clock]) => clock <= getState(doc.store, client)),
  );
  const state = encodeStateAsUpdate(doc);
  const deletions = createDeleteSetFromStructStore(doc.store);
  doc.destroy();
  return { state, merged, deletions };
}

/** Whether the update contains any content that these deletions cover. */
function hasContentIn(update: Uint8Array, deletions: DeleteSet): boolean {
  return decodeUpdate(update).structs.some((struct) => {
    if (!(struct instanceof Item) || struct.content instanceof ContentDeleted) return false;
    const { client, clock } = struct.id;
    const ranges = deletions.clients.get(client) ?? [];
    const range = ranges[firstWhere(ranges, (each) => each.clock + each.len > clock)];
    return range !== undefined && range.clock < clock + struct.length;
  });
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

/** Returns the encoded size of the document's state, without the deleted text that an `UndoManager` keeps. */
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
    // The error is dropped, because the provider has already reported this malformed update.
    return false;
  }
}
