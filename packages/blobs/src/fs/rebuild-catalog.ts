import { readdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { ifPresent, makeDirectory, readFile, replaceFile } from "@aspenjs/runtime/internal/fs";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import { hashText } from "../hash/blob-hash.ts";
import { DATA, hashFile, OUTBOARD } from "./fs-content-files.ts";
import { CATALOG_FILE, CONTENT_FOLDER, openBlobStore } from "./open-blob-store.ts";

/**
 * Rebuilds the catalog and the hash trees of a store by hashing its content again. Tags are not restored. Damaged
 * content gets a different hash, which nothing refers to.
 * @param records the rows that could be read from the old catalog, which holds the content of small blobs
 * @returns the files in `target` that are to replace those in `directory`
 */
export async function rebuildCatalog(
  directory: string,
  target: string,
  records: Iterable<{ readonly cells: readonly unknown[] }>,
): Promise<readonly string[]> {
  const written = [CATALOG_FILE];
  // The node decides which of these blobs it needs, so adding them must not tag them.
  const store = await openBlobStore({ directory: target, references: () => [] });
  try {
    for (const { cells } of records) {
      const [, content] = cells;
      if (content instanceof Uint8Array && content.byteLength <= GROUP_BYTES) await store.add(content);
    }
    for (const name of (await ifPresent(readdir(join(directory, CONTENT_FOLDER), { recursive: true }))) ?? []) {
      const hashed = name.endsWith(DATA) && (await hashFile(store.blake3, join(directory, CONTENT_FOLDER, name)));
      if (!hashed || store.status(hashText(hashed.hash)).kind === "complete") continue;
      const file = basename(name, DATA);
      await store.addFinished({ ...hashed, place: { kind: "file", file } });
      const tree = `${CONTENT_FOLDER}/${dirname(name)}/${file}${OUTBOARD}`;
      if ((await ifPresent(readFile(join(directory, tree))))?.equals(hashed.outboard) === true) continue;
      await makeDirectory(dirname(join(target, tree)));
      await replaceFile(join(target, tree), hashed.outboard);
      written.push(tree);
    }
    return written;
  } finally {
    await store.close();
  }
}
