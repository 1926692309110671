import { ok } from "@aspenjs/runtime/internal/assertions";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { BlobStore } from "../store/blob-store.ts";

/** Overwrites one group (16 KiB block) of a complete blob with wrong bytes, as a failing disk would. */
export async function damageContent(store: BlobStore, hash: BlobHash, group: number): Promise<void> {
  const record = store.catalog.find(hash);
  if (record?.place.kind === "inline") {
    return store.catalog.write([{ kind: "put", record, content: new Uint8Array(record.byteLength).fill(7) }]);
  }
  ok(record?.place.kind === "file", "the blob is complete, and has files of its own");
  const content = await store.files.openPartial(record.place.file, record.byteLength);
  const byteLength = Math.min(GROUP_BYTES, record.byteLength - group * GROUP_BYTES);
  await content.write({ pairs: [], groups: [{ group, bytes: new Uint8Array(byteLength).fill(7) }], wrongGroups: [] });
  await content.close();
}
