import { join } from "node:path";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { mergeReplica } from "@aspenjs/docs-crdt/internal";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import type { BackupDocument } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import {
  isPresent,
  makeDirectory,
  PRIVATE_FILE_MODE,
  renameOver,
  rm,
  syncDirectory,
  syncFile,
  writeFile,
} from "@aspenjs/runtime/internal/fs";

/** The documents of a node that is being restored. Their folder is created with the first document. */
export class StagedDocuments {
  isUsed = false;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Stores a copy of a document, and merges it with the one that is here. The newer file is the one that stays, because
   * it also has the newer ticket, and usually needs no change. If `content` throws, nothing changes.
   * @throws AspenError `corrupt` if one of the two is no intact document; the other one is then kept
   */
  async add(
    { documentId, byteLength }: BackupDocument,
    content: AsyncIterable<Uint8Array>,
    isNewest = true,
  ): Promise<void> {
    if (!this.isUsed) await makeDirectory(this.#directory);
    this.isUsed = true;
    // A document that was never used has no file.
    if (byteLength === 0) return;
    const path = join(this.#directory, `${documentId}.sqlite`);
    const added = `${path}-added`;
    try {
      await writeFile(added, content, { mode: PRIVATE_FILE_MODE });
      await syncFile(added);
      const [newer, older] = isNewest ? [added, path] : [path, added];
      const { kept, damage } = (await isPresent(path)) ? await merge(newer, older) : { kept: added };
      if (kept === added) {
        // SQLite would apply what is left of the other file's log to this one.
        await removeFiles(path, SIDE_FILES);
        await renameOver(added, path);
      }
      if (damage !== undefined) throw damage;
    } finally {
      await removeFiles(added, ["", ...SIDE_FILES]);
    }
  }

  async sync(): Promise<void> {
    if (this.isUsed) await syncDirectory(this.#directory);
  }
}

const SIDE_FILES = ["-wal", "-synced"];

/** Adds the entries of the older file to the newer one. @returns the path of the newer file, unless it is damaged */
async function merge(newer: string, older: string): Promise<{ readonly kept: string; readonly damage?: AspenError }> {
  let kept = older;
  try {
    await withDocument(newer, async ({ replica }) => {
      try {
        await withDocument(older, async (other) => mergeReplica(replica, other.replica));
        await replica.flush();
      } finally {
        if (replica.damage === undefined) kept = newer;
      }
    });
  } catch (error) {
    if (AspenError.isCode(error, "corrupt")) return { kept, damage: error };
    throw error;
  }
  if (await isPresent(`${newer}-wal`)) throw new AspenError("internal", "a merged document cannot be written");
  return { kept };
}

async function withDocument(path: string, work: (document: SharedDocument) => Promise<void>): Promise<void> {
  const document = await openDocument({ path, isDirectoryLocked: true });
  try {
    await work(document);
  } finally {
    await document.close();
  }
}

async function removeFiles(path: string, suffixes: readonly string[]): Promise<void> {
  for (const suffix of suffixes) await rm(path + suffix, { force: true });
}
