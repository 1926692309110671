import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import type { LogStoreContext } from "aspen/cluster/default";
import { encodeHeader, loadChainHasher, openLogStore } from "aspen/log-store";
import type { RowDisk, RowRead } from "aspen/log-store";

const HEADER = 0; // entries start at 1
const hasher = await loadChainHasher();

function openDisk(file: string): RowDisk {
  const database = new DatabaseSync(file);
  database.exec(
    "PRAGMA synchronous = EXTRA; CREATE TABLE IF NOT EXISTS log (position INTEGER PRIMARY KEY, bytes BLOB)",
  );
  const select = database.prepare("SELECT bytes FROM log WHERE position = ?");
  const insert = database.prepare("REPLACE INTO log VALUES (?, ?)");
  const remove = database.prepare("DELETE FROM log WHERE position BETWEEN ? AND ?");
  const readRow = (position: number): RowRead => {
    const bytes = select.get(position)?.["bytes"];
    return bytes instanceof Uint8Array ? { kind: "row", bytes } : { kind: "missing" };
  };
  return {
    readRow,
    readHeader: () => readRow(HEADER),
    isEmpty: () => database.prepare("SELECT 1 FROM log WHERE position > 0").get() === undefined,
    async commit(changes) {
      await setImmediate(); // reads must see the old rows until the commit resolves
      try {
        database.exec("BEGIN");
        for (const { header, rows, dead } of changes) {
          if (dead !== undefined) remove.run(dead.first, dead.last);
          for (const { index, bytes } of rows) insert.run(index, bytes);
          insert.run(HEADER, encodeHeader(hasher, header));
        }
        database.exec("COMMIT");
        return { kind: "done" };
      } catch (error) {
        if (database.isTransaction) database.exec("ROLLBACK");
        return { kind: "fault", fault: { code: "io_failed", message: String(error) } };
      }
    },
    hasDeadRows: false, // commit removes them at once
    adopt: () => undefined,
    inspect: async () => undefined, // may check the file's structure when the log is verified
    pause: () => setImmediate(),
    close: async () => database.close(),
  };
}

export async function logStore({ dataDirectory, storeId, mustExist }: Omit<LogStoreContext, "logger">) {
  const disk = openDisk(join(dataDirectory, "log.sqlite"));
  const outcome = await openLogStore(hasher, disk, { storeId, mustExist });
  if (outcome.kind === "opened") return outcome.store;
  await disk.close();
  throw new Error(outcome.fault.message);
}
