import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { MemoryDocumentFiles } from "@aspenjs/cluster/internal";
import type { SortedRow } from "@aspenjs/docs-crdt";
import { temporaryFolder } from "@aspenjs/runtime/internal/fs";

/**
 * Keeps documents in memory. Only a backup uses a temporary directory, because its format holds each document as a
 * SQLite file.
 */
export class RestorableDocumentFiles extends MemoryDocumentFiles {
  override readonly temporary = undefined;

  override createTemporaryDirectory(): Promise<string> {
    return mkdtemp(join(temporaryFolder(), "aspen-backup-"));
  }

  protected override async writeCopy(path: string, rows: readonly SortedRow[]): Promise<void> {
    const { SqliteStore } = await import("@aspenjs/docs-crdt/internal/sqlite");
    const copy = await SqliteStore.open(path);
    try {
      copy.transaction(() => {
        for (const { key, value } of rows) copy.put(key, value);
      });
      await copy.flush();
    } finally {
      await copy.close();
    }
  }
}
