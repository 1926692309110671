import { AspenError } from "@aspenjs/runtime";
import { compareBytes, textToBytes } from "@aspenjs/runtime/internal";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { BlobCatalog, BlobRecord, BlobTag, CatalogChange, CatalogPage } from "../ports/catalog.ts";

export class MemoryCatalog implements BlobCatalog {
  readonly #blobs = new Map<BlobHash, { readonly record: BlobRecord; readonly content: Uint8Array | undefined }>();
  readonly #tags = new Map<string, BlobTag>();

  find(hash: BlobHash): BlobRecord | undefined {
    return this.#blobs.get(hash)?.record;
  }

  list({ after = "", count }: CatalogPage): readonly BlobRecord[] {
    const behind = [...this.#blobs.keys()].filter((hash) => hash > after).toSorted();
    return behind.slice(0, count).flatMap((hash) => this.find(hash) ?? []);
  }

  inlineContent(hash: BlobHash): Uint8Array {
    const content = this.#blobs.get(hash)?.content;
    if (content === undefined) throw new AspenError("corrupt", `blob ${hash} has no content`);
    return content;
  }

  hasFile(file: string): boolean {
    for (const { record } of this.#blobs.values()) {
      if (record.place.kind !== "inline" && record.place.file === file) return true;
    }
    return false;
  }

  findTag(name: string): BlobTag | undefined {
    return this.#tags.get(name);
  }

  listTags(prefix: string, { after, count }: CatalogPage): readonly BlobTag[] {
    return [...this.#tags.values()]
      .filter(({ name }) => name.startsWith(prefix) && (after === undefined || compareUtf8(name, after) > 0))
      .toSorted((left, right) => compareUtf8(left.name, right.name))
      .slice(0, count);
  }

  write(changes: readonly CatalogChange[]): void {
    for (const change of changes) {
      if (change.kind === "put") {
        this.#blobs.set(change.record.hash, { record: change.record, content: change.content?.slice() });
      } else if (change.kind === "remove") this.#blobs.delete(change.hash);
      else if (change.kind === "tag") this.#tags.set(change.tag.name, change.tag);
      else this.#tags.delete(change.name);
    }
  }

  flush(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

function compareUtf8(left: string, right: string): number {
  return compareBytes(textToBytes(left), textToBytes(right));
}
