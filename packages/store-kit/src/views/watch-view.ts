import type { Revision, Watch, WatchBatch } from "@aspenjs/kv";
import { refusalOfOptions } from "@aspenjs/kv/internal";
import { keepUnproxied } from "@aspenjs/runtime/internal";

/** A watch with converted batches. */
export interface WatchView<Batch> extends AsyncIterable<Batch, undefined>, AsyncDisposable {
  readonly fromRevision: Revision;
  close(): Promise<void>;
}

/**
 * Converts each batch with `view`. An error in it closes the watch and rejects, since skipping the batch would leave a
 * gap.
 */
export function viewOfWatch<Batch>(
  watch: Watch,
  view: (batch: WatchBatch) => Batch | Promise<Batch>,
): WatchView<Batch> {
  return new MappedWatch(watch, view);
}

class MappedWatch<Batch> implements WatchView<Batch> {
  static {
    keepUnproxied(this.prototype);
  }

  readonly fromRevision: Revision;
  readonly #watch: Watch;
  readonly #view: (batch: WatchBatch) => Batch | Promise<Batch>;

  constructor(watch: Watch, view: (batch: WatchBatch) => Batch | Promise<Batch>) {
    this.fromRevision = watch.fromRevision;
    this.#watch = watch;
    this.#view = view;
  }

  close(): Promise<void> {
    return refusalOfOptions("close", arguments) ?? this.#watch.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  [Symbol.asyncIterator](): AsyncIterator<Batch, undefined> {
    const batches = this.#watch[Symbol.asyncIterator]();
    return {
      next: async () => {
        const { done, value } = await batches.next();
        if (done === true || value === undefined) return { done: true, value: undefined };
        try {
          return { done: false, value: await this.#view(value) };
        } catch (error) {
          await this.close();
          throw error;
        }
      },
      return: async () => {
        await this.close();
        return { done: true, value: undefined };
      },
    };
  }
}
