/**
 * Additions, tags, holds, collections and receptions concurrent with garbage collections, all in random order on one
 * store. A model knows what is protected.
 */
import { assert } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { addCollection } from "../src/collections/collections.ts";
import { createMemoryBlobStore } from "../src/memory/create-memory-blob-store.ts";
import type { BlobStore } from "../src/store/blob-store.ts";
import type { BlobHold } from "../src/store/protections.ts";
import { sampleContent } from "../src/testing/sample-content.ts";

const STEPS = 120;
const WORKERS = 6;

/** One worker owns its tags and holds, so that it knows what must be there. */
class Worker {
  readonly #store: BlobStore;
  readonly #random: SeededRandom;
  readonly #name: string;
  readonly #kept = new Map<string, { readonly hashes: readonly string[]; readonly release: () => Promise<void> }>();
  #count = 0;

  constructor(store: BlobStore, random: SeededRandom, name: string) {
    this.#store = store;
    this.#random = random;
    this.#name = name;
  }

  async run(): Promise<void> {
    for (let step = 0; step < STEPS; step += 1) {
      await this.#step();
      this.#check();
    }
  }

  async releaseAll(): Promise<void> {
    for (const { release } of this.#kept.values()) await release();
    this.#kept.clear();
  }

  #check(): void {
    for (const [name, { hashes }] of this.#kept) {
      for (const hash of hashes) assert(this.#store.status(hash).kind === "complete", `${name} lost ${hash} (WG1)`);
    }
  }

  async #step(): Promise<void> {
    this.#count += 1;
    const name = `${this.#name}/${this.#count}`;
    const choice = this.#random.below(6);
    if (choice === 0) return void (await this.#store.collectGarbage());
    if (choice === 1) return await this.#release();
    if (choice === 2) return await this.#moveTag(name);
    const content = this.#random.between(1, 3);
    // Few different contents, so that workers share blobs.
    const bytes = sampleContent(content * 9_000, this.#random.below(20));
    if (choice === 3) {
      const { hash } = await this.#store.add(bytes, { tag: name });
      this.#kept.set(name, { hashes: [hash], release: () => this.#store.tags.delete(name) });
    } else if (choice === 4) {
      const hold: BlobHold = this.#store.hold();
      const { hash } = await this.#store.add(bytes, { hold });
      this.#kept.set(name, { hashes: [hash], release: () => Promise.resolve(hold.release()) });
    } else {
      using hold = this.#store.hold();
      const child = await this.#store.add(bytes, { hold });
      const { hash } = await addCollection(this.#store, [{ name: "child", hash: child.hash }], { tag: name });
      this.#kept.set(name, { hashes: [child.hash, hash], release: () => this.#store.tags.delete(name) });
    }
  }

  async #release(): Promise<void> {
    const [first] = this.#kept;
    if (first === undefined) return;
    this.#kept.delete(first[0]);
    await first[1].release();
  }

  /** The new name exists before the old one goes, as with a program that replaces a tag. */
  async #moveTag(to: string): Promise<void> {
    const from = [...this.#kept.keys()].find((name) => this.#store.tags.get(name) !== undefined);
    const kept = from === undefined ? undefined : this.#kept.get(from);
    if (from === undefined || kept === undefined) return;
    await this.#store.tags.rename(from, to);
    this.#kept.delete(from);
    this.#kept.set(to, { hashes: kept.hashes, release: () => this.#store.tags.delete(to) });
  }
}

/** @throws AssertionFailure if something protected is lost, or something unprotected survives two collections */
export async function collectBesideWorkers(seed: number): Promise<void> {
  const store = createMemoryBlobStore();
  const random = new SeededRandom(seed);
  const workers = Array.from(
    { length: WORKERS },
    (_, index) => new Worker(store, random.child(`w${index}`), `w${index}`),
  );
  await Promise.all(workers.map((worker) => worker.run()));
  for (const worker of workers) await worker.releaseAll();
  await store.collectGarbage();
  await store.collectGarbage();
  assert(store.list().length === 0, "nothing unprotected survives two collections (WG2)");
}
