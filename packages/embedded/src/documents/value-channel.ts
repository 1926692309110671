/** Moves large values between any `ValueStore` and peers, with the protocol of blobs. */
import { BlobExchange, BlobStore, limits, type BlobExchangeDeps, type BlobStatus } from "@aspenjs/blobs";
import { Blake3, BlobHasher, memoryContent } from "@aspenjs/blobs/internal";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import type { SharedDocument, ValueStore } from "@aspenjs/docs-crdt";
import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";

export interface LargeValue {
  readonly key: string;
  readonly hash: string;
  readonly byteLength: number;
  readonly position: number;
}

interface ValueChannelDeps {
  readonly document: SharedDocument;
  /** A transport that is not started yet. */
  readonly transport: Transport;
  readonly clock: Clock;
  readonly mayRead: (peerId: PeerId, hash: string) => boolean;
}

export class ValueChannel {
  /** When a peer last asked for content that it may read. */
  servedAtMs = Number.NEGATIVE_INFINITY;
  readonly #document: SharedDocument;
  /**
   * The store that receives fetched values. It is the document's own if that is a blob store. Otherwise it is in
   * memory, and complete values are moved to the document's store.
   */
  readonly #arriving: BlobStore;
  /**
   * The hashes of the latest fetches that are not stored yet. Their partial content is kept, so that the next attempt
   * can resume.
   */
  readonly #unfinished = new Set<string>();
  readonly #exchange: BlobExchange;

  constructor({ document, transport, clock, mayRead }: ValueChannelDeps) {
    const { values } = document;
    const references = () => Array.from(this.#unfinished, (hash) => ({ hash, format: "raw" as const }));
    this.#document = document;
    this.#arriving = values instanceof BlobStore ? values : createMemoryBlobStore({ references });
    this.#exchange = new BlobExchange({
      store: this.#arriving,
      served: values === undefined || values instanceof BlobStore ? this.#arriving : servedFrom(values),
      transport,
      clock,
      mayRead: (peerId, hash) => {
        const isAllowed = mayRead(peerId, hash);
        if (isAllowed) this.servedAtMs = clock.nowMs();
        return isAllowed;
      },
    });
  }

  /**
   * Returns the large values that the replica lacks. Values that have reached its store in another way are no longer
   * marked as missing.
   */
  async findMissing(): Promise<readonly LargeValue[]> {
    const { replica } = this.#document;
    const missing: LargeValue[] = [];
    const marked = Array.from(replica.set.missingValues());
    for (const value of marked) {
      if (await this.#has(value.hash)) replica.setMissing(value.position, value.hash, false);
      else missing.push(value);
    }
    // If several tabs share the replica, a changed mark takes effect only when this tab next gets to write, so that
    // write is awaited.
    if (missing.length < marked.length) await replica.inTurn(() => {});
    return missing;
  }

  /** Asks the peer which of the values it has completely, and returns their sizes by hash. */
  async ask(peerId: PeerId, values: readonly LargeValue[]): Promise<ReadonlyMap<string, number>> {
    const hashes = [...new Set(values.map(({ hash }) => hash))];
    const sizes = new Map<string, number>();
    while (hashes.length > 0) {
      const asked = hashes.splice(0, limits.askedHashesMax);
      const statuses = await this.#exchange.ask(peerId, asked);
      for (const [index, hash] of asked.entries()) {
        const status = statuses[index];
        if (status?.kind === "complete") sizes.set(hash, status.byteLength);
      }
    }
    return sizes;
  }

  /** Fetches the values at the same time, and makes them durable. @returns the errors of those that have failed */
  async fetch(peerId: PeerId, values: readonly LargeValue[], signal: AbortSignal): Promise<readonly unknown[]> {
    this.#unfinished.clear();
    for (const { hash } of values) this.#unfinished.add(hash);
    const outcomes = await Promise.allSettled(values.map((value) => this.#fetchOne(peerId, value, signal)));
    if (this.#document.values !== this.#arriving) await this.#arriving.collectGarbage();
    return outcomes.flatMap((outcome): unknown[] => (outcome.status === "rejected" ? [outcome.reason] : []));
  }

  async #fetchOne(peerId: PeerId, { key, hash, byteLength, position }: LargeValue, signal: AbortSignal): Promise<void> {
    const { values, replica } = this.#document;
    if (values === undefined || (values !== this.#arriving && byteLength > limits.readBytesMax)) {
      const remedy =
        "open the document with a blob store as `values`, or delete the key, which loses its value in every copy";
      throw new AspenError("value_too_large", `the key ${JSON.stringify(key)} has ${byteLength} bytes: ${remedy}`);
    }
    if (!(await this.#has(hash))) {
      const providers = [{ peerId, addresses: [] }];
      await this.#exchange.fetch(hash, { providers, ranges: [{ start: 0, end: byteLength }], signal });
      if (values !== this.#arriving) await this.#store(values, await this.#arriving.read(hash));
    }
    this.#unfinished.delete(hash);
    await replica.inTurn(() => replica.setMissing(position, hash, false));
  }

  async #store(values: ValueStore, bytes: Uint8Array): Promise<void> {
    // The replica is flushed first, because another tab would collect the value as garbage while its entry is not
    // durable.
    await this.#document.replica.flush();
    await (values.protect?.(() => values.add(bytes)) ?? values.add(bytes));
  }

  async #has(hash: string): Promise<boolean> {
    const { values } = this.#document;
    if (values instanceof BlobStore) return values.status(hash).kind === "complete";
    return values !== undefined && (await (values.has?.(hash) ?? isReadable(values, hash)));
  }
}

async function isReadable(values: ValueStore, hash: string): Promise<boolean> {
  return (await statusIn(values, hash)).kind === "complete";
}

async function statusIn(values: ValueStore, hash: string): Promise<BlobStatus> {
  try {
    return { kind: "complete", byteLength: (await values.read(hash)).byteLength };
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) return { kind: "absent" };
    throw error;
  }
}

/**
 * Lets peers fetch from a `ValueStore`. Such a store keeps no hash trees, so the tree is computed for each transfer.
 */
function servedFrom(values: ValueStore): NonNullable<BlobExchangeDeps["served"]> {
  return {
    status: (hash) => statusIn(values, hash),
    openShared: async (hash) => {
      const bytes = await values.read(hash);
      const hasher = new BlobHasher(new Blake3());
      hasher.update(bytes);
      const content = { ...memoryContent(bytes, hasher.finish().outboard), close: () => Promise.resolve() };
      return { content, parts: () => undefined, isReplaced: () => false };
    },
  };
}
