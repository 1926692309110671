import { basename, join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { anExactObject, aText, isError } from "@aspenjs/runtime/internal";
import {
  copyFile,
  diskSpace,
  fileLength,
  ifPresent,
  realDirectory,
  rm,
  startSqlite,
  systemErrorCode,
} from "@aspenjs/runtime/internal/fs";
import { findInconsistency } from "../document/consistency.ts";
import { SharedDocument } from "../document/shared-document.ts";
import { ALL_IDS } from "../entries/entry-id.ts";
import type { KeyId } from "../keys/key-id.ts";
import { A_PATH } from "./path-arguments.ts";
import { SqliteStore } from "./sqlite-store.ts";
import BetterSqlite3 from "better-sqlite3";

/** Which file to examine, and where a temporary copy may go. */
export interface ExamineDocumentOptions {
  /** The path of the document's file. No process may have it open during the examination. */
  readonly path: string;
  readonly documentId: KeyId;
  /** The directory for a temporary copy of the file, which is needed because SQLite changes files that it reads. */
  readonly scratchDirectory: string;
}

/** Whether the file of a document is intact, or why that could not be found out. */
export type DocumentExamination =
  | { readonly kind: "intact"; readonly entryCount: number }
  | { readonly kind: "damaged"; readonly problem: string }
  /**
   * The file could not be read, perhaps for lack of memory or file descriptors. `problem` begins with the error code of
   * the system or of SQLite.
   */
  | { readonly kind: "unreadable"; readonly problem: string }
  /** The temporary copy of the file does not fit into the scratch directory. */
  | { readonly kind: "noRoom"; readonly neededBytes: number; readonly availableBytes: number };

const OPTIONS = anExactObject({ path: A_PATH, documentId: aText(), scratchDirectory: A_PATH });

/** Reads a whole document, and verifies every row. It works on a copy, so the file's directory stays unchanged. */
export async function examineDocument(options: ExamineDocumentOptions): Promise<DocumentExamination> {
  OPTIONS(options, "options");
  const { path, scratchDirectory } = options;
  const copy = join(scratchDirectory, basename(path));
  // The copy is removed at the end, so it must not be the document itself, under any name.
  if (realDirectory(copy) === realDirectory(path)) {
    throw new AspenError("invalid_request", "options.scratchDirectory must not be the directory of the document");
  }
  const neededBytes = ((await fileLength(path)) ?? 0) + ((await fileLength(`${path}-wal`)) ?? 0);
  const { availableBytes } = await diskSpace(scratchDirectory);
  if (availableBytes < neededBytes) return { kind: "noRoom", neededBytes, availableBytes };
  try {
    await copyFile(path, copy);
    for (const suffix of ["-wal", "-synced"]) await ifPresent(copyFile(path + suffix, copy + suffix));
    return await examineCopy(copy, options.documentId);
  } catch (error) {
    return problemOf(error);
  } finally {
    for (const file of [copy, `${copy}-wal`, `${copy}-shm`, `${copy}-synced`]) await rm(file, { force: true });
  }
}

async function examineCopy(path: string, documentId: KeyId): Promise<DocumentExamination> {
  const database = startSqlite(() => new BetterSqlite3(path));
  try {
    const problem = String(database.pragma("quick_check(1)", { simple: true }));
    if (problem !== "ok") return { kind: "damaged", problem };
  } finally {
    database.close();
  }
  const store = await SqliteStore.open(path);
  try {
    // An empty store is intact: the node was killed while it created the file, and will finish creating it.
    if (store.range({ ...ALL_IDS, limit: 1 }).length === 0) return { kind: "intact", entryCount: 0 };
    await store.verify();
    const document = new SharedDocument(store);
    if (document.id !== documentId) return { kind: "damaged", problem: "the file holds another document" };
    const problem = findInconsistency(store);
    return problem === undefined ? { kind: "intact", entryCount: document.entryCount } : { kind: "damaged", problem };
  } finally {
    await store.close();
  }
}

function problemOf(error: unknown): DocumentExamination {
  if (!isError(error)) throw error;
  const { message, cause } = error;
  const isOfSystem =
    !(error instanceof AspenError) || ["disk_full", "internal", "resource_exhausted"].includes(error.code);
  const code = systemErrorCode(error instanceof AspenError ? cause : error);
  const isDamaged = !isOfSystem || /^SQLITE_(CORRUPT|NOTADB)/.test(code);
  return isDamaged ? { kind: "damaged", problem: message } : { kind: "unreadable", problem: `${code}: ${message}` };
}
