import { join } from "node:path";
import type { StorageFault } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { auditPages } from "../../src/lmdb/audit/page-audit.ts";
import { LmdbDisk } from "../../src/lmdb/lmdb-disk.ts";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { openRowDatabase, type RowDatabase } from "../../src/lmdb/lmdb-environment.ts";
import { loadChainHasher } from "../../src/rows/chain-hasher.ts";
import type { ChainedLogStore } from "../../src/store/chained-log-store.ts";
import { openRowDisk } from "../../src/store/open-log-store.ts";
import { STORE_ID, storeOf } from "../temporary-log.ts";

const MAP_BYTES = 256 * 1_048_576;

/** Audits the file in this process. The real disk starts another one for it, in case the file is damaged. */
class DirectDisk extends LmdbDisk {
  readonly #database: RowDatabase;
  readonly #file: string;

  constructor(options: ConstructorParameters<typeof LmdbDisk>[0]) {
    super(options);
    this.#database = options.database;
    this.#file = options.file;
  }

  override inspect(): Promise<StorageFault | undefined> {
    const snapshot = this.#database.useReadTransaction();
    auditPages(this.#file);
    snapshot.done();
    return Promise.resolve(undefined);
  }
}

/**
 * Opens the LMDB log of a directory without a claim and without other processes, which takes a hundredth of the time of
 * `openLmdbLogStore`. For tests whose file nothing damages.
 */
export async function openLmdbDirectly(directory: string): Promise<ChainedLogStore> {
  const file = join(directory, DATABASE_FILE);
  const hasher = await loadChainHasher();
  const database = openRowDatabase(file, MAP_BYTES);
  const disk = new DirectDisk({ database, file, hasher, logger: SILENT_LOGGER, onClosed: () => {} });
  return storeOf(await openRowDisk(hasher, disk, { storeId: STORE_ID }));
}
