/**
 * Queues the local edits of a Yjs document until they are durable. Edits that cannot be stored stay queued and are
 * retried (DM2 of SPEC.md), and edits that are too large for one update are split (DM11).
 */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";
import { applyUpdate, compareIDs, getState, mergeUpdates, type Doc } from "yjs";
import type { SharedDocument } from "../document/shared-document.ts";
import type { SaveState } from "../document/unsaved-edits.ts";
import { limits } from "../limits.ts";
import { UPDATE_BYTES_MAX } from "../snapshots/update-segment.ts";
import type { SessionLog } from "./session-log.ts";
import { deletionOf, splitUpdate, type OversizedValue } from "./split-update.ts";

export interface EditQueueDeps {
  readonly document: SharedDocument;
  /** The Yjs document. The caller must pass each of its local updates to `add`. */
  readonly doc: Doc;
  readonly log: SessionLog;
  readonly clock: Pick<Clock, "setTimer">;
  readonly onError: (error: unknown) => void;
  /** Is called whenever all queued edits have become durable. */
  readonly onSaved: () => void;
}

/** The error codes of temporary failures, which are retried without reopening the document. */
const PASSING: ReadonlySet<string> = new Set(["disk_full", "resource_exhausted", "unavailable", "timeout"]);

const REMOVED = "It was deleted from the Yjs document, so that the other edits can be stored";

export class EditQueue {
  readonly #deps: EditQueueDeps;
  /**
   * The Yjs clock of the local client when the queue was created. Insertions from this clock on were made since then.
   */
  readonly #firstClock: number;
  /** The updates that are not durable yet, including those that are being written. */
  #edits: Uint8Array[] = [];
  #saving: Promise<void> | undefined;
  #cancelRetry: CancelTimer | undefined;
  #failureCount = 0;
  #isClosed = false;

  constructor(deps: EditQueueDeps) {
    this.#deps = deps;
    this.#firstClock = getState(deps.doc.store, deps.doc.clientID);
  }

  get isEmpty(): boolean {
    return this.#edits.length === 0;
  }

  get unsaved(): Uint8Array | undefined {
    return this.isEmpty ? undefined : mergeUpdates(this.#edits);
  }

  add(update: Uint8Array): void {
    if (this.isEmpty) this.#note({ kind: "saving" });
    this.#edits.push(update);
    if (this.#saving === undefined) this.#saveInBackground();
  }

  /** Resolves when all edits are durable. */
  async flush(): Promise<void> {
    while (!this.isEmpty) await (this.#saving ??= this.#saveAll());
  }

  /** Stops retrying, and stops reporting unsaved edits to the document. */
  close(): void {
    this.#note({ kind: "saved" });
    this.#isClosed = true;
    this.#cancelRetry?.();
  }

  #saveInBackground(): void {
    this.flush().catch(this.#deps.onError);
  }

  #note(state: SaveState): void {
    if (!this.#isClosed) this.#deps.document.unsaved.note(this, state);
  }

  async #saveAll(): Promise<void> {
    this.#cancelRetry?.();
    const { author } = this.#deps.document;
    const removed: OversizedValue[] = [];
    try {
      // Wait for a microtask, so that edits that are made in the same synchronous run share one write.
      await Promise.resolve();
      while (!this.isEmpty) await this.#save(removed);
      this.#failureCount = 0;
      this.#note({ kind: "saved" });
      this.#deps.onSaved();
    } catch (error) {
      if (!this.isEmpty) this.#note({ kind: "failed", error: unsavedError(error) });
      if (this.#mayPass(error)) this.#retryLater();
      else if (AspenError.isCode(error, "forbidden")) void this.#retryWithNextTicket(author);
      if (removed.length > 0) this.#deps.onError(oversizedError(removed, REMOVED));
      throw error;
    } finally {
      this.#saving = undefined;
    }
    if (removed.length > 0) throw oversizedError(removed, REMOVED);
  }

  /**
   * Merges the queued edits and stores them.
   * @param removed collects the values that are deleted from the Yjs document because they are too large to store
   */
  async #save(removed: OversizedValue[]): Promise<void> {
    const { doc, log } = this.#deps;
    const merged = mergeUpdates(this.#edits);
    this.#edits = [merged];
    // A retry leaves out content that the queued edits have deleted since. So a user who finds the storage full can
    // delete the photo that did not fit, and keep typing.
    const dropsDeleted = doc.gc && this.#failureCount > 0;
    const split = splitUpdate(merged, { bytesMax: UPDATE_BYTES_MAX, dropsDeleted });
    if (split.kind === "oversized") {
      // A value that is still too large after its deletion has an oversized map key, and nothing can fix that.
      if (split.values.some(({ id }) => removed.some((each) => compareIDs(each.id, id)))) {
        throw oversizedError(split.values, "No further edit of this Y.Doc can be stored");
      }
      this.#remove(split.values);
      removed.push(...split.values);
      return;
    }
    await log.append(split.updates);
    this.#edits.shift();
  }

  /**
   * Deletes values that are too large to store from the Yjs document, because other replicas can apply no later edit of
   * a client while an earlier one is missing. For a value that came from another source it throws instead, because the
   * deletion would also reach that source.
   */
  #remove(values: readonly OversizedValue[]): void {
    const { doc } = this.#deps;
    const areNew = values.every(({ id }) => id.client === doc.clientID && id.clock >= this.#firstClock);
    if (!areNew) throw oversizedError(values, "No further edit is stored until you delete it from the Yjs document");
    const deletion = deletionOf(
      doc.clientID,
      values.map(({ id }) => ({ clock: id.clock, len: 1 })),
    );
    // The deletion is queued directly, because Yjs emits no update if another replica has deleted the value already.
    this.#edits.push(deletion);
    applyUpdate(doc, deletion, this);
  }

  /** Retries when the document gets a new ticket, which shows as a new author and may allow the refused write. */
  async #retryWithNextTicket(author: string): Promise<void> {
    const { document } = this.#deps;
    const { news } = document.replica;
    const waiting = new AbortController();
    this.#cancelRetry = () => waiting.abort();
    do {
      await (document.author === author ? news.next : Promise.resolve());
      if (waiting.signal.aborted || this.#isClosed || news.isOver) return;
    } while (document.author === author);
    this.#saveInBackground();
  }

  #mayPass(error: unknown): boolean {
    if (this.#isClosed || !(error instanceof AspenError) || !PASSING.has(error.code)) return false;
    try {
      this.#deps.document.replica.assertUsable();
      return true;
    } catch {
      // The document has failed or is closed, so a retry cannot succeed.
      return false;
    }
  }

  #retryLater(): void {
    const delayMs = backoffMs(limits.retryMsMin, this.#failureCount, limits.editRetryMsMax);
    this.#failureCount += 1;
    this.#cancelRetry = this.#deps.clock.setTimer(delayMs, () => this.#saveInBackground());
  }
}

function oversizedError(values: readonly OversizedValue[], consequence: string): AspenError {
  const details = { size: Math.max(...values.map(({ byteLength }) => byteLength)), max: UPDATE_BYTES_MAX };
  const problem = `a value in a Yjs document has ${details.size} bytes, and the limit is ${details.max}`;
  const remedy = "Store large content with document.put, and keep its key in the Yjs document";
  return new AspenError("value_too_large", `${problem}. ${consequence}. ${remedy}`, { details });
}

function unsavedError(cause: unknown): AspenError {
  const { code, message, details } = cause instanceof AspenError ? cause : new AspenError("internal", String(cause));
  return new AspenError(code, `edits of a Yjs document are not stored: ${message}`, { details, cause });
}
