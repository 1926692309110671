import type { StorageFault } from "@aspenjs/api";
import type { Database } from "better-sqlite3";
import { openFlusher } from "../database/open-database.ts";
import { withDatabase } from "../database/state-files.ts";
import { readNumber } from "../database/state-schema.ts";
import { statementRunner, type BoundStatement } from "../database/statements.ts";
import type { RowPiece } from "../memtable/row-memory.ts";
import { diskFaultOf, isDamagedPart, withoutCause } from "../sqlite-fault.ts";
import { storeMemtable } from "./store-memtable.ts";

/** A part of a flush. The first one begins a transaction. The last one has the memtable, and commits. */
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
    /** `walBytes` wait for a checkpoint. */
    | { readonly kind: "committed"; readonly walBytes: number }
    /** A statement needs a part of the file that is damaged. The transaction was rolled back. */
    | { readonly kind: "damaged"; readonly fault: StorageFault };
  readonly checkpoint: { readonly isComplete: boolean };
}

/** The writes of one thread. */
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

/** The memory of a task that moves to the thread instead of being copied. */
export function buffersOf({ statements }: WriteTask): ArrayBuffer[] {
  return statements.flatMap((cells) =>
    cells.flatMap((cell) => (cell instanceof Uint8Array ? (cell.buffer as ArrayBuffer) : [])),
  );
}
