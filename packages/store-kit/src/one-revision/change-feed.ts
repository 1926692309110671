import type { CallOptions, KeyRange, KeyValueStore, Revision, Watch, WatchBatch } from "@aspenjs/kv";
import { watchWithProgress } from "@aspenjs/kv/internal";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { waitFor } from "@aspenjs/runtime/internal";
import { environmentOf } from "../pipeline/keyspace.ts";
import { askForProgress } from "./ask-for-progress.ts";

const DEADLINE_MS_DEFAULT = 10_000;
/** Much less than the time in which a cluster can replace its whole history, for example by deleting expired keys. */
const OPENING_DELAY_MS = 200;

export interface ChangeFeedRequest {
  readonly range: KeyRange;
  /** The feed reports the changes after this revision, which is that of the scan's first page. */
  readonly after: Revision;
  readonly withPrevious: boolean;
  readonly omitExpiredValues?: boolean;
  readonly omitLargeValues: boolean;
  /** Called with the changes of each revision. If it throws, the feed fails. */
  readonly onBatch: (batch: WatchBatch) => void;
}

/**
 * The changes of a range while it is scanned. A short scan opens a watch only when a page has a later revision than the
 * first. A longer one always does, because the history may move on while the reader asks for no page.
 */
export class ChangeFeed {
  readonly #store: KeyValueStore;
  readonly #clock: Clock;
  readonly #request: ChangeFeedRequest;
  readonly #options: CallOptions;
  #revision: Revision;
  readonly #cancelTimer: CancelTimer;
  /** Resolves with the watch, or with `undefined` if it could not be opened. */
  #opening: Promise<Watch | undefined> | undefined;
  #failure: { readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(store: KeyValueStore, request: ChangeFeedRequest, options: CallOptions) {
    this.#store = store;
    this.#clock = environmentOf(store).retryClock;
    this.#request = request;
    this.#options = options;
    this.#revision = request.after;
    this.#cancelTimer = this.#clock.setTimer(OPENING_DELAY_MS, () => void (this.#opening ??= this.#open()));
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
    await (this.#opening ??= this.#open());
    if (revision > this.#revision && this.#failure !== undefined) throw this.#failure.error;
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
    this.#cancelTimer();
    await (await this.#opening)?.close();
  }

  /** A failure is kept until the scan needs a change, which it never does if the store stays at its revision. */
  async #open(): Promise<Watch | undefined> {
    const { range, after, withPrevious, omitLargeValues, omitExpiredValues = false } = this.#request;
    try {
      const request = { ...watchWithProgress(range, after + 1), withPrevious, omitLargeValues };
      const watch = await this.#store.watch(
        omitExpiredValues ? { ...request, omitExpiredValues } : request,
        this.#options,
      );
      void this.#read(watch);
      return watch;
    } catch (error) {
      this.#failure = { error };
      return undefined;
    }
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
