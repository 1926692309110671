/**
 * A program that reads every page of the log file that the store would read. It exits with 0 if the file is sound, and with
 * `DAMAGED_EXIT_CODE` if it is damaged. It changes nothing, and the store may use the file meanwhile.
 *
 * Damage can crash LMDB, but so can a full disk or a lack of memory. With `WITHOUT_LMDB` as last argument the program
 * checks the pages without LMDB, which no damage can crash.
 */
import { statSync, writeSync } from "node:fs";
import { isError } from "@aspenjs/runtime/internal";
import { ABORT } from "lmdb";
import { HEADER_KEY, MAP_BYTES_DEFAULT, openRowDatabase } from "../lmdb-environment.ts";
import { lmdbFault } from "../lmdb-fault.ts";
import { auditPages } from "./page-audit.ts";
import { damaged, PageDamage } from "./page-file.ts";
import { DAMAGED_EXIT_CODE, WITHOUT_LMDB } from "./probe-protocol.ts";

/**
 * Kills this process if its parent has ended. The last process that closes the file destroys LMDB's mutexes, even if
 * another one is just opening it. The parent's lock on the directory prevents that race, but ends with the parent.
 * SIGKILL is used because a normal exit would close the file.
 */
function dieIfOrphaned(): void {
  if (process.ppid !== Number(parentId)) process.kill(process.pid, "SIGKILL");
}

async function probe(file: string): Promise<void> {
  dieIfOrphaned();
  const database = openRowDatabase(file, MAP_BYTES_DEFAULT);
  const snapshot = database.useReadTransaction();
  auditPages(file);
  // LMDB itself must be able to read the file too.
  for (const { key, value } of database.getRange({ start: HEADER_KEY })) {
    if (value.byteLength === 0) damaged(`row ${key} is empty`);
  }
  snapshot.done();
  // Begin a write and abort it. That makes LMDB read its list of free pages, as every real write does first.
  database.transactionSync(() => {
    void database.put(HEADER_KEY, new Uint8Array(1));
    return ABORT;
  });
  dieIfOrphaned();
  await database.close();
}

function auditWithoutLmdb(file: string): void {
  const before = statSync(file, { bigint: true }).mtimeNs;
  try {
    auditPages(file, (key, value) => {
      if (value().byteLength === 0) damaged(`row ${key} is empty`);
    });
  } catch (error) {
    // The damage counts only if the file has not changed: without a read transaction, pages that the store writes
    // meanwhile look damaged.
    if (statSync(file, { bigint: true }).mtimeNs === before) throw error;
    throw new Error("the file changed while it was read", { cause: error });
  }
}

const STANDARD_ERROR = 2;
const [, , parentId, file = "", mode] = process.argv;

async function check(): Promise<void> {
  if (mode === WITHOUT_LMDB) auditWithoutLmdb(file);
  else await probe(file);
}

// No top-level `await`: the build makes CommonJS of this script.
check().catch((error: unknown) => {
  writeSync(STANDARD_ERROR, isError(error) ? error.message : String(error));
  const isDamage = error instanceof PageDamage || lmdbFault("", error).code === "corrupt";
  process.exit(isDamage ? DAMAGED_EXIT_CODE : 1);
});
