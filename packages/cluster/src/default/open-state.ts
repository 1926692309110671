import { dataPaths } from "@aspenjs/data-directory";
import { faultError } from "@aspenjs/data-directory/internal";
import { availableBytes } from "@aspenjs/data-directory/internal/fs";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogStore, StorageFault } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";
import type { DirectoryGuard } from "@aspenjs/runtime/internal/fs";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { cacheBytesOf, type NodeConfig } from "../foundation/node-config.ts";

/** How many processes for SQL queries are started in advance. Concurrent queries rarely need more. */
const PREPARED_SQL_PROCESSES = 2;
/**
 * The processes for SQL queries are started after this delay. By then the node has answered its first calls, but cannot
 * have grown large yet.
 */
const SQL_PREPARATION_DELAY_MS = 500;

interface StateSettings {
  readonly config: Partial<NodeConfig>;
  readonly storageGuard: DirectoryGuard;
}

/** Opens the built-in state machine. @throws AspenError */
export async function openSqliteState(
  { config, storageGuard }: StateSettings,
  log: LogStore,
  { dataDirectory, logger }: { readonly dataDirectory: string; readonly logger: Logger },
): Promise<KeyValueStateMachine> {
  const directory = dataPaths(dataDirectory).state;
  const cacheBytesMax = cacheBytesOf(config);
  const cache = cacheBytesMax === undefined ? {} : { cacheBytesMax };
  const outcome = await openSqliteStateMachine({
    directory,
    logger,
    log,
    isCallerTrusted: true,
    ...cache,
    mayOutgrowCache: config.memoryBytesMax === undefined,
    findLoss: storageGuard.findLoss,
    sqlProcessesPrepared: PREPARED_SQL_PROCESSES,
    sqlPreparationDelayMs: SQL_PREPARATION_DELAY_MS,
  });
  if (outcome.kind === "fault") throw faultError(await namedDiskFull(outcome.fault, dataDirectory));
  return outcome.machine;
}

/**
 * With less free space than this, the disk counts as full. SQLite needs this much for the shared-memory file of its
 * readers.
 */
const STATE_BYTES_MIN = 65_536;

/** SQLite reports some failed writes on a full disk as I/O errors. The free space shows whether the disk is full. */
async function namedDiskFull(fault: StorageFault, dataDirectory: string): Promise<StorageFault> {
  const leftBytes = await availableBytes(dataDirectory).catch(() => undefined);
  if (fault.code !== "io_failed" || leftBytes === undefined || leftBytes >= STATE_BYTES_MIN) return fault;
  const problem = `the disk is full, ${leftBytes} bytes are available in ${dataDirectory}: ${fault.message}`;
  return { ...fault, code: "disk_full", message: `${problem}; free disk space, and keep the directory` };
}
