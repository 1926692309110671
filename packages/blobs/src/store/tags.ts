import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { parseBlobHash, type BlobReference } from "../hash/blob-hash.ts";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { limits } from "../limits.ts";
import type { BlobCatalog, BlobTag, CatalogChange } from "../ports/catalog.ts";
import { assertPage, type PageRequest } from "./page.ts";

/**
 * The tags of a store. A tag is a name that protects a blob, and the children of a sequence, from garbage collection.
 */
export class BlobTags {
  readonly #catalog: BlobCatalog;
  readonly #onProtected: (reference: BlobReference) => void;

  constructor(catalog: BlobCatalog, onProtected: (reference: BlobReference) => void) {
    this.#catalog = catalog;
    this.#onProtected = onProtected;
  }

  /** Creates or moves a tag. @throws AspenError `not_found` if the store does not have the blob */
  async set(name: string, reference: BlobReference): Promise<void> {
    const hash = parseBlobHash(reference.hash);
    const record = this.#catalog.find(hash);
    if (record === undefined) throw new AspenError("not_found", `blob ${hash} is not in this store`);
    if (reference.format === "sequence" && record.byteLength % HASH_BYTES !== 0) {
      throw new AspenError("invalid_request", `blob ${hash} is not a sequence of hashes`);
    }
    this.#catalog.write([this.changeFor(name, { hash, format: reference.format })]);
    await this.#catalog.flush();
  }

  get(name: string): BlobReference | undefined {
    return this.#catalog.findTag(name)?.reference;
  }

  /** Returns one page of the tags that start with `prefix`, sorted by the UTF-8 bytes of their names. */
  list({ prefix = "", ...page }: PageRequest & { readonly prefix?: string } = {}): readonly BlobTag[] {
    return this.#catalog.listTags(prefix, assertPage(page));
  }

  /** @throws AspenError `not_found` if there is no tag `from`, and `conflict` if there is one called `to` */
  async rename(from: string, to: string): Promise<void> {
    const tag = this.#existing(from);
    if (this.#catalog.findTag(to) !== undefined) throw new AspenError("conflict", `there is a tag ${to} already`);
    this.#catalog.write([this.changeFor(to, tag.reference), { kind: "untag", name: from }]);
    await this.#catalog.flush();
  }

  /** @throws AspenError `not_found` */
  async delete(name: string): Promise<void> {
    this.#existing(name);
    this.#catalog.write([{ kind: "untag", name }]);
    await this.#catalog.flush();
  }

  /**
   * Returns the catalog change that sets a tag, for the caller to write together with others. A running garbage
   * collection is told of the blob at once.
   */
  changeFor(name: string, reference: BlobReference): CatalogChange {
    if (name === "" || !name.isWellFormed() || utf8ByteLength(name) > limits.tagBytesMax) {
      throw new AspenError("invalid_request", `the name of a tag has 1 to ${limits.tagBytesMax} bytes of valid text`);
    }
    this.#onProtected(reference);
    return { kind: "tag", tag: { name, reference } };
  }

  #existing(name: string): BlobTag {
    const tag = this.#catalog.findTag(name);
    if (tag === undefined) throw new AspenError("not_found", `there is no tag ${name}`);
    return tag;
  }
}
