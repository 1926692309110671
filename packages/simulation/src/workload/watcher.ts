import type { Revision, WatchFilter } from "@aspenjs/kv";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import type { SimulatedClient } from "../cluster/simulated-client.ts";
import type { WatchDelivery, WatchStart } from "../observation/client-events.ts";
import { PROGRESS_MS, StreamReader } from "./stream-reader.ts";

export interface WatcherOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  readonly filter: WatchFilter;
  readonly nowUs: () => number;
  /** Called when a watch has started without a given revision. */
  readonly onStarted: (start: WatchStart) => void;
  readonly onDelivery: (delivery: WatchDelivery) => void;
  /** Called when the watcher was too slow. It then continues with new revisions. */
  readonly onLagged: () => void;
}

/** Watches keys. It reconnects often, and each time resumes from the revision that it has reached. */
export class Watcher {
  readonly #options: WatcherOptions;
  readonly #reader: StreamReader;
  #nextRevision: Revision | undefined;

  constructor(options: WatcherOptions) {
    const { client, random, onLagged } = options;
    this.#options = options;
    this.#reader = new StreamReader({
      client,
      random,
      batchesPerConnectionMax: 60,
      pauseInterval: 12,
      lagCodes: ["lagged", "compacted"],
      onLagged: () => {
        this.#nextRevision = undefined;
        onLagged();
      },
    });
  }

  get name(): string {
    return this.#options.client.name;
  }

  /** The watcher has received everything up to this revision. `undefined` before the watch has started. */
  get receivedRevision(): Revision | undefined {
    return this.#nextRevision === undefined ? undefined : this.#nextRevision - 1;
  }

  run(): Promise<never> {
    return this.#reader.run((connected) => this.#watch(connected));
  }

  async #watch({ store }: AspenClient): Promise<void> {
    const { filter, nowUs, onStarted, onDelivery } = this.#options;
    const requestedUs = nowUs();
    const from = this.#nextRevision === undefined ? {} : { fromRevision: this.#nextRevision };
    await using watch = await store.watch({
      filter,
      ...from,
      withPrevious: true,
      progressEveryMs: PROGRESS_MS,
    });
    if (this.#nextRevision === undefined) {
      onStarted({ watcher: this.name, fromRevision: watch.fromRevision, requestedUs });
      this.#nextRevision = watch.fromRevision;
    }
    let nextRevision = this.#nextRevision;
    await this.#reader.read(watch, (batch) => {
      onDelivery({ watcher: this.name, filter, nextRevision, batch });
      nextRevision = batch.revision + 1;
      this.#nextRevision = nextRevision;
    });
  }
}
