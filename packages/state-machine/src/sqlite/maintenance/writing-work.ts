import type { StorageFault } from "@aspenjs/ports";
import type { Database } from "better-sqlite3";
import { openFlusher } from "../database/open-database.ts";
import { withDatabase } from "../database/state-files.ts";
import { readNumber } from "../database/state-schema.ts";
import { statementRunner, type BoundStatement } from "../database/statements.ts";
import type { RowPiece } from "../memtable/row-memory.ts";
import { diskFaultOf, isDamagedPart, withoutCause } from "../sqlite-fault.ts";
import { storeMemtable } from "./store-memtable.ts";

/** One batch of a flush. The first batch begins a transaction. The last batch has the memtable, and commits. */
export interface WriteTask {
  readonly kind: "write";
  readonly databasePath: string;
  readonly statements: readonly BoundStatement[];
  readonly memtable: readonly RowPiece[] | undefined;
}

export type WritingTask =
  | WriteTask
  /** Moves the pages of the WAL into the database file and syncs both. It does not wait for readers. */
  | { readonly kind: "checkpoint"; readonly databasePath: string; readonly mode: "PASSIVE" | "TRUNCATE" };

export interface WritingResults {
  readonly write:
    | { readonly kind: "written" }
    /** The flush is committed. `walBytes` is how much of the WAL still waits for a checkpoint. */
    | { readonly kind: "committed"; readonly walBytes: number }
    /** A statement needs a part of the file that is damaged. The transaction was rolled back. */
    | { readonly kind: "damaged"; readonly fault: StorageFault };
  readonly checkpoint: { readonly isComplete: boolean };
}

/** Performs flushes and checkpoints on one thread. It keeps a flush's transaction open between its batches. */
export class WritingWork {
  #transaction: Database | undefined;

  run(task: WritingTask): WritingResults[WritingTask["kind"]] {
    if (task.kind === "write") return this.#write(task);
    return withDatabase(openFlusher(task.databasePath), (database) => {
      database.pragma("busy_timeout = 0");
      const { busy, log, checkpointed } = checkpoint(database, task.mode);
      return { isComplete: busy === 0 && log === checkpointed };
    });
  }

  /** Rolls back what was not committed. */
  close(): void {
    this.#transaction?.close();
    this.#transaction = undefined;
  }

  #write({ databasePath, statements, memtable }: WriteTask): WritingResults["write"] {
    try {
      const database = (this.#transaction ??= openFlusher(databasePath));
      if (!database.inTransaction) database.exec("BEGIN IMMEDIATE");
      statements.forEach(statementRunner(database));
      if (memtable === undefined) return { kind: "written" };
      storeMemtable(database, memtable);
      database.exec("COMMIT");
      const { log, checkpointed } = checkpoint(database, "NOOP");
      const walBytes = (log - checkpointed) * readNumber(database, "page_size");
      this.close();
      return { kind: "committed", walBytes };
    } catch (error) {
      this.close();
      if (!isDamagedPart(error)) throw error;
      return { kind: "damaged", fault: withoutCause(diskFaultOf(error)) };
    }
  }
}

type CheckpointRow = Record<"busy" | "log" | "checkpointed", number>;

function checkpoint(database: Database, mode: string): CheckpointRow {
  return (database.pragma(`wal_checkpoint(${mode})`) as [CheckpointRow])[0];
}

/** Returns the buffers of a task that are transferred to the worker thread instead of being copied. */
export function buffersOf({ statements }: WriteTask): ArrayBuffer[] {
  return statements.flatMap((cells) =>
    cells.flatMap((cell) => (cell instanceof Uint8Array ? (cell.buffer as ArrayBuffer) : [])),
  );
}
