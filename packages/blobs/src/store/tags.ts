import { AspenError } from "@aspenjs/runtime";
import { A_TAG, A_TEXT, assertFitsFormat, checkedReference } from "../arguments/store-arguments.ts";
import type { BlobReference } from "../hash/blob-hash.ts";
import type { BlobCatalog, BlobTag, CatalogChange } from "../ports/catalog.ts";
import { A_PREFIX_PAGE, readPages, type PageRequest } from "./page.ts";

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
    A_TAG(name, "name");
    const { hash, format } = checkedReference(reference, "reference");
    const record = this.#catalog.find(hash);
    if (record === undefined) throw new AspenError("not_found", `blob ${hash} is not in this store`);
    assertFitsFormat(record.byteLength, format);
    this.#catalog.write([this.changeFor(name, { hash, format })]);
    await this.#catalog.flush();
  }

  get(name: string): BlobReference | undefined {
    A_TEXT(name, "name");
    const tag = this.#catalog.findTag(name);
    return tag && { ...tag.reference };
  }

  /** Returns the tags that start with `prefix`, sorted by the UTF-8 bytes of their names. */
  list(page: PageRequest & { readonly prefix?: string } = {}): readonly BlobTag[] {
    A_PREFIX_PAGE(page, "page");
    const { prefix = "" } = page;
    const tags = readPages(
      page,
      (bounds) => this.#catalog.listTags(prefix, bounds),
      ({ name }) => name,
    );
    return tags.map(({ name, reference }) => ({ name, reference: { ...reference } }));
  }

  /** @throws AspenError `not_found` if there is no tag `from`, and `conflict` if there is one called `to` */
  async rename(from: string, to: string): Promise<void> {
    A_TAG(to, "to");
    const tag = this.#existing(from);
    if (this.#catalog.findTag(to) !== undefined) throw new AspenError("conflict", `there is a tag ${to} already`);
    this.#catalog.write([
      this.changeFor(to, { hash: tag.reference.hash, format: formatOf(tag) }),
      { kind: "untag", name: from },
    ]);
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
  changeFor(name: string, given: BlobReference): CatalogChange {
    A_TAG(name, "name");
    const reference = checkedReference(given, "reference");
    this.#onProtected(reference);
    return { kind: "tag", tag: { name, reference } };
  }

  #existing(name: string): BlobTag {
    A_TEXT(name, "the name of a tag");
    const tag = this.#catalog.findTag(name);
    if (tag === undefined) throw new AspenError("not_found", `there is no tag ${name}`);
    return tag;
  }
}

/** A stored tag may lack its format, and then protects the blob alone. */
function formatOf({ reference }: BlobTag): BlobReference["format"] {
  return reference.format === "sequence" ? "sequence" : "raw";
}
