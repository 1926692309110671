import type { BlobExchange, BlobStore } from "@aspenjs/blobs";
import type { PeerId, ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { ASKED_HASHES_MAX } from "./lost-values.ts";
import type { ReferencedBlobs } from "./referenced-blobs.ts";

export interface LoneValuesDeps {
  readonly store: Pick<BlobStore, "status" | "childrenOf">;
  readonly exchange: Pick<BlobExchange, "ask">;
  readonly references: ReferencedBlobs;
}

/** Finds the large values that would be lost with the disk of this node. */
export class LoneValues {
  readonly #deps: LoneValuesDeps;
  /**
   * For the hash of each large value, the hashes of its blobs that this node has. A directory consists of several
   * blobs.
   */
  readonly #parts = new Map<string, readonly string[]>();
  readonly #confirmed = new Set<string>();

  constructor(deps: LoneValuesDeps) {
    this.#deps = deps;
  }

  /**
   * The values that keys reference, that this node has, and that no peer has confirmed having so far. It may be read
   * before `ask` has resolved.
   */
  get blobs(): readonly ValueBlob[] {
    const { references, store } = this.#deps;
    const isLone = ({ hash }: ValueBlob): boolean =>
      store.status(hash).kind === "complete" &&
      (this.#parts.get(hash) ?? [hash]).some((part) => !this.#confirmed.has(part));
    return references.blobs.filter((blob) => isLone(blob) && references.keysOf(blob.hash).length > 0);
  }

  get keys(): readonly string[] {
    return this.blobs.flatMap(({ hash }) => this.#deps.references.keysOf(hash));
  }

  /** Asks these peers which of the values they have. A peer that does not respond confirms nothing. */
  async ask(peerIds: readonly PeerId[]): Promise<void> {
    const { references, store, exchange } = this.#deps;
    if (!references.isScanned) await references.scan();
    const isHere = (hash: string): boolean => store.status(hash).kind === "complete";
    for (const { hash, format } of references.blobs.filter((blob) => isHere(blob.hash))) {
      this.#parts.set(hash, format === "sequence" ? [hash, ...(await store.childrenOf(hash)).filter(isHere)] : [hash]);
    }
    const parts = [...new Set([...this.#parts.values()].flat())];
    const askPeer = async (peerId: PeerId): Promise<void> => {
      for (let from = 0; from < parts.length; from += ASKED_HASHES_MAX) {
        const asked = parts.slice(from, from + ASKED_HASHES_MAX).filter((part) => !this.#confirmed.has(part));
        const statuses = asked.length === 0 ? [] : await exchange.ask(peerId, asked);
        for (const [at, part] of asked.entries()) if (statuses[at]?.kind === "complete") this.#confirmed.add(part);
      }
    };
    const ignoreRefusal = (error: unknown): void => {
      if (!(error instanceof AspenError)) throw error;
    };
    await Promise.all(peerIds.map((peerId) => askPeer(peerId).catch(ignoreRefusal)));
  }
}
