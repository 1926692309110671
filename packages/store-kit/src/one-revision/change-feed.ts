import type { CallOptions, KeyRange, KeyValueStore, Revision, Watch, WatchBatch } from "@aspenjs/kv";
import { watchWithProgress } from "@aspenjs/kv/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitFor } from "@aspenjs/runtime/internal";
import { environmentOf } from "../pipeline/keyspace.ts";
import { askForProgress } from "./ask-for-progress.ts";

const DEADLINE_MS_DEFAULT = 10_000;

export interface ChangeFeedRequest {
  readonly range: KeyRange;
  /** The feed reports the changes after this revision, which is that of the scan's first page. */
  readonly after: Revision;
  readonly withPrevious: boolean;
  readonly omitLargeValues: boolean;
  /** Called with the changes of each revision. If it throws, the feed fails. */
  readonly onBatch: (batch: WatchBatch) => void;
}

/** The changes of a range while it is scanned. It opens its watch only when a page has a later revision than the first. */
export class ChangeFeed {
  readonly #store: KeyValueStore;
  readonly #clock: Clock;
  readonly #request: ChangeFeedRequest;
  readonly #options: CallOptions;
  #revision: Revision;
  #watch: Watch | undefined;
  #failure: { readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(store: KeyValueStore, request: ChangeFeedRequest, options: CallOptions) {
    this.#store = store;
    this.#clock = environmentOf(store).retryClock;
    this.#request = request;
    this.#options = options;
    this.#revision = request.after;
  }

  /** The revision up to which `onBatch` has received every change. It has received no later one. */
  get revision(): Revision {
    return this.#revision;
  }

  /**
   * Starts the watch if `revision` is ahead of the feed. Call it with the revision of each page, so that the changes
   * are read before the history drops them.
   */
  async expect(revision: Revision): Promise<void> {
    if (revision <= this.#revision) return;
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#watch !== undefined) return;
    const { range, after, withPrevious, omitLargeValues } = this.#request;
    this.#watch = await this.#store.watch(
      { ...watchWithProgress(range, after + 1), withPrevious, omitLargeValues },
      this.#options,
    );
    void this.#read(this.#watch);
  }

  /** Waits until the feed has reported all changes up to `revision`. The deadline starts again with each batch. */
  async reach(revision: Revision): Promise<void> {
    await this.expect(revision);
    if (this.#revision < revision) await askForProgress(this.#store, this.#request.range);
    const waiting = { ...this.#options, deadlineMs: this.#options.deadlineMs ?? DEADLINE_MS_DEFAULT };
    while (this.#revision < revision) {
      if (this.#failure !== undefined) throw this.#failure.error;
      const step = new Promise<void>((resolve) => (this.#wake = resolve));
      await waitFor(step, this.#clock, waiting, "the changes during the scan did not arrive");
    }
  }

  async close(): Promise<void> {
    await this.#watch?.close();
  }

  async #read(watch: Watch): Promise<void> {
    try {
      for await (const batch of watch) {
        if (batch.revision <= this.#revision) continue;
        this.#request.onBatch(batch);
        this.#revision = batch.revision;
        this.#wake?.();
      }
      this.#failure = { error: new AspenError("shutting_down", "the store was closed during the scan") };
    } catch (error) {
      this.#failure = { error };
    }
    this.#wake?.();
  }
}

/** Whether the error says that the history no longer has the changes that a watch needs. */
export function isHistoryGone(error: unknown): error is AspenError {
  return AspenError.isCode(error, "compacted") || AspenError.isCode(error, "lagged");
}
