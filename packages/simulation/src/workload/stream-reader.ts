import type { AspenError, ErrorCode } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { ignoreAspenErrors, type SimulatedClient } from "../cluster/simulated-client.ts";

export interface StreamReaderOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  readonly batchesPerConnectionMax: number;
  /** After one in this many batches the reader pauses. */
  readonly pauseInterval: number;
  /** Error codes which say that the reader was too slow, and that its next batch is no longer kept. */
  readonly lagCodes: readonly ErrorCode[];
  readonly onLagged: () => void;
}

/** How often a subscription reports progress without changes. */
export const PROGRESS_MS = 1_000;
const PAUSE_MS_MAX = 3_000;
const RETRY_MS_MAX = 1_000;

/** Reads an endless subscription. It reconnects often, and sometimes pauses so that it falls behind. */
export class StreamReader {
  readonly #options: StreamReaderOptions;

  constructor(options: StreamReaderOptions) {
    this.#options = options;
  }

  /** Connects and calls `subscribe` again and again, until the client dies. */
  async run(subscribe: (connected: AspenClient) => Promise<void>): Promise<never> {
    const { client, random } = this.#options;
    const noteError = (error: AspenError): void => this.#noteError(error);
    for (;;) {
      await ignoreAspenErrors(async () => {
        const connected = await client.connect();
        try {
          await ignoreAspenErrors(() => subscribe(connected), noteError);
        } finally {
          await connected.close();
        }
      }, noteError);
      await client.sleep(random.below(RETRY_MS_MAX));
    }
  }

  /** Reads a random number of batches. */
  async read<Batch>(batches: AsyncIterable<Batch>, onBatch: (batch: Batch) => void): Promise<void> {
    const { client, random, batchesPerConnectionMax, pauseInterval } = this.#options;
    let batchesLeft = random.below(batchesPerConnectionMax);
    for await (const batch of batches) {
      onBatch(batch);
      if (batchesLeft === 0) break;
      batchesLeft -= 1;
      if (random.below(pauseInterval) === 0) await client.sleep(random.below(PAUSE_MS_MAX));
    }
  }

  #noteError({ code }: AspenError): void {
    if (this.#options.lagCodes.includes(code)) this.#options.onLagged();
  }
}
