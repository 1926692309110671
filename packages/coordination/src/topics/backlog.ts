/**
 * The batches of one topic that a subscriber in this client has yet to read. They form a linked list of slots, and each
 * subscriber points at the slot that it reads next. So a batch is in memory only once, and a slow subscriber holds up
 * no other. The list ends with an empty slot, which the next batch fills. When the list is too large, its oldest slots
 * are dropped, and the subscribers that point at them get the error `lagged`.
 */
import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

const TOPIC_BYTES_MAX = 32 * 1_048_576;
const CLIENT_BYTES_MAX = 256 * 1_048_576;
/** An estimate of the memory that one slot of the list takes besides its messages. */
const SLOT_BYTES = 400;

type Content =
  | { readonly kind: "pending" }
  | { readonly kind: "stored"; readonly entry: KeyValueEntry }
  | { readonly kind: "ready"; readonly messages: Iterable<Uint8Array> }
  | { readonly kind: "failed"; readonly error: unknown }
  | { readonly kind: "dropped" };

interface Slot {
  content: Content;
  revision: Revision;
  bytes: number;
  readerCount: number;
  next?: Slot | undefined;
}

/** The bytes that all backlogs of one client hold together, and the backlogs that hold any. */
export interface Budget {
  bytes: number;
  readonly backlogs: Set<Backlog>;
}

/** The position of one subscriber. */
export interface Cursor {
  slot: Slot;
  /** Wakes the subscriber if it is waiting for the next batch. */
  wake?: () => void;
}

/**
 * Decodes the messages in an entry, after downloading its value if that is large. `bytes` is the size of the download.
 */
type Load = (entry: KeyValueEntry) => Promise<{ readonly messages: Iterable<Uint8Array>; readonly bytes: number }>;

const PENDING: Content = { kind: "pending" };

export class Backlog {
  readonly #budget: Budget;
  readonly #load: Load;
  readonly #waiting = new Set<Cursor>();
  #newest = emptySlot();
  #oldest = this.#newest;
  #bytes = 0;

  constructor(budget: Budget, load: Load) {
    this.#budget = budget;
    this.#load = load;
  }

  /** Returns a cursor for a new subscriber, which starts after all batches that have arrived so far. */
  open(): Cursor {
    this.#newest.readerCount += 1;
    return { slot: this.#newest };
  }

  close(cursor: Cursor): void {
    this.#waiting.delete(cursor);
    this.#move(cursor, emptySlot());
    cursor.wake?.();
  }

  push(revision: Revision, entry: KeyValueEntry): void {
    this.#makeRoom();
    const slot = this.#newest;
    slot.revision = revision;
    this.#newest = slot.next = emptySlot();
    this.#fill(slot, { kind: "stored", entry }, SLOT_BYTES + entry.value.length);
  }

  /** Ends the backlog with an error, which each subscriber gets after it has read the earlier batches. */
  fail(error: unknown): void {
    this.#fill(this.#newest, { kind: "failed", error }, 0);
  }

  /**
   * Returns the messages of the cursor's next batch that is newer than `afterRevision`. If none is ready, it returns a
   * promise, after which the caller must call again.
   */
  read(cursor: Cursor, afterRevision: Revision): Iterable<Uint8Array> | Promise<void> {
    while (cursor.slot.next && cursor.slot.revision <= afterRevision) this.#move(cursor, cursor.slot.next);
    const { slot } = cursor;
    const { content } = slot;
    if (content.kind === "dropped") throw laggedError();
    if (content.kind === "failed") throw content.error;
    if (content.kind === "ready" && slot.next) {
      this.#move(cursor, slot.next);
      return content.messages;
    }
    if (content.kind === "stored") {
      slot.content = PENDING;
      this.#load(content.entry).then(
        ({ messages, bytes }) => this.#fill(slot, { kind: "ready", messages }, bytes),
        (error: unknown) => this.#fill(slot, { kind: "failed", error }, 0),
      );
    }
    this.#waiting.add(cursor);
    return new Promise((resolve) => (cursor.wake = resolve));
  }

  #fill(slot: Slot, content: Content, bytes: number): void {
    // The slot may have been dropped while its content was loaded.
    if (slot.content !== PENDING) return;
    slot.content = content;
    this.#count(slot, bytes);
    this.#wake();
  }

  #wake(): void {
    for (const cursor of this.#waiting) cursor.wake?.();
    this.#waiting.clear();
  }

  #move(cursor: Cursor, to: Slot): void {
    cursor.slot.readerCount -= 1;
    to.readerCount += 1;
    cursor.slot = to;
    while (this.#oldest.readerCount === 0 && this.#oldest.next) this.#dropOldest();
  }

  /**
   * Drops batches until this topic and the whole client are within their memory limits. For the client's limit, the
   * largest backlog loses them, so that a slow subscriber of a busy topic does not affect other topics.
   */
  #makeRoom(): void {
    while (this.#bytes > TOPIC_BYTES_MAX) this.#dropSlowest();
    while (this.#budget.bytes > CLIENT_BYTES_MAX) {
      [...this.#budget.backlogs].reduce((most, each) => (each.#bytes > most.#bytes ? each : most)).#dropSlowest();
    }
  }

  #dropSlowest(): void {
    do this.#dropOldest();
    while (this.#oldest.readerCount === 0 && this.#oldest.next);
    this.#wake();
  }

  #dropOldest(): void {
    const slot = this.#oldest;
    this.#oldest = slot.next as Slot;
    this.#count(slot, -slot.bytes);
    slot.next = undefined;
    slot.content = { kind: "dropped" };
  }

  #count(slot: Slot, bytes: number): void {
    slot.bytes += bytes;
    this.#bytes += bytes;
    this.#budget.bytes += bytes;
    if (this.#bytes > 0) this.#budget.backlogs.add(this);
    else this.#budget.backlogs.delete(this);
  }
}

function emptySlot(): Slot {
  return { content: PENDING, revision: 0, bytes: 0, readerCount: 0 };
}

export function laggedError(cause?: unknown): AspenError {
  const message = "the subscriber fell too far behind, and may have missed messages; subscribe again";
  return new AspenError("lagged", message, { cause });
}
