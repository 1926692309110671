import { AspenError } from "@aspenjs/runtime";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { BlobRecord } from "../ports/catalog.ts";

/** Returns the name of the file with a blob's content, or `undefined` if the catalog holds the content. */
export function fileOf(record: Pick<BlobRecord, "place"> | undefined): string | undefined {
  return record === undefined || record.place.kind === "inline" ? undefined : record.place.file;
}

/** The error for a blob that the store has only in part, or not at all if there is no record. */
export function lackError(hash: BlobHash, record: BlobRecord | undefined): AspenError {
  const problem = record === undefined ? "is not in this store" : "is not complete. Fetch it again to continue";
  return new AspenError("not_found", `blob ${hash} ${problem}`);
}
