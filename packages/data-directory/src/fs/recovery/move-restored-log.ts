import type { LogStore } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "../../data-paths.ts";
import { assertDone } from "../../fault-error.ts";
import { recordForeignLogWritten } from "../directory/foreign-parts.ts";
import { logStoreOf } from "../directory/identity-record.ts";
import { isEmptyLog, openNodeLog } from "../directory/node-log.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";

/**
 * Moves the log of a node that was just restored into a store of the user. That log has a term and a position, and no
 * entries. The built-in files are removed first, because the user's store may use the same folder. So an interruption
 * may leave a directory that no node accepts, and the restore must then be repeated.
 * @throws AspenError
 */
export async function moveRestoredLog(
  dataDirectory: string,
  open: (context: { dataDirectory: string; storeId: string; mustExist: boolean; logger: Logger }) => Promise<LogStore>,
  logger: Logger,
): Promise<void> {
  const stopped = await StoppedDirectory.ofNode(dataDirectory, logger);
  try {
    const record = await stopped.readIdentity();
    const { storeId } = record;
    const { log: directory } = dataPaths(dataDirectory);
    const builtIn = await openNodeLog({ directory, logStore: logStoreOf(record), storeId, mustExist: true });
    const { hardState, purged, last } = builtIn.state;
    await builtIn.close();
    assert(last.index === purged.index, "no node has run in a directory that was just restored");
    await recordForeignLogWritten(dataDirectory);
    await rm(directory, { recursive: true });
    await syncDirectory(dataDirectory);
    const store = await open({ dataDirectory, storeId, mustExist: false, logger });
    try {
      if (!isEmptyLog(store)) throw new AspenError("conflict", "your log store has opened the log of another node");
      assertDone(await store.append({ hardState, entries: [] }));
      assertDone(await store.reset(purged));
    } finally {
      await store.close();
    }
  } catch (error) {
    return stopped.closeAfter(error);
  }
  await stopped.close();
}
