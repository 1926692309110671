/**
 * Announces in the cluster's DHT which blobs this node has in full, and looks up there which other nodes have a blob.
 *
 * Invariants
 * KV4  At most `providedBlobsMax` blobs are provided, and `provisionsPerRound` are added in a round. What is no longer
 *      complete here is withdrawn.
 */
import { blobCid, type BlobStore } from "@aspenjs/blobs";
import type { ContentProviders } from "@aspenjs/discovery";
import type { PeerAddress } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import type { BackgroundFaults } from "../../tasks/background-faults.ts";
import { RepeatingTask } from "../../tasks/repeating-task.ts";

export interface ProvidedBlobsDeps {
  readonly store: Pick<BlobStore, "list" | "status">;
  readonly content: ContentProviders;
  readonly clock: Clock;
  readonly faults: BackgroundFaults;
}

export class ProvidedBlobs {
  readonly #deps: ProvidedBlobsDeps;
  readonly #provided = new Set<string>();
  /** The last hash that the search for new blobs has seen. */
  #after = "";
  readonly #rounds = new RepeatingTask();

  constructor(deps: ProvidedBlobsDeps) {
    this.#deps = deps;
  }

  start(): void {
    const round = () => this.#deps.faults.run("the announcement of large values", () => this.#round());
    this.#rounds.start(this.#deps.clock, limits.provisionPeriodMs, round);
  }

  async stop(): Promise<void> {
    await this.#rounds.stop();
  }

  find(hash: string): AsyncIterable<PeerAddress> {
    return this.#deps.content.findProviders(cidOf(hash));
  }

  async #round(): Promise<void> {
    const { store, content } = this.#deps;
    for (const hash of this.#provided) {
      if (store.status(hash).kind === "complete") continue;
      this.#provided.delete(hash);
      await content.withdraw(cidOf(hash));
    }
    const room = Math.min(limits.provisionsPerRound, limits.providedBlobsMax - this.#provided.size);
    const page = room === 0 ? [] : store.list({ limit: 100, ...(this.#after === "" ? {} : { after: this.#after }) });
    const added = page.filter(({ hash, isComplete }) => isComplete && !this.#provided.has(hash)).slice(0, room);
    // If this round used up its allowance, the next one continues after the last blob added, and otherwise after this
    // page. An empty page restarts the listing.
    this.#after = (added.length === room ? added : page).at(-1)?.hash ?? "";
    for (const { hash } of added) {
      if (this.#rounds.isStopped) return;
      if (await content.provide(cidOf(hash))) this.#provided.add(hash);
    }
  }
}

function cidOf(hash: string): string {
  return blobCid({ hash, format: "raw" });
}
