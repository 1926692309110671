import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { ValueBlob } from "@aspenjs/ports";

export interface MissingKey {
  readonly document: string;
  readonly key: string;
  readonly hash: string;
}

/** Collects the large values that documents reference, and notes which of them this node lacks. */
export class NamedValues {
  readonly hashes = new Set<string>();
  readonly missing = new Map<string, ValueBlob>();
  readonly missingKeys = new Map<string, MissingKey>();
  readonly #isHere: (hash: string) => boolean;

  constructor(isHere: (hash: string) => boolean) {
    this.#isHere = isHere;
  }

  /**
   * Adds the large values of one document. It asks the blob store which are present, because the document does not know
   * about content that the store has lost.
   */
  add(name: string, document: SharedDocument): void {
    const { set, incoming } = document.replica;
    // A node whose clock is behind holds back entries. They are in its file, and count at once after a restore.
    for (const { hash, byteLength } of incoming.waitingBlobs) {
      this.hashes.add(hash);
      if (!this.#isHere(hash)) this.missing.set(hash, { hash, byteLength });
    }
    for (const { hash } of document.references()) {
      this.hashes.add(hash);
      if (this.#isHere(hash)) continue;
      for (const id of set.blobs.idsOf(hash)) {
        const head = set.headOf(id);
        const entry = head && set.read(head).entry;
        if (entry?.content.kind !== "blob") continue;
        const { key, content } = entry;
        this.missing.set(hash, { hash, byteLength: content.byteLength });
        if (set.deciding(key)?.position !== head?.position) continue;
        this.missingKeys.set(JSON.stringify([name, key]), { document: name, key, hash });
      }
    }
  }
}
