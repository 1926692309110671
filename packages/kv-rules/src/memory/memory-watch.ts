import type { KeyChange, Revision, RevisionChanges, Watch, WatchBatch, WatchRequest } from "@aspenjs/kv";
import { changedKey, isWatched, wantsImmediateProgress } from "@aspenjs/kv/internal";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { abandonedError, keepUnproxied, onAbort } from "@aspenjs/runtime/internal";
import type { ChangeRecorder } from "../commands/key-changes.ts";
import { copyOf } from "../keys/memory-table.ts";
import type { ExpiryTimer } from "./expiry-timer.ts";

/** The changes of every revision since the first one, and the watches that wait for the next. */
export class MemoryHistory implements ChangeRecorder {
  readonly #revisions: RevisionChanges[] = [];
  readonly #listeners = new Set<() => void>();

  /** Records a revision and wakes the watches. It copies the values, because they belong to the caller of the write. */
  record(revision: Revision, _logTimeMs: number, changes: readonly KeyChange[]): void {
    this.#revisions.push({ revision, changes: changes.map((change) => copyOfChange(change, true)) });
    for (const listener of [...this.#listeners]) listener();
  }

  at(revision: Revision): RevisionChanges | undefined {
    return this.#revisions[revision - 1];
  }

  get revision(): Revision {
    return this.#revisions.length;
  }

  /** Calls the listener after every revision, until the returned function is called. */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

interface Reader {
  readonly resolve: (result: IteratorResult<WatchBatch, undefined>) => void;
  readonly reject: (error: Error) => void;
  readonly releaseExpiry: () => void;
}

const DONE: IteratorResult<WatchBatch, undefined> = { done: true, value: undefined };

/**
 * A watch on the in-memory store. It reads the history from its start revision on, and then waits for new revisions.
 */
export class MemoryWatch implements Watch {
  static {
    keepUnproxied(this.prototype);
  }

  readonly fromRevision: Revision;
  readonly #history: MemoryHistory;
  readonly #expiry: ExpiryTimer;
  readonly #request: WatchRequest;
  readonly #clock: Clock | undefined;
  readonly #stopListening: () => void;
  readonly #ignoreSignal: () => void = () => {};
  #nextRevision: Revision;
  #reader: Reader | undefined;
  #cancelProgress: CancelTimer = () => {};
  #end: AspenError | "closed" | undefined;

  constructor(
    history: MemoryHistory,
    expiry: ExpiryTimer,
    request: WatchRequest,
    clock: Clock | undefined,
    signal: AbortSignal | undefined,
  ) {
    this.#history = history;
    this.#expiry = expiry;
    this.#request = request;
    this.#clock = clock;
    this.fromRevision = request.fromRevision ?? history.revision + 1;
    this.#nextRevision = this.fromRevision;
    this.#stopListening = history.listen(() => this.#serveReader());
    if (signal) this.#ignoreSignal = onAbort(signal, () => this.#finish(abandonedError(signal)));
  }

  async close(): Promise<void> {
    this.#finish("closed");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  [Symbol.asyncIterator](): AsyncIterator<WatchBatch, undefined> {
    return {
      next: () => this.#next(),
      return: async () => {
        await this.close();
        return DONE;
      },
    };
  }

  #next(): Promise<IteratorResult<WatchBatch, undefined>> {
    if (this.#reader !== undefined) {
      return Promise.reject(new AspenError("invalid_request", "a watch has one reader at a time"));
    }
    if (this.#end === "closed") return Promise.resolve(DONE);
    if (this.#end !== undefined) return Promise.reject(this.#end);
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject, releaseExpiry: this.#expiry.hold() };
      this.#armProgress();
      this.#serveReader();
    });
  }

  #serveReader(): void {
    if (this.#reader === undefined) return;
    const startRevision = this.#nextRevision;
    for (let revision = this.#history.at(this.#nextRevision); revision !== undefined;) {
      this.#nextRevision += 1;
      const batch = this.#watchedPart(revision);
      if (batch.changes.length > 0) return this.#handOut(batch);
      revision = this.#history.at(this.#nextRevision);
    }
    if (this.#nextRevision === startRevision || !wantsImmediateProgress(this.#request)) return;
    this.#handOut({ revision: this.#nextRevision - 1, changes: [] });
  }

  #watchedPart({ revision, changes }: RevisionChanges): WatchBatch {
    const { filter, withPrevious = false } = this.#request;
    const watched = changes.filter((change) => isWatched(filter, changedKey(change)));
    return { revision, changes: watched.map((change) => copyOfChange(change, withPrevious)) };
  }

  #handOut(batch: WatchBatch): void {
    const reader = this.#reader;
    this.#reader = undefined;
    this.#cancelProgress();
    reader?.releaseExpiry();
    reader?.resolve({ done: false, value: batch });
  }

  #armProgress(): void {
    const { progressEveryMs } = this.#request;
    if (progressEveryMs === undefined || this.#clock === undefined || wantsImmediateProgress(this.#request)) return;
    this.#cancelProgress = this.#clock.setTimer(progressEveryMs, () => {
      if (this.#reader !== undefined) this.#handOut({ revision: this.#nextRevision - 1, changes: [] });
    });
  }

  #finish(end: AspenError | "closed"): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#stopListening();
    this.#ignoreSignal();
    this.#cancelProgress();
    const reader = this.#reader;
    this.#reader = undefined;
    reader?.releaseExpiry();
    if (end === "closed") reader?.resolve(DONE);
    else reader?.reject(end);
  }
}

function copyOfChange(change: KeyChange, withPrevious: boolean): KeyChange {
  const before = withPrevious && change.previous !== undefined ? { previous: copyOf(change.previous) } : {};
  return change.kind === "put"
    ? { kind: "put", entry: copyOf(change.entry), ...before }
    : { kind: "delete", key: change.key, ...before };
}
