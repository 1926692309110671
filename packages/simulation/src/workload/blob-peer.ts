import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { addCollection, BlobExchange, type BlobHash, type BlobHold, type BlobStore } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import type { Endpoint } from "@aspenjs/transport";
import type { SimulatedClient } from "../cluster/simulated-client.ts";

export interface BlobPeerOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  readonly addressOf: (peerId: string) => string;
  /** Called with what went wrong if a collection has removed too much or too little. */
  readonly onWrong: (message: string) => void;
  readonly isStopping: () => boolean;
}

/** The blobs that one tag or hold protects from garbage collection, and the function that ends this protection. */
interface KeptBlobs {
  readonly hashes: readonly BlobHash[];
  readonly release: () => Promise<void>;
}

/** The number of loops that work concurrently on the blob store of one peer. */
const LANES = 3;
const PAUSE_MS_MAX = 3_000;
/** The longest delay of the `references` callback, which keeps a garbage collection open while other work goes on. */
const REFERENCES_MS_MAX = 400;
const FETCH_MS_MAX = 5_000;
const CONTENTS = 12;
const CONTENT_BYTES_MAX = 60_000;
/** The error codes with which a fetch may fail, because other peers may be unreachable or may release their blobs. */
const EXPECTED_FAILURES = ["unavailable", "timeout"] as const;

/**
 * Adds, fetches, tags and releases blobs during garbage collections. It checks that a blob which a tag or a hold
 * protects is never removed, and that two collections remove all other blobs (WG1 and WG2 in the SPEC.md of
 * `@aspenjs/blobs`).
 */
export class BlobPeer {
  readonly #options: BlobPeerOptions;
  readonly #random: SeededRandom;
  readonly #transport: Endpoint;
  readonly #store: BlobStore;
  readonly #exchange: BlobExchange;
  readonly #kept = new Map<string, KeptBlobs>();
  #others: readonly BlobPeer[] = [];
  #nameCount = 0;
  fetchedCount = 0;
  removedCount = 0;
  isDone = false;

  constructor(options: BlobPeerOptions) {
    const { client, random } = options;
    this.#options = options;
    this.#random = random;
    this.#transport = client.createEndpoint();
    this.#store = createMemoryBlobStore({ references: () => this.#references() });
    this.#exchange = new BlobExchange({ store: this.#store, transport: this.#transport, clock: client.process.clock });
  }

  get name(): string {
    return this.#options.client.name;
  }

  async run(others: readonly BlobPeer[]): Promise<void> {
    this.#others = others;
    await this.#transport.start();
    await Promise.all(Array.from({ length: LANES }, () => this.#work()));
    for (const { release } of this.#kept.values()) await release();
    this.#kept.clear();
    for (let run = 0; run < 2; run += 1) await this.#collect();
    const left = this.#store.list().length;
    if (left > 0) this.#options.onWrong(`${this.name}: ${left} unprotected blobs survive two collections`);
    await this.#transport.stop();
    this.isDone = true;
  }

  async #work(): Promise<void> {
    const { client, isStopping } = this.#options;
    const add = (): Promise<void> => this.#add();
    const fetch = (): Promise<void> => this.#fetch();
    const rare = [() => this.#collect(), () => this.#addCollection(), () => this.#release()];
    const actions = [add, add, fetch, fetch, ...rare];
    while (!isStopping()) {
      await client.sleep(this.#random.below(PAUSE_MS_MAX));
      await this.#random.pick(actions)();
      this.#checkKept();
    }
  }

  #checkKept(): void {
    for (const [name, { hashes }] of this.#kept) {
      const lost = hashes.find((hash) => this.#store.status(hash).kind !== "complete");
      if (lost !== undefined) this.#options.onWrong(`${this.name}: ${lost} is lost, although ${name} protects it`);
    }
  }

  async #collect(): Promise<void> {
    this.removedCount += (await this.#store.collectGarbage()).removedBlobs;
  }

  /**
   * Tells the garbage collector that no further blobs are in use, after a random delay that prolongs the collection.
   */
  async *#references() {
    await this.#options.client.sleep(this.#random.below(REFERENCES_MS_MAX));
    yield* [];
  }

  async #add(): Promise<void> {
    await this.#keep((protection) => this.#store.add(this.#content(), protection));
  }

  async #addCollection(): Promise<void> {
    using hold = this.#store.hold();
    const child = await this.#store.add(this.#content(), { hold });
    await this.#keep(async (protection) => {
      const children = [{ name: "child", hash: child.hash }];
      return await addCollection(this.#store, children, protection);
    }, child.hash);
  }

  async #fetch(): Promise<void> {
    const provider = this.#random.pick(this.#others);
    const hashes = [...provider.#kept.values()].flatMap((kept) => kept.hashes);
    if (hashes.length === 0) return;
    const hash = this.#random.pick(hashes);
    const abort = new AbortController();
    const { peerId, process } = provider.#options.client;
    assert(process.isAlive, "peers with blobs are not killed");
    const cancelTimer = this.#options.client.process.clock.setTimer(FETCH_MS_MAX, () => abort.abort());
    const options = { providers: [{ peerId, addresses: [this.#options.addressOf(peerId)] }], signal: abort.signal };
    try {
      await this.#keep((protection) => this.#exchange.fetch(hash, { ...options, ...protection }));
      this.fetchedCount += 1;
    } catch (error) {
      if (!EXPECTED_FAILURES.some((code) => AspenError.isCode(error, code))) throw error;
    } finally {
      cancelTimer();
    }
  }

  async #release(): Promise<void> {
    const [first] = this.#kept;
    if (first === undefined) return;
    this.#kept.delete(first[0]);
    await first[1].release();
  }

  /** Calls `add` with either a new tag or a new hold as protection, and remembers which blobs that protects. */
  async #keep(
    add: (protection: { readonly tag: string } | { readonly hold: BlobHold }) => Promise<{ readonly hash: BlobHash }>,
    ...children: readonly BlobHash[]
  ): Promise<void> {
    this.#nameCount += 1;
    const name = `${this.name}/${this.#nameCount}`;
    if (this.#random.below(2) === 0) {
      const { hash } = await add({ tag: name });
      this.#kept.set(name, { hashes: [hash, ...children], release: () => this.#store.tags.delete(name) });
      return;
    }
    const hold = this.#store.hold();
    const { hash } = await add({ hold });
    this.#kept.set(name, { hashes: [hash, ...children], release: () => Promise.resolve(hold.release()) });
  }

  /** Returns one of a few contents, so that several tags and holds protect the same blob. */
  #content(): Uint8Array {
    const number = this.#random.below(CONTENTS) + 1;
    return new Uint8Array(Math.floor((number * CONTENT_BYTES_MAX) / CONTENTS)).fill(number);
  }
}
