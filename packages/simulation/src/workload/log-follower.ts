import type { LogIndex } from "@aspenjs/ports";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import type { SimulatedClient } from "../cluster/simulated-client.ts";
import type { LogDelivery } from "../observation/client-events.ts";
import { PROGRESS_MS, StreamReader } from "./stream-reader.ts";

export interface LogFollowerOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  readonly onDelivery: (delivery: LogDelivery) => void;
  /** Called when no node has the next entry any more. The subscriber then continues with new entries. */
  readonly onLagged: () => void;
}

/** Subscribes to the log from its first entry on, and reconnects often to continue where it left off. */
export class LogFollower {
  readonly #options: LogFollowerOptions;
  readonly #reader: StreamReader;
  #nextIndex: LogIndex | undefined = 1;

  constructor(options: LogFollowerOptions) {
    const { client, random, onLagged } = options;
    this.#options = options;
    this.#reader = new StreamReader({
      client,
      random,
      batchesPerConnectionMax: 200,
      pauseInterval: 20,
      lagCodes: ["lagged", "index_not_available"],
      onLagged: () => {
        this.#nextIndex = undefined;
        onLagged();
      },
    });
  }

  run(): Promise<never> {
    return this.#reader.run((connected) => this.#subscribe(connected));
  }

  async #subscribe({ log }: AspenClient): Promise<void> {
    const { client, onDelivery } = this.#options;
    const from = this.#nextIndex === undefined ? {} : { fromIndex: this.#nextIndex };
    await using subscription = await log.subscribe({ ...from, progressEveryMs: PROGRESS_MS });
    let nextIndex = (this.#nextIndex ??= subscription.fromIndex);
    await this.#reader.read(subscription, (batch) => {
      onDelivery({ follower: client.name, nextIndex, ...batch });
      nextIndex = batch.throughIndex + 1;
      this.#nextIndex = nextIndex;
    });
  }
}
