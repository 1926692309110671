import type { LogId } from "@aspenjs/api";
import type { RowPiece } from "./row-memory.ts";
import type { RowsToSave } from "./rows-to-save.ts";
import { batchesOf, type BoundStatement, type StatementBatch } from "./statements.ts";

/** What a flush writes. Each part can be read once. */
export interface StateFlush {
  /** The memory that has the changed entries. */
  readonly entries: readonly RowPiece[];
  /** For everything beside the entries. */
  readonly statements: Iterable<BoundStatement>;
  /** Of the entries. */
  readonly rowCount: number;
}

/** A flush as a file of saved changes has it. */
export interface ChangeFileFlush {
  readonly changeFile: ChangeFilePlace;
  readonly through: LogId;
  readonly rows?: RowsToSave;
  /** For everything beside the entries. */
  readonly statements: Iterable<BoundStatement>;
}

/** A flush that saves all changes since the one before it. */
export interface StateSave extends Required<ChangeFileFlush> {
  /** It has all earlier changes too, so that its file takes the place of all others. */
  readonly isWhole: boolean;
}

export interface ChangeFilePlace {
  readonly path: string;
  /** Of a new file, the position at which it begins. */
  readonly base: LogId | undefined;
}

/** A part of a flush that another thread can take over. */
export type FlushBatch =
  | { readonly kind: "entries"; readonly entries: readonly RowPiece[] }
  | { readonly kind: "statements"; readonly statements: StatementBatch };

/** A part of a flush that only saves changes. */
export type SaveBatch =
  | { readonly kind: "rows"; readonly rows: RowsToSave }
  | Extract<FlushBatch, { kind: "statements" }>;

/** Before each batch, the writing thread waits for a turn of the event loop. During an import a turn takes about 10 ms. */
const STATE_BATCH_BYTES_MAX = 2_097_152;

/** At least one batch. */
export function* flushBatches({ entries, statements }: StateFlush): Generator<FlushBatch> {
  if (entries.length > 0) yield { kind: "entries", entries };
  for (const batch of batchesOf(statements, STATE_BATCH_BYTES_MAX)) yield { kind: "statements", statements: batch };
}

/** At least one batch. */
export function* saveBatches({ rows, statements }: ChangeFileFlush): Generator<SaveBatch> {
  if (rows !== undefined) yield { kind: "rows", rows };
  for (const batch of batchesOf(statements)) yield { kind: "statements", statements: batch };
}
