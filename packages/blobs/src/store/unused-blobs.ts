/** Records in the catalog since when a blob has been unused, which outlasts the holds of a process (WG3 of SPEC.md). */
import type { BlobHash } from "../hash/blob-hash.ts";
import type { BlobCatalog, BlobRecord, CatalogChange } from "../ports/catalog.ts";

/** Returns the change that sets or removes the time, or none if the record has it already. */
export function setUnusedSince(catalog: BlobCatalog, before: BlobRecord, sinceMs: number | undefined): CatalogChange[] {
  const { unusedSinceMs, ...rest } = before;
  if (unusedSinceMs === sinceMs) return [];
  const record = sinceMs === undefined ? rest : { ...rest, unusedSinceMs: sinceMs };
  return [
    { kind: "put", record, ...(record.place.kind === "inline" && { content: catalog.inlineContent(record.hash) }) },
  ];
}

/** Records that these blobs are in use again. That is durable with the next flush of the catalog. */
export function noteUsed(catalog: BlobCatalog, hashes: readonly BlobHash[]): void {
  const records = hashes.flatMap((hash) => catalog.find(hash) ?? []);
  const changes = records.flatMap((record) => setUnusedSince(catalog, record, undefined));
  if (changes.length > 0) catalog.write(changes);
}
